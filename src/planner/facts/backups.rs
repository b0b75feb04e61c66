//! What a backup needs in order to succeed.

pub mod backup_needs;
pub mod backup_resume;

//! Whether PVE accepts an API token, and what that token may do.

use spot_model::{HostName, Permissions};

use super::Survey;
use super::client::ReadError;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TokenState {
    Accepted(Permissions),
    /// PVE does not say why: the token may be missing or expired, its user disabled, or its secret
    /// wrong.
    Refused,
}

impl Survey {
    /// `None` if the host gives no clear answer.
    pub async fn token_state(&self, to: &HostName) -> Option<TokenState> {
        match self.client.permissions(to).await {
            Ok(by_path) => Some(TokenState::Accepted(Permissions {
                token: self.client.token.clone(),
                by_path,
                expires: self.client.token_expiry(to).await.unwrap_or_default(),
            })),
            Err(ReadError::Refused { status: 401, .. }) => Some(TokenState::Refused),
            Err(_) => None,
        }
    }
}

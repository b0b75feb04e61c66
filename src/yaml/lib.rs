//! Parses the files that people write: policies, `spot.yaml`, stories and what-if files, all with
//! the same reader.
//!
//! A file's bytes are decoded to text ([`text`]), and the text is parsed to a tree in which every
//! node has its position ([`yaml`]). The tree is then read key by key ([`reader`]), so that all
//! faults are reported at once, each with its place and a remedy. Alternative notations are
//! accepted here, for all files alike.

pub mod diagnostic;
pub mod flow;
mod lookalikes;
pub mod reader;
pub mod scalars;
pub mod text;
pub mod times;
pub mod yaml;

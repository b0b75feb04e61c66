//! Values of a policy in sentences: what changed, and what applies by default.

use std::net::Ipv4Addr;
use std::time::Duration;

use jiff::tz::TimeZone;
use spot_messages::{length, list};
use spot_model::{HostName, Mac};

use super::calendar::{Except, Window};

pub(super) trait Describe {
    /// For an optional value that is not given.
    const NONE: &'static str = "none";

    /// Empty if the value is too long for a sentence.
    fn describe(&self) -> String;
}

/// One of a few keywords.
pub(super) trait Keyword: Copy + PartialEq + 'static {
    const WORDS: &'static [(&'static str, Self)];
}

impl<T: Describe> Describe for Option<T> {
    fn describe(&self) -> String {
        self.as_ref().map_or_else(|| T::NONE.to_owned(), T::describe)
    }
}

impl<T: Keyword> Describe for T {
    fn describe(&self) -> String {
        T::WORDS
            .iter()
            .find(|(_, value)| value == self)
            .map_or_else(String::new, |(word, _)| (*word).to_owned())
    }
}

impl Describe for Duration {
    fn describe(&self) -> String {
        length(*self)
    }
}

impl Describe for Vec<HostName> {
    fn describe(&self) -> String {
        let hosts: Vec<&str> = self.iter().map(HostName::as_str).collect();
        if hosts.is_empty() { "no host".into() } else { hosts.join(", ") }
    }
}

impl Describe for Vec<String> {
    fn describe(&self) -> String {
        if self.is_empty() { "nothing".into() } else { self.join(", ") }
    }
}

macro_rules! impl_describe {
    ($value:ident => $text:expr; $($type:ty),+) => {
        $(impl Describe for $type {
            fn describe(&self) -> String {
                let $value = self;
                $text
            }
        })+
    };
}
pub(super) use impl_describe;

impl Describe for String {
    const NONE: &'static str = "nothing";

    fn describe(&self) -> String {
        self.clone()
    }
}

impl Describe for u32 {
    const NONE: &'static str = "default";

    fn describe(&self) -> String {
        self.to_string()
    }
}

impl_describe!(value => value.to_string(); bool, f64, HostName, Ipv4Addr);
impl_describe!(_value => String::new(); TimeZone, Vec<Except>);

impl Describe for Vec<Mac> {
    fn describe(&self) -> String {
        match self.as_slice() {
            [] => Self::NONE.into(),
            [only] => only.to_string(),
            several => bracketed(several),
        }
    }
}

/// A list as a policy writes it: `[host2, host3]`.
pub(super) fn bracketed(items: impl IntoIterator<Item = impl ToString>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    format!("[{}]", items.join(", "))
}

impl Describe for Vec<Window> {
    fn describe(&self) -> String {
        if self.is_empty() { Self::NONE.into() } else { list(self.iter().map(Window::in_words)) }
    }
}

/// A bandwidth in bytes per second.
impl Describe for u64 {
    const NONE: &'static str = "unlimited";

    fn describe(&self) -> String {
        format!("{} MB/s", self / 1_000_000)
    }
}

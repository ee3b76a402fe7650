//! Macros that keep or omit items. The module of a release gives them names such as `since_08`.
#![allow(
    unused,
    reason = "a build can have only the oldest or the newest release"
)]

macro_rules! keep {
    ($($item:tt)*) => { $($item)* };
}

macro_rules! omit {
    ($($item:tt)*) => {};
}

pub(crate) use {keep, omit};

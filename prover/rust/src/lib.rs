#![allow(dead_code, unused, clippy::duplicate_mod)]
//! Faster Plonky3 proofs by changing one import.
mod error;
mod statistics;
pub use error::Error;
pub use statistics::{Statistics, statistics};
#[cfg(feature = "v07")]
pub mod v07;
#[cfg(feature = "v08")]
pub mod v08;
#[cfg(feature = "v09")]
pub mod v09;
mod settings {
    pub fn variable(n: &str) -> Option<std::ffi::OsString> {
        std::env::var_os(n)
    }
}
mod warning {
    pub fn once(_: &str) {}
}

// The examples of the README use the default release.
#![cfg_attr(feature = "v08", doc = include_str!("../README.md"))]
#![cfg_attr(
    not(feature = "v08"),
    doc = "Faster Plonky3 proofs by changing one import."
)]
#![deny(missing_docs, unsafe_op_in_unsafe_fn)]
#![warn(clippy::undocumented_unsafe_blocks)]
// The modules in `release` are compiled once for each enabled release of Plonky3.
#![allow(clippy::duplicate_mod)]
#![cfg_attr(
    not(any(feature = "v07", feature = "v08", feature = "v09")),
    allow(unused)
)]

mod call;
mod debug_text;
mod driver;
mod dump;
#[cfg_attr(
    not(all(
        any(target_os = "linux", target_os = "macos"),
        target_endian = "little"
    )),
    path = "engine/absent.rs"
)]
mod engine;
mod error;
mod format;
mod settings;
mod statistics;
mod threshold;
mod type_names;
mod warning;

#[cfg(feature = "v07")]
pub mod v07;
#[cfg(feature = "v08")]
pub mod v08;
#[cfg(feature = "v09")]
pub mod v09;

pub use error::Error;
pub use statistics::{Statistics, statistics};

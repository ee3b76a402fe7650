//! Runs the released Plonky3 crates and the engine on circuits that are given as data.
//!
//! Every prover of the program `conformance` is instantiated in this library, so a change to
//! that program does not compile them again.

// The files in `release` are compiled once for each release of Plonky3.
#![allow(clippy::duplicate_mod)]

pub mod case;
pub mod flags;
pub mod node;
#[cfg(feature = "checks")]
pub mod replay;
#[cfg(feature = "checks")]
pub mod subject;
#[cfg(feature = "checks")]
mod v06;
#[cfg(feature = "checks")]
mod v07;
#[cfg(feature = "checks")]
mod v08;
#[cfg(feature = "checks")]
mod v09;
pub mod workspace;

//! Has `rpp-node pipe`, a child process, make proofs. `docs/formats/pipe.md` of rpp-node specifies
//! the protocol.

mod assumption;
mod blinding;
mod cluster;
mod connection;
mod error_frame;
mod exchange;
mod follow;
mod jobs;
mod local;
#[cfg_attr(target_os = "linux", path = "memory_linux.rs")]
#[cfg_attr(target_os = "macos", path = "memory_macos.rs")]
mod memory;
mod outline;
#[cfg(target_os = "linux")]
#[path = "pages_linux.rs"]
mod pages;
mod process;
mod request;
mod seed;
mod socket;
mod spare;
mod start;
mod stopwatch;
mod supervisor;
mod transfer;

pub(crate) use cluster::{convert, prove_in_cluster, submit};
pub(crate) use follow::follow;
pub(crate) use jobs::{abandon, cancel, check_identity, collect, find, progress};
pub(crate) use local::{check_circuit, commit, commit_lightly, prove};
pub(crate) use supervisor::{running, stop};

/// Whether this platform has an engine.
pub(crate) const EXISTS: bool = true;

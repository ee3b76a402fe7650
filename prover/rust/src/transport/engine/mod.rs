//! Has `rpp-node pipe`, a child process, make proofs. `docs/formats/pipe.md` of rpp-node specifies
//! the protocol.

mod cluster;
mod connection;
mod error_frame;
mod exchange;
mod local;
#[cfg_attr(target_os = "linux", path = "memory_linux.rs")]
#[cfg_attr(target_os = "macos", path = "memory_macos.rs")]
mod memory;
mod outline;
mod process;
mod seed;
mod socket;
mod spare;
mod start;
mod stopwatch;
mod supervisor;
mod transfer;

pub(crate) use cluster::{collect, convert, prove_in_cluster, submit};
pub(crate) use local::{commit, commit_lightly, prove};
pub(crate) use supervisor::{running, stop};

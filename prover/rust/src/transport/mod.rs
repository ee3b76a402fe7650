//! The layer that carries requests to the engine or a cluster, and brings their answers back.

#[cfg_attr(
    not(all(
        any(target_os = "linux", target_os = "macos"),
        target_endian = "little"
    )),
    path = "engine/absent.rs"
)]
pub(crate) mod engine;
pub(crate) mod replay;
pub(crate) mod verdict;

/// The ID of a job in a cluster.
pub(crate) type JobId = [u8; 32];

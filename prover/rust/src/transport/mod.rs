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

use crate::Error;
use crate::base::limits::Deadline;

/// The ID of a job in a cluster.
pub(crate) type JobId = [u8; 32];

/// Waits for the end of a job, without a thread of its own.
pub(crate) trait Waiter: Send {
    /// Reports whether anyone still wants the result.
    fn is_wanted(&self) -> bool;

    /// Returns the limits of the wait.
    fn deadline(&self) -> &Deadline;

    /// Is called at most once, when the job has ended or the wait has failed. It must not block.
    fn end(self: Box<Self>, result: Result<(), Error>);
}

/// A job, and who waits for it.
pub(crate) type Followed = (JobId, Box<dyn Waiter>);

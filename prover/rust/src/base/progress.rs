//! How far a job has come.

use std::time::Duration;

/// The state of a [`Job`](crate::Job).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum JobState {
    /// The job waits for a worker.
    Queued,
    /// A worker has the job, or the cluster verifies its proof.
    Running,
    /// The proof is ready.
    Proved,
    /// The job has ended without a proof. Waiting for it returns the reason.
    Failed,
    /// The job was cancelled.
    Cancelled,
}

/// The result of [`Job::progress`](crate::Job::progress).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Progress {
    /// The state of the job.
    pub state: JobState,
    /// The share of the work that is done, from 0 to 100. It falls if the proof has to begin again.
    pub percent: u8,
    /// The estimated time until the proof is made, if a worker has the job.
    pub time_left: Option<Duration>,
    /// The worker's present stage, such as `quotient`. Later releases may add stages.
    pub stage: Option<String>,
}

impl Progress {
    /// The progress of a job whose proof is ready.
    pub(crate) const PROVED: Self = Self {
        state: JobState::Proved,
        percent: 100,
        time_left: None,
        stage: None,
    };
}

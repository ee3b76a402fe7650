//! Ends calls early: at a time limit, on cancellation, or when the program stops the engine.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::time::{Duration, Instant};

use super::settings;
use super::weakness::Accepted;
use crate::Error;

/// Counts the calls of `stop_engine`.
static STOPS: AtomicUsize = AtomicUsize::new(0);

/// Ends every running call, because the engine is about to stop.
pub(crate) fn end_running_calls() {
    STOPS.fetch_add(1, SeqCst);
}

/// Cancels calls from another thread. Pass it to `Prover::with_cancellation`.
///
/// All clones share one state. The [crate's documentation](crate#ending-a-call-early) has an example.
#[derive(Clone, Debug, Default)]
pub struct Cancellation(Arc<AtomicBool>);

impl Cancellation {
    /// Returns a value that is not yet cancelled.
    pub fn new() -> Self {
        Self::default()
    }

    /// Makes all running and later calls that use this value return [`Error::Cancelled`].
    pub fn cancel(&self) {
        self.0.store(true, SeqCst);
    }

    /// Reports whether [`cancel`](Self::cancel) was called.
    pub fn is_cancelled(&self) -> bool {
        self.0.load(SeqCst)
    }
}

/// The limits that a `Prover` applies to each of its calls.
#[derive(Clone, Debug, Default)]
pub(crate) struct Limits {
    pub time: Option<Duration>,
    pub cancellation: Option<Cancellation>,
    /// The deadline of a prover without a cluster, which acts as a second time limit.
    pub local_deadline: Option<Duration>,
    /// The time from the start of a call within which a cluster must release its proof.
    pub job_deadline: Option<Duration>,
    pub priority: i32,
    /// The most workers of a cluster that may share a proof, or 0 for no limit.
    pub max_workers: u8,
    /// The weaknesses that the program has accepted.
    pub accepted: Accepted,
    /// Whether this machine makes the proof if the cluster is down, so that the call should not wait for the cluster.
    pub has_fallback: bool,
}

impl Limits {
    /// Returns the deadline of a call that begins now.
    pub(crate) fn begin(&self) -> Deadline {
        Deadline {
            limits: self.clone(),
            start: Instant::now(),
            stops: STOPS.load(SeqCst),
        }
    }
}

/// The limits of one running call.
pub(crate) struct Deadline {
    limits: Limits,
    start: Instant,
    stops: usize,
}

impl Deadline {
    /// Returns the deadline of a call that only `stop_engine` can end early.
    pub(crate) fn unlimited() -> Self {
        Limits::default().begin()
    }

    /// Returns the milliseconds that a job of this call has left, or 0 for no deadline, its priority,
    /// and its limit on workers.
    pub(crate) fn urgency(&self) -> (u64, i32, u32) {
        let left = self.limits.job_deadline.map_or(0, |deadline| {
            let left = deadline.saturating_sub(self.start.elapsed()).as_millis();
            u64::try_from(left).unwrap_or(u64::MAX).max(1)
        });
        let limits = [self.limits.max_workers, settings::max_workers()];
        let workers = limits.into_iter().filter(|&limit| limit != 0).min();
        (left, self.limits.priority, workers.unwrap_or(0).into())
    }

    pub(crate) fn has_fallback(&self) -> bool {
        self.limits.has_fallback
    }

    /// Returns the weaknesses despite which this call makes a proof, including those of `RPP_ACCEPT_WEAKNESS`.
    pub(crate) fn accepted(&self) -> Accepted {
        self.limits.accepted.union(settings::accepted_weaknesses())
    }

    /// Returns an error if the call must end. After one error, every later check fails too.
    pub(crate) fn check(&self) -> Result<(), Error> {
        let limits = &self.limits;
        let time = limits.time.into_iter().chain(limits.local_deadline).min();
        if limits
            .cancellation
            .as_ref()
            .is_some_and(Cancellation::is_cancelled)
        {
            let reason = "the call was cancelled".into();
            Err(Error::Cancelled { reason })
        } else if self.stops != STOPS.load(SeqCst) {
            let reason = "the program stopped the engine during the call".into();
            Err(Error::Cancelled { reason })
        } else if let Some(time) = time.filter(|&time| self.start.elapsed() >= time) {
            let reason = format!("the call exceeded its time limit of {time:?}");
            Err(Error::TimedOut { reason })
        } else {
            Ok(())
        }
    }
}

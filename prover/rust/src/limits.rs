//! Ends calls early: at a time limit, on cancellation, or when the program stops the engine.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::time::{Duration, Instant};

use crate::{Error, engine};

/// Counts the calls of [`stop_engine`].
static STOPS: AtomicUsize = AtomicUsize::new(0);

/// Stops the engine, including the engines that call clusters, and waits until they have exited.
///
/// The engine exits with the program anyway. Call this function to free its memory earlier, or
/// before the program waits for all its child processes. The next call starts a new engine.
///
/// Running calls of a `Prover` return [`Error::Cancelled`], and running free functions
/// [fall back](crate#fallback). An [attached](crate#clusters) job fails if no worker has its traces yet.
pub fn stop_engine() {
    engine::stop(|| _ = STOPS.fetch_add(1, SeqCst));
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
}

/// Declares the methods of a `Prover` that set its limits.
macro_rules! declare_setters {
    () => {
        /// [Ends](crate#ending-a-call-early) each call that takes longer with [`Error::TimedOut`].
        #[must_use]
        pub fn with_time_limit(mut self, limit: Duration) -> Self {
            self.limits.time = Some(limit);
            self
        }

        /// Makes the cluster fail each job that has no proof this long after the start of its call.
        ///
        /// The call, or the wait for its handle, then returns [`Error::TimedOut`]. Unlike a time limit, a
        /// deadline also ends the cluster's work. For a local prover, it is a time limit.
        #[must_use]
        pub fn with_deadline(mut self, deadline: Duration) -> Self {
            match self.cluster {
                Some(_) => self.limits.job_deadline = Some(deadline),
                None => self.limits.local_deadline = Some(deadline),
            }
            self
        }

        /// Orders this prover's jobs among those of its tenant: from -1000 to 1000, higher first.
        ///
        /// The default is 0. A local prover has no jobs, and ignores the priority.
        #[must_use]
        pub fn with_priority(mut self, priority: i32) -> Self {
            self.limits.priority = priority;
            self
        }

        /// Limits the workers of a cluster that share one proof. Each of them sees the traces.
        ///
        /// 1 forbids a split. The default is 0, which sets no limit. A local prover ignores this.
        #[must_use]
        pub fn with_max_workers(mut self, workers: u8) -> Self {
            self.limits.max_workers = workers;
            self
        }

        /// Lets another thread [end](crate#ending-a-call-early) the calls with [`Error::Cancelled`].
        #[must_use]
        pub fn with_cancellation(mut self, cancellation: &Cancellation) -> Self {
            self.limits.cancellation = Some(cancellation.clone());
            self
        }
    };
}
pub(crate) use declare_setters;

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
    /// Returns the deadline of a call that only [`stop_engine`] can end early.
    pub(crate) fn unlimited() -> Self {
        Limits::default().begin()
    }

    /// Returns the milliseconds that a job of this call has left, or 0 for no deadline, its priority,
    /// and its limit on workers.
    #[allow(dead_code, reason = "not every platform has an engine")]
    pub(crate) fn urgency(&self) -> (u64, i32, u32) {
        let left = self.limits.job_deadline.map_or(0, |deadline| {
            let left = deadline.saturating_sub(self.start.elapsed()).as_millis();
            u64::try_from(left).unwrap_or(u64::MAX).max(1)
        });
        let limits = [self.limits.max_workers, crate::settings::max_workers()];
        let workers = limits.into_iter().filter(|&limit| limit != 0).min();
        (left, self.limits.priority, workers.unwrap_or(0).into())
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

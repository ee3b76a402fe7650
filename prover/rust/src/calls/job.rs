//! A proof that a key has requested.

use std::fmt;
use std::sync::Arc;

use serde::de::DeserializeOwned;

use super::future::JobFuture;
use super::ticket::Ticket;
use crate::{Error, Progress};

/// A proof that a key has submitted, or has found again after a restart.
///
/// [`wait`](Self::wait) blocks until the proof is ready. In an async program, await the job or a reference to it instead.
///
/// A job borrows nothing, so any thread can wait for it. It holds no trace and no connection, so a
/// program can keep thousands of jobs.
///
/// The engine keeps a copy of [attached](crate#clusters) traces until their job has ended. Such a
/// job fails if the program ends before a worker has the traces. **Dropping such a job abandons it**, unless
/// it has an idempotency key or the program has read its [`id`](Self::id). The engine then sends no more
/// traces, and cancels the job if it hides. Every other job continues when it is dropped.
#[must_use = "the proof is returned by `wait` or `await`"]
pub struct Job<P> {
    ticket: Arc<Ticket<P>>,
}

impl<P> Job<P> {
    pub(super) fn new(ticket: Ticket<P>) -> Self {
        let ticket = Arc::new(ticket);
        Self { ticket }
    }

    /// Returns the ID that `rpp-node jobs` shows and a key's `job` method takes, or `None` for a local proof.
    ///
    /// A repeated hiding submission may replace its job later, so resume such a job by its idempotency key.
    pub fn id(&self) -> Option<String> {
        self.ticket.keep();
        self.ticket.job_id()
    }

    /// Waits until the job has ended, and returns its proof once that is verified.
    ///
    /// The time limit and the cancellation of the key's `Prover` apply to each call of this method.
    ///
    /// # Errors
    ///
    /// Returns the reason if there is no such proof. After a time limit, a `Cancellation` or
    /// [`Error::Unavailable`], the cluster may still have the job, and this method can be called again.
    pub fn wait(&self) -> Result<P, Error>
    where
        P: DeserializeOwned,
    {
        self.ticket.collect(&self.ticket.begin())
    }

    /// Asks the cluster how far the job has come. This blocks for one request.
    ///
    /// # Errors
    ///
    /// Returns [`Error::NoJob`] if the cluster does not have the job, and [`Error::Unavailable`] if it is down.
    pub fn progress(&self) -> Result<Progress, Error> {
        self.ticket.progress()
    }

    /// Cancels the job, and sends no more of its traces. Waiting for it then returns [`Error::Cancelled`].
    ///
    /// Equal requests that do not hide share one job. With an idempotency key, this withdraws only its own request,
    /// and the job continues for the other keys.
    ///
    /// A job that has ended stays as it is. This blocks for one request, and ignores the limits
    /// of the key's `Prover`, so it also works after a `Cancellation`.
    ///
    /// # Errors
    ///
    /// Returns [`Error::NoJob`] if the cluster does not have the job, and [`Error::Unavailable`] if it is down.
    pub fn cancel(&self) -> Result<(), Error> {
        self.ticket.cancel()
    }
}

impl<P: DeserializeOwned + Send + 'static> IntoFuture for Job<P> {
    type Output = Result<P, Error>;
    type IntoFuture = JobFuture<P>;

    fn into_future(self) -> JobFuture<P> {
        JobFuture::new(self.ticket)
    }
}

impl<P: DeserializeOwned + Send + 'static> IntoFuture for &Job<P> {
    type Output = Result<P, Error>;
    type IntoFuture = JobFuture<P>;

    fn into_future(self) -> JobFuture<P> {
        JobFuture::new(Arc::clone(&self.ticket))
    }
}

impl<P> fmt::Debug for Job<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("Job");
        text.field("id", &self.ticket.job_id())
            .finish_non_exhaustive()
    }
}

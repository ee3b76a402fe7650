//! Awaits a job without a thread of its own, and without a particular runtime.

use std::fmt;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::task::{Context, Poll, Waker};

use serde::de::DeserializeOwned;

use super::background;
use super::ticket::Ticket;
use crate::Error;
use crate::base::limits::Deadline;
use crate::transport::Waiter;

/// The future that awaiting a [`Job`](crate::Job) creates. Its output is that of [`Job::wait`](crate::Job::wait).
///
/// It works with every runtime, and never blocks. Two threads of the crate follow all awaited jobs of a cluster,
/// and up to eight download and verify the proofs. Dropping the future only ends the wait, unless it owns the job.
#[must_use = "a future does nothing unless it is awaited"]
pub struct JobFuture<P> {
    /// Other threads hold this only weakly while the job runs, so that dropping the future releases the ticket.
    shared: Arc<Shared<P>>,
    has_begun: bool,
}

struct Shared<P> {
    ticket: Arc<Ticket<P>>,
    outcome: Mutex<Outcome<P>>,
}

struct Outcome<P> {
    result: Option<Result<P, Error>>,
    waker: Option<Waker>,
}

impl<P> JobFuture<P> {
    pub(super) fn new(ticket: Arc<Ticket<P>>) -> Self {
        let outcome = Mutex::new(Outcome {
            result: None,
            waker: None,
        });
        Self {
            shared: Arc::new(Shared { ticket, outcome }),
            has_begun: false,
        }
    }
}

impl<P> Shared<P> {
    fn outcome(&self) -> MutexGuard<'_, Outcome<P>> {
        self.outcome.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn finish(&self, result: Result<P, Error>) {
        let mut outcome = self.outcome();
        outcome.result = Some(result);
        let waker = outcome.waker.take();
        drop(outcome);
        if let Some(waker) = waker {
            waker.wake();
        }
    }
}

/// Follows the job of a future that may be dropped at any time.
struct Awaiting<P> {
    shared: Weak<Shared<P>>,
    deadline: Deadline,
}

impl<P: DeserializeOwned + Send + 'static> Waiter for Awaiting<P> {
    fn is_wanted(&self) -> bool {
        self.shared.strong_count() > 0
    }

    fn deadline(&self) -> &Deadline {
        &self.deadline
    }

    fn end(self: Box<Self>, result: Result<(), Error>) {
        match result {
            Ok(()) => background::PROOFS.run(move || {
                if let Some(shared) = self.shared.upgrade() {
                    shared.finish(shared.ticket.collect(&self.deadline));
                }
            }),
            Err(error) => {
                if let Some(shared) = self.shared.upgrade() {
                    shared.finish(Err(error));
                }
            }
        }
    }
}

impl<P: DeserializeOwned + Send + 'static> Future for JobFuture<P> {
    type Output = Result<P, Error>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        if !self.has_begun {
            self.has_begun = true;
            let ticket = Arc::clone(&self.shared.ticket);
            let waiter = Box::new(Awaiting {
                shared: Arc::downgrade(&self.shared),
                deadline: ticket.begin(),
            });
            // Following a job may have to start the engine.
            background::REQUESTS.run(move || ticket.follow(waiter));
        }
        let mut outcome = self.shared.outcome();
        outcome.waker = Some(context.waker().clone());
        outcome.result.take().map_or(Poll::Pending, Poll::Ready)
    }
}

impl<P> fmt::Debug for JobFuture<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JobFuture").finish_non_exhaustive()
    }
}

//! A proof that a key has requested.

use std::fmt;

use serde::de::DeserializeOwned;

use super::ticket::Ticket;
use crate::Error;

/// Upstream's verifier, together with a clone of the key and the public values.
type OwnedVerifier<P> = dyn Fn(&P) -> Result<(), String> + Send + Sync;

/// A proof that the `submit` method of a key has requested.
///
/// A job borrows nothing, so any thread can wait for it. It holds no trace and no connection, so a
/// program can keep thousands of jobs. Dropping a job does not cancel it.
///
/// The engine keeps a copy of [attached](crate#clusters) traces until their job has ended. Such a
/// job fails if the program ends before a worker has the traces.
#[must_use = "the proof is returned by `wait`"]
pub struct Job<P> {
    ticket: Ticket<P>,
    verify: Box<OwnedVerifier<P>>,
}

impl<P> Job<P> {
    pub(crate) fn new(ticket: Ticket<P>, verify: Box<OwnedVerifier<P>>) -> Self {
        Self { ticket, verify }
    }

    /// Returns the ID that `rpp-node jobs` shows, or `None` for a local proof.
    pub fn id(&self) -> Option<String> {
        self.ticket.job_id()
    }

    /// Waits until the job has ended, and returns its proof if upstream's verifier accepts it.
    ///
    /// The time limit and the cancellation of the key's `Prover` apply to each call of this method.
    ///
    /// # Errors
    ///
    /// Returns the reason if there is no such proof. After [`Error::TimedOut`] or
    /// [`Error::Unavailable`] the cluster still has the job, and this method can be called again.
    /// If the cluster was unavailable and the traces are attached, submit the job again instead.
    pub fn wait(&self) -> Result<P, Error>
    where
        P: DeserializeOwned,
    {
        self.ticket.collect(&*self.verify)
    }
}

impl<P> fmt::Debug for Job<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("Job");
        text.field("id", &self.id()).finish_non_exhaustive()
    }
}

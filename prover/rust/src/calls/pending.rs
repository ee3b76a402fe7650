//! Proofs that were submitted and are collected later.

use std::fmt;
use std::marker::PhantomData;
use std::path::PathBuf;
use std::sync::Mutex;

use serde::de::DeserializeOwned;

use crate::Error;
use crate::base::limits::Limits;
use crate::base::statistics::{Outcome, record};
use crate::export::dump::Dump;
use crate::format::definition::Encoded;
use crate::transport::verdict::{Verifier, accept};
use crate::transport::{JobId, engine};

/// Where a pending proof comes from.
pub(crate) enum Source {
    /// This machine's engine has made the proof already.
    Proof(Vec<u8>),
    /// The cluster of the identity has accepted the job.
    Job { identity: PathBuf, id: JobId },
}

/// A proof that one of the `submit` methods of `Prover` has requested.
///
/// The handle borrows the configuration and the AIR, with which [`wait`](Self::wait) verifies the
/// proof. It holds no trace and no connection, so a program can keep thousands of handles. Dropping
/// a handle does not cancel its job. Submitting the same arguments again finds the same job, unless
/// the proof hides. With Plonky3 0.6, a handle also keeps the exported circuit.
///
/// The engine keeps a copy of [attached](crate#clusters) traces until their job has ended. Such a
/// job fails if the program ends before a worker has the traces.
///
/// A configuration need not be `Sync`, so the handle is not `Send`. To wait on another thread, use
/// [`into_ticket`](Self::into_ticket).
#[must_use = "the proof is returned by `wait`"]
pub struct Pending<'a, P> {
    ticket: Ticket<P>,
    verify: Box<Verifier<'a, P>>,
}

impl<'a, P> Pending<'a, P> {
    pub(crate) fn new(ticket: Ticket<P>, verify: Box<Verifier<'a, P>>) -> Self {
        Self { ticket, verify }
    }

    /// Returns the job's ID as `rpp-node validator proofs` shows it, or `None` for a local proof.
    pub fn job_id(&self) -> Option<String> {
        self.ticket.job_id()
    }

    /// Waits until the job has ended, and returns its proof if upstream's verifier accepts it.
    ///
    /// The time limit and the cancellation of the `Prover` apply to each call of this method.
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

    /// Returns a handle that borrows nothing and can move to another thread.
    pub fn into_ticket(self) -> Ticket<P> {
        self.ticket
    }
}

/// A [`Pending`] proof without its configuration and AIR, which is `Send` and `Sync`.
///
/// ```text
/// let ticket = prover.submit(&*config, &*air, trace, &[])?.into_ticket();
/// let task = spawn_blocking(move || ticket.wait(|proof| verify(&*config, &*air, proof, &[])));
/// ```
#[must_use = "the proof is returned by `wait`"]
pub struct Ticket<P> {
    source: Source,
    /// The definition and the statement, if the proof must be converted for Plonky3 0.6.
    conversion: Option<Encoded>,
    dump: Mutex<Option<Dump>>,
    limits: Limits,
    proof: PhantomData<fn() -> P>,
}

impl<P> Ticket<P> {
    pub(crate) fn new(
        source: Source,
        conversion: Option<Encoded>,
        dump: Option<Dump>,
        limits: Limits,
    ) -> Self {
        Self {
            source,
            conversion,
            dump: Mutex::new(dump),
            limits,
            proof: PhantomData,
        }
    }

    /// Returns the job's ID, as [`Pending::job_id`] does.
    pub fn job_id(&self) -> Option<String> {
        match &self.source {
            Source::Proof(_) => None,
            Source::Job { id, .. } => Some(id.iter().map(|byte| format!("{byte:02x}")).collect()),
        }
    }
}

impl<P: DeserializeOwned> Ticket<P> {
    /// Waits as [`Pending::wait`] does. `verify` must run upstream's verifier on the proof.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`Pending::wait`]. An error of `verify` becomes [`Error::Rejected`].
    pub fn wait<E: fmt::Debug>(&self, verify: impl Fn(&P) -> Result<(), E>) -> Result<P, Error> {
        self.collect(&|proof| verify(proof).map_err(|error| format!("{error:?}")))
    }

    pub(super) fn collect(&self, verify: &Verifier<'_, P>) -> Result<P, Error> {
        let _span = tracing::info_span!("wait for rpp-node").entered();
        let deadline = self.limits.begin();
        deadline.check()?;
        let collected;
        let (bytes, identity) = match &self.source {
            Source::Proof(bytes) => (bytes, None),
            Source::Job { identity, id } => {
                collected = engine::collect(identity, id, &deadline)?;
                (&collected, Some(identity.as_path()))
            }
        };
        if let Ok(Some(dump)) = self.dump.lock().map(|mut dump| dump.take()) {
            dump.add_proof(bytes);
        }
        let convert = |encoded| engine::convert(identity, encoded, bytes, &deadline);
        let converted = self.conversion.as_ref().map(convert).transpose()?;
        let proof = accept(converted.as_ref().unwrap_or(bytes), verify)?;
        record(identity.map_or(Outcome::Engine, |_| Outcome::Cluster));
        Ok(proof)
    }
}

impl<P> fmt::Debug for Ticket<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("Ticket");
        text.field("job_id", &self.job_id()).finish_non_exhaustive()
    }
}

impl<P> fmt::Debug for Pending<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("Pending");
        text.field("job_id", &self.job_id()).finish_non_exhaustive()
    }
}

//! Proofs that were submitted and are collected later.

use std::cell::Cell;
use std::fmt;
use std::path::PathBuf;

use serde::de::DeserializeOwned;

use crate::call::{Verifier, accept};
use crate::dump::Dump;
use crate::statistics::{Outcome, record};
use crate::{Error, engine};

/// The ID of a job in a cluster.
pub(crate) type JobId = [u8; 32];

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
/// the proof hides.
///
/// The engine keeps a copy of [attached](crate#clusters) traces until their job has ended. Such a
/// job fails if the program ends before a worker has the traces.
#[must_use = "the proof is returned by `wait`"]
pub struct Pending<'a, P> {
    source: Source,
    dump: Cell<Option<Dump>>,
    verify: Box<Verifier<'a, P>>,
}

impl<'a, P> Pending<'a, P> {
    pub(crate) fn new(source: Source, dump: Option<Dump>, verify: Box<Verifier<'a, P>>) -> Self {
        let dump = Cell::new(dump);
        Self {
            source,
            dump,
            verify,
        }
    }

    /// Returns the job's ID as `rpp-node validator proofs` shows it, or `None` for a local proof.
    pub fn job_id(&self) -> Option<String> {
        match &self.source {
            Source::Proof(_) => None,
            Source::Job { id, .. } => Some(id.iter().map(|byte| format!("{byte:02x}")).collect()),
        }
    }

    /// Waits until the job has ended, and returns its proof if upstream's verifier accepts it.
    ///
    /// # Errors
    ///
    /// Returns the reason if there is no such proof. After [`Error::Unavailable`] the cluster still
    /// has the job, and this method can be called again. If the traces are attached, submit the job
    /// again instead.
    pub fn wait(&self) -> Result<P, Error>
    where
        P: DeserializeOwned,
    {
        let _span = tracing::info_span!("wait for rpp-node").entered();
        let collected;
        let (bytes, outcome) = match &self.source {
            Source::Proof(bytes) => (bytes, Outcome::Engine),
            Source::Job { identity, id } => {
                collected = engine::collect(identity, id)?;
                (&collected, Outcome::Cluster)
            }
        };
        if let Some(dump) = self.dump.take() {
            dump.add_proof(bytes);
        }
        let proof = accept(bytes, &*self.verify)?;
        record(outcome);
        Ok(proof)
    }
}

impl<P> fmt::Debug for Pending<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("Pending");
        text.field("job_id", &self.job_id()).finish_non_exhaustive()
    }
}

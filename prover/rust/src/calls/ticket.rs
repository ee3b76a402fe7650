//! What a job needs to collect its proof later.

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

/// What a job needs to collect its proof.
pub(crate) struct Ticket<P> {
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

    /// Returns the job's ID, or `None` for a local proof.
    pub fn job_id(&self) -> Option<String> {
        match &self.source {
            Source::Proof(_) => None,
            Source::Job { id, .. } => Some(id.iter().map(|byte| format!("{byte:02x}")).collect()),
        }
    }
}

impl<P: DeserializeOwned> Ticket<P> {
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

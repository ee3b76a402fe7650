//! What a job needs to collect its proof later.

use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use serde::de::DeserializeOwned;

use super::background;
use crate::base::limits::{Deadline, Limits};
use crate::base::statistics::{Outcome, record};
use crate::export::dump::Dump;
use crate::format::definition::Encoded;
use crate::transport::verdict::Delivery;
use crate::transport::{JobId, Waiter, engine};
use crate::{Error, Progress};

/// Upstream's verifier, together with a clone of the key and the public values.
pub(crate) type OwnedVerifier<P> = Box<dyn Fn(&P) -> Result<(), String> + Send + Sync>;

/// Where a pending proof comes from.
pub(crate) enum Source {
    /// This machine's engine has made the proof already.
    Proof(Delivery),
    /// The cluster of the identity has accepted the job.
    Job { identity: PathBuf, id: JobId },
}

/// What a job needs to collect its proof.
pub(crate) struct Ticket<P> {
    pub source: Source,
    /// The definition and the statement, if the proof must be converted for Plonky3 0.6.
    pub conversion: Option<Encoded>,
    pub dump: Mutex<Option<Dump>>,
    pub limits: Limits,
    pub verify: OwnedVerifier<P>,
    /// The idempotency key of the job, or nothing.
    pub idempotency_key: String,
    /// Whether the program has named the job, which may then belong to another circuit.
    pub is_resumed: bool,
    /// Whether dropping the ticket abandons the job, because nobody else knows of it.
    pub abandons: AtomicBool,
}

/// Reads the 64 hexadecimal digits of a job's ID. Space around them is ignored.
pub(crate) fn parse_id(text: &str) -> Result<JobId, Error> {
    let digits: Option<Vec<u32>> = text.trim().chars().map(|c| c.to_digit(16)).collect();
    match digits {
        Some(digits) if digits.len() == 2 * size_of::<JobId>() => Ok(std::array::from_fn(|i| {
            (16 * digits[2 * i] + digits[2 * i + 1]) as u8
        })),
        _ => Err(Error::Invalid {
            reason: "the ID of a job must have 64 hexadecimal digits".into(),
            remedy: "Pass the whole result of Job::id.".into(),
        }),
    }
}

impl<P> Ticket<P> {
    /// Returns the identity and the ID of a cluster's job.
    fn job(&self) -> Option<(&Path, &JobId)> {
        match &self.source {
            Source::Proof(_) => None,
            Source::Job { identity, id } => Some((identity, id)),
        }
    }

    /// Returns the job's ID, or `None` for a local proof.
    pub(super) fn job_id(&self) -> Option<String> {
        let (_, id) = self.job()?;
        Some(id.iter().map(|byte| format!("{byte:02x}")).collect())
    }

    /// Lets the job outlive the ticket.
    pub(super) fn keep(&self) {
        self.abandons.store(false, Relaxed);
    }

    /// Returns the deadline of a call that begins now.
    pub(super) fn begin(&self) -> Deadline {
        self.limits.begin()
    }

    pub(super) fn progress(&self) -> Result<Progress, Error> {
        match self.job() {
            None => Ok(Progress::PROVED),
            Some((identity, id)) => engine::progress(identity, id, &self.begin()),
        }
    }

    pub(super) fn cancel(&self) -> Result<(), Error> {
        match self.job() {
            None => Ok(()),
            Some((identity, id)) => engine::cancel(identity, id, &self.idempotency_key),
        }
    }

    /// Ends the waiter once `collect` would not have to wait for the job.
    pub(super) fn follow(&self, waiter: Box<dyn Waiter>) {
        match self.job() {
            None => waiter.end(Ok(())),
            Some((identity, id)) => engine::follow(identity, id, waiter),
        }
    }
}

impl<P: DeserializeOwned> Ticket<P> {
    pub(super) fn collect(&self, deadline: &Deadline) -> Result<P, Error> {
        let _span = tracing::info_span!("wait for rpp-node").entered();
        deadline.check()?;
        let collected;
        let (delivery, identity) = match &self.source {
            Source::Proof(delivery) => (delivery, None),
            Source::Job { identity, id } => {
                collected = Delivery::of(engine::collect(identity, id, deadline)?);
                self.keep();
                (&collected, Some(identity.as_path()))
            }
        };
        if let Ok(Some(dump)) = self.dump.lock().map(|mut dump| dump.take()) {
            dump.add_proof(&delivery.bytes);
        }
        let convert = |encoded| {
            engine::convert(identity, encoded, &delivery.bytes, deadline).map(Delivery::of)
        };
        let converted = self.conversion.as_ref().map(convert).transpose();
        let verified = converted
            .and_then(|converted| converted.as_ref().unwrap_or(delivery).accept(&*self.verify));
        let proof = verified.map_err(|error| self.explain(error))?;
        record(
            identity.map_or(Outcome::Engine(delivery.gpu.as_deref()), |_| {
                Outcome::Cluster
            }),
        );
        Ok(proof)
    }

    /// Blames the program, and not the cluster, if a job that it has named proves something else.
    fn explain(&self, error: Error) -> Error {
        match error {
            Error::Rejected { reason } if self.is_resumed => Error::InvalidProof {
                reason: format!(
                    "the job has no proof for this key and these public values: {reason}"
                ),
                remedy: "Collect a job with the key and the public values of its submission."
                    .into(),
            },
            error => error,
        }
    }
}

impl<P> Drop for Ticket<P> {
    fn drop(&mut self) {
        if let Some((identity, &id)) = self.job()
            && self.abandons.load(Relaxed)
        {
            let identity = identity.to_owned();
            background::REQUESTS.run(move || engine::abandon(&identity, &id));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_has_64_hexadecimal_digits() {
        let id = "0aFf".repeat(16);
        let parsed = parse_id(&format!(" {id}\r\n")).unwrap();
        assert_eq!(parsed[..], [0x0a, 0xff].repeat(16));
        for wrong in [
            "",
            &id[1..],
            &format!("{id}0"),
            &format!("+{}", &id[1..]),
            &"é".repeat(32),
        ] {
            assert_eq!(parse_id(wrong).unwrap_err().code(), "invalid");
        }
    }
}

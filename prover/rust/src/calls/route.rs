//! Leads a call through the engine or a cluster, without a fallback.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::de::DeserializeOwned;

use super::job::Job;
use super::ticket::{OwnedVerifier, Source, Ticket};
use super::weaknesses::{self, checked_outline};
use crate::Error;
use crate::base::limits::{Deadline, Limits};
use crate::base::panics::guarded;
use crate::base::settings;
use crate::base::statistics::{Outcome, record};
use crate::export::call::{Call, preprocessed_rows};
use crate::export::dump::Dump;
use crate::export::key;
use crate::format::definition::Encoded;
use crate::transport::replay::Replay;
use crate::transport::verdict::{Delivery, Verifier};
use crate::transport::{JobId, engine};

/// Where proofs are made.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Place {
    Local,
    /// The cluster of this identity.
    Cluster(PathBuf),
    /// The program only verifies.
    Nowhere,
}

impl Place {
    /// Returns the place that `RPP_AS` selects.
    pub(crate) fn from_env() -> Self {
        settings::identity().map_or(Self::Local, Self::Cluster)
    }
}

/// The place and the limits of a prover's calls.
#[derive(Clone, Debug)]
pub(crate) struct Route {
    pub place: Place,
    pub limits: Limits,
    pub replay: Option<Arc<Replay>>,
}

impl Route {
    /// Returns a route without limits.
    pub(crate) fn to(place: Place) -> Self {
        Self {
            place,
            limits: Limits::default(),
            replay: None,
        }
    }

    /// Returns another route that also accepts the weaknesses of this one.
    pub(crate) fn moved_to(&self, other: &Self) -> Self {
        let mut route = other.clone();
        route.limits.accepted = route.limits.accepted.union(self.limits.accepted);
        route
    }

    /// Returns the identity of the cluster, if there is one.
    pub(crate) fn identity(&self) -> Option<&Path> {
        match &self.place {
            Place::Cluster(identity) => Some(identity),
            Place::Local | Place::Nowhere => None,
        }
    }

    /// Has the engine or the cluster make the proof, whatever its size.
    pub(crate) fn prove<P: DeserializeOwned>(
        &self,
        call: &dyn Call,
        verify: &Verifier<'_, P>,
    ) -> Result<P, Error> {
        weaknesses::warn(call, self.limits.begin().accepted());
        self.attempt(call, &mut Dump::write(call), verify)
    }

    /// Hands the call of a key to the cluster. Without a cluster, the engine proves it at once.
    pub(crate) fn submit<P>(
        &self,
        call: &dyn Call,
        idempotency_key: Option<&str>,
        verify: OwnedVerifier<P>,
    ) -> Result<Job<P>, Error> {
        let _span = tracing::info_span!("submit to rpp-node").entered();
        self.check_destination(call)?;
        idempotency_key.map(check_idempotency_key).transpose()?;
        let deadline = &self.limits.begin();
        let dump = Dump::write(call);
        let outline = checked_outline(call, deadline.accepted(), self.identity().is_some())?;
        let threads = engine_threads(call);
        let submitted = match self.identity() {
            Some(identity) => {
                let key = idempotency_key.unwrap_or_default();
                engine::submit(identity, call, &outline, threads, key, deadline).map(
                    |(id, encoded)| {
                        let identity = identity.to_owned();
                        (Source::Job { identity, id }, encoded)
                    },
                )
            }
            None => engine::prove(
                call,
                &outline,
                threads,
                None,
                settings::requires_gpu(),
                deadline,
            )
            .map(|(proof, encoded)| (Source::Proof(proof), encoded)),
        };
        let (source, encoded) = submitted.map_err(|error| self.explain(call, error))?;
        Ok(Job::new(Ticket {
            source,
            conversion: call.converts().then_some(encoded),
            dump: dump.into(),
            limits: self.limits.clone(),
            verify,
            idempotency_key: idempotency_key.unwrap_or_default().into(),
            is_resumed: false,
            abandons: idempotency_key.is_none().into(),
        }))
    }

    /// Returns the ID of the job that has an idempotency key. Only a cluster keeps jobs.
    pub(crate) fn find(&self, idempotency_key: &str) -> Result<Option<JobId>, Error> {
        check_idempotency_key(idempotency_key)?;
        let deadline = &self.limits.begin();
        let find = |identity| engine::find(identity, idempotency_key, deadline);
        match self.identity().map(find) {
            Some(Err(Error::NoJob { .. })) => Ok(None),
            found => found.transpose(),
        }
    }

    /// Returns a job that the cluster has accepted earlier. `conversion` is the export of a call for Plonky3 0.6.
    pub(crate) fn resume<P>(
        &self,
        id: JobId,
        idempotency_key: &str,
        conversion: Option<Encoded>,
        verify: OwnedVerifier<P>,
    ) -> Result<Job<P>, Error> {
        let identity = self.identity().ok_or_else(|| Error::Invalid {
            reason: "only a cluster keeps jobs, but this key has no cluster".into(),
            remedy: "Set RPP_AS for Prover::from_env, or use Prover::cluster.".into(),
        })?;
        let identity = identity.to_owned();
        Ok(Job::new(Ticket {
            source: Source::Job { identity, id },
            conversion,
            dump: None.into(),
            limits: self.limits.clone(),
            verify,
            idempotency_key: idempotency_key.into(),
            is_resumed: true,
            abandons: false.into(),
        }))
    }

    /// Is `prove` for a call whose warnings and dump have been written.
    pub(super) fn attempt<P: DeserializeOwned>(
        &self,
        call: &dyn Call,
        dump: &mut Option<Dump>,
        verify: &Verifier<'_, P>,
    ) -> Result<P, Error> {
        let _span = tracing::info_span!("prove with rpp-node").entered();
        let (cluster, deadline) = (self.identity(), &self.limits.begin());
        self.check_destination(call)?;
        let mut prove = || {
            let (mut delivery, encoded) = deliver(call, cluster, self.replay.as_deref(), deadline)?;
            if let Some(dump) = dump.take() {
                dump.add_proof(&delivery.bytes);
            }
            if call.converts() {
                delivery.bytes = engine::convert(cluster, &encoded, &delivery.bytes, deadline)?;
            }
            Ok((delivery.accept(verify)?, delivery.gpu))
        };
        let (proof, gpu) = prove().map_err(|error| self.explain(call, error))?;
        record(cluster.map_or(Outcome::Engine(gpu.as_deref()), |_| Outcome::Cluster));
        Ok(proof)
    }

    /// Refuses a call that has no prover, or whose traces must stay on this machine.
    fn check_destination(&self, call: &dyn Call) -> Result<(), Error> {
        match (&self.place, &call.reading().not_for_cluster) {
            (Place::Nowhere, _) => Err(Error::Unavailable {
                reason: "a prover without an engine makes no proofs".into(),
                remedy: "Use Prover::from_env, Prover::local or Prover::cluster.".into(),
            }),
            (Place::Cluster(_), Some(refusal)) => Err(refusal.clone()),
            _ => Ok(()),
        }
    }

    /// Returns the error of a call, unless a stale key explains it.
    fn explain(&self, call: &dyn Call, error: Error) -> Error {
        let Some(state) = call.reading().key() else {
            return error;
        };
        // This machine's engine has the key's own values. A cluster may have a damaged copy instead.
        if self.place == Place::Local && error.blames_commitment() {
            return key::another_commitment();
        }
        if !matches!(error, Error::Unsatisfied { .. }) {
            return error;
        }
        // A prover that has the old values finds a correct trace of the new circuit invalid.
        let values = || preprocessed_rows(call, &call.outline()?);
        match guarded(|| state.check_values(key::words_checksum(&values()?))) {
            Ok(Err(cause @ Error::StaleKey { .. })) => cause,
            _ => error,
        }
    }
}

/// Refuses a key of a length that no cluster accepts, also for a local proof.
fn check_idempotency_key(key: &str) -> Result<(), Error> {
    const MAX_BYTES: usize = 128;
    if !(1..=MAX_BYTES).contains(&key.len()) {
        return Err(Error::invalid(format!(
            "the idempotency key has {} bytes, but must have 1 to {MAX_BYTES}",
            key.len()
        )));
    }
    Ok(())
}

fn deliver(
    call: &dyn Call,
    cluster: Option<&Path>,
    replay: Option<&Replay>,
    deadline: &Deadline,
) -> Result<(Delivery, Encoded), Error> {
    let outline = checked_outline(call, deadline.accepted(), cluster.is_some())?;
    let threads = engine_threads(call);
    match cluster {
        Some(identity) => engine::prove_in_cluster(identity, call, &outline, threads, deadline)
            .map(|(bytes, encoded)| (Delivery::of(bytes), encoded)),
        None => engine::prove(
            call,
            &outline,
            threads,
            replay,
            settings::requires_gpu(),
            deadline,
        ),
    }
}

pub(super) fn engine_threads(call: &dyn Call) -> usize {
    call.pool_size().unwrap_or_else(settings::default_threads)
}

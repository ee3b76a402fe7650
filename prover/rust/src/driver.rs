//! Decides who makes a proof, and leads a call through the engine.

use std::path::Path;

use serde::Serialize;

use crate::call::{Call, Verified, Verifier, accept};
use crate::dump::Dump;
use crate::pending::{Pending, Source};
use crate::replay::Replay;
use crate::settings::{self, FallbackMode};
use crate::statistics::{Outcome, record};
use crate::{Error, engine, threshold, warning};

/// The decision that upstream's prover makes the proof.
pub(crate) struct Fallback(Option<Dump>);

impl Fallback {
    /// Takes note of upstream's proof and returns it.
    pub(crate) fn finish<P: Serialize>(self, proof: P) -> P {
        if let Some(dump) = self.0
            && let Ok(bytes) = postcard::to_allocvec(&proof)
        {
            dump.add_proof(&bytes);
        }
        proof
    }
}

/// Offers a call to the cluster of `RPP_AS` and to the engine, under the policy of `RPP_FALLBACK`.
#[track_caller]
pub(crate) fn offer<C: Verified>(call: &C) -> Result<C::Proof, Fallback> {
    let (mode, cluster) = (settings::fallback_mode(), settings::identity());
    let mut dump = Dump::write(call);
    if mode == FallbackMode::On && cluster.is_none() && is_small(call) {
        record(Outcome::Small);
        return Err(Fallback(dump));
    }
    let mut result = prove(call, &mut dump, cluster.as_deref(), None);
    if let Err(error) = &result
        && cluster.is_some()
        && mode != FallbackMode::Off
        && engine_may_succeed(error)
    {
        // The cause names addresses and times, which change from call to call.
        let (code, remedy) = (error.code(), error.remedy());
        warning::once_for(
            &format!("cluster {code} {remedy}"),
            &format!("proving on this machine instead of the cluster: {error} [{code}]. {remedy}"),
        );
        result = prove(call, &mut dump, None, None);
    }
    match result {
        Ok(proof) => Ok(proof),
        Err(error @ Error::Unsatisfied { .. }) if hides(call) => {
            // Upstream would print cells of the trace, or return an invalid proof that does not hide them.
            let (code, remedy) = (error.code(), error.remedy());
            panic!("rpp-p3: the trace of a hiding proof is invalid: {error} [{code}]. {remedy}")
        }
        Err(error) => {
            announce(mode, &error);
            Err(Fallback(dump))
        }
    }
}

/// Reports whether this machine's engine might make a proof that a cluster did not make.
fn engine_may_succeed(error: &Error) -> bool {
    let fault_of_call = matches!(
        error,
        Error::Unsupported { .. } | Error::Invalid { .. } | Error::Unsatisfied { .. }
    );
    !fault_of_call && engine::running(None).is_ok()
}

/// Has the cluster of an identity, or else the engine, make the proof, whatever its size.
pub(crate) fn demand<C: Verified>(
    call: &C,
    cluster: Option<&Path>,
    replay: Option<&Replay>,
) -> Result<C::Proof, Error> {
    prove(call, &mut Dump::write(call), cluster, replay)
}

/// Hands a call to the cluster of an identity. Without an identity, the engine proves it at once.
pub(crate) fn submit<'a, P>(
    call: &dyn Call,
    cluster: Option<&Path>,
    verify: Box<Verifier<'a, P>>,
) -> Result<Pending<'a, P>, Error> {
    let _span = tracing::info_span!("submit to rpp-node").entered();
    let dump = Dump::write(call);
    let (outline, threads) = (call.outline()?, engine_threads(call));
    let source = match cluster {
        Some(identity) => Source::Job {
            id: engine::submit(identity, call, &outline, threads)?,
            identity: identity.to_owned(),
        },
        None => Source::Proof(engine::prove(call, &outline, threads, None)?),
    };
    Ok(Pending::new(source, dump, verify))
}

fn prove<C: Verified>(
    call: &C,
    dump: &mut Option<Dump>,
    cluster: Option<&Path>,
    replay: Option<&Replay>,
) -> Result<C::Proof, Error> {
    let _span = tracing::info_span!("prove with rpp-node").entered();
    let bytes = unverified_proof(call, cluster, replay)?;
    if let Some(dump) = dump.take() {
        dump.add_proof(&bytes);
    }
    let proof = accept(&bytes, &|proof| call.verify(proof))?;
    record(cluster.map_or(Outcome::Engine, |_| Outcome::Cluster));
    Ok(proof)
}

fn unverified_proof(
    call: &dyn Call,
    cluster: Option<&Path>,
    replay: Option<&Replay>,
) -> Result<Vec<u8>, Error> {
    let (outline, threads) = (call.outline()?, engine_threads(call));
    match cluster {
        Some(identity) => engine::prove_in_cluster(identity, call, &outline, threads),
        None => engine::prove(call, &outline, threads, replay),
    }
}

fn engine_threads(call: &dyn Call) -> usize {
    call.pool_size().unwrap_or_else(settings::default_threads)
}

fn hides(call: &dyn Call) -> bool {
    call.outline()
        .is_ok_and(|outline| outline.parameters.hiding.is_some())
}

/// An unsupported call is never small, so that users learn of it from their first small test.
fn is_small(call: &dyn Call) -> bool {
    call.outline().is_ok_and(|outline| {
        let build = threshold::Build::current(call.pool_size().unwrap_or(1), engine_threads(call));
        threshold::upstream_is_faster(&outline, &build)
    })
}

#[track_caller]
fn announce(mode: FallbackMode, error: &Error) {
    let (code, remedy) = (error.code(), error.remedy());
    if mode == FallbackMode::Off {
        panic!(
            "rpp-p3: the engine made no proof, and RPP_FALLBACK is off: {error} [{code}]. {remedy}"
        );
    }
    record(Outcome::Fallback(error));
    warning::once(&format!(
        "falling back to Plonky3's prover: {error} [{code}]. {remedy}"
    ));
}

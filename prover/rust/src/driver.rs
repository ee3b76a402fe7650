//! Decides who makes a proof, and leads a call through the engine.

use std::any::type_name;
use std::path::Path;

use crate::call::{Call, Verified, Verifier, accept, retry_if_stale};
use crate::dump::Dump;
use crate::fallback::Fallback;
use crate::format::definition::{Encoded, Outline};
use crate::limits::{Deadline, Limits};
use crate::pending::{Pending, Source};
use crate::reading::Accuracy;
use crate::replay::Replay;
use crate::settings::{self, FallbackMode};
use crate::statistics::{Outcome, record};
use crate::{Error, engine, handle, masking, rejections, threshold, warning, weakness};

/// Offers a call to the cluster of `RPP_AS` and to the engine, under the policy of `RPP_FALLBACK`.
#[track_caller]
pub(crate) fn offer<C: Verified>(call: &C) -> Result<C::Proof, Fallback> {
    let mut dump = Dump::write(call);
    weakness::warn(call);
    if !settings::engine_is_on() {
        warn_about_defect(call);
        return Err(Fallback::disabled(dump).with_exposure(call));
    }
    let (mode, cluster) = (settings::fallback_mode(), settings::identity());
    if mode == FallbackMode::On
        && cluster.is_none()
        && !call.is_hiding_batch()
        && call.reading().handle().is_none()
        && let Some(estimate) = faster_upstream(call, call.hides())
        && call.upstream_defect().is_none()
    {
        estimate.forgo();
        return Err(Fallback::small(dump, call.hides(), estimate.large).with_exposure(call));
    }
    let result = match mode {
        FallbackMode::Off => prove(
            call,
            &mut dump,
            cluster.as_deref(),
            None,
            &Deadline::unlimited(),
        ),
        _ => prove_anywhere(call, &mut dump, cluster.as_deref()),
    };
    match result {
        Ok(proof) => Ok(proof),
        Err(error) if handle::is_stale(&error) => Err(Fallback::impossible(error)),
        Err(error) => {
            let fallback = Fallback::failed(dump, call.hides(), mode, &error);
            warn_about_defect(call);
            Err(fallback.with_exposure(call))
        }
    }
}

/// Tries the cluster, if there is one, and then this machine's engine.
fn prove_anywhere<C: Verified>(
    call: &C,
    dump: &mut Option<Dump>,
    cluster: Option<&Path>,
) -> Result<C::Proof, Error> {
    let (deadline, types) = (Deadline::unlimited(), type_name::<C>());
    if let Some(error) = rejections::recall(call, types) {
        return Err(error);
    }
    let mut result = prove(call, dump, cluster, None, &deadline);
    if let (Err(error), Some(_)) = (&result, cluster) {
        match blame(call, error) {
            Blame::Cluster if engine::running(None, &deadline).is_ok() => {
                warn_about_cluster(error);
                result = prove(call, dump, None, None, &deadline);
            }
            Blame::Unknown => {
                if let Ok(proof) = prove(call, dump, None, None, &deadline) {
                    warn_about_cluster(error);
                    result = Ok(proof);
                }
            }
            Blame::Cluster | Blame::Call => {}
        }
    }
    if let Err(error @ Error::Rejected { .. }) = &result {
        rejections::remember(call, types, error);
    }
    result
}

/// Warns before upstream's prover gets a circuit that only the engine can prove.
fn warn_about_defect(call: &dyn Call) {
    if let Some(defect) = call.upstream_defect() {
        warning::once(&format!(
            "only the engine can prove this circuit. {defect}."
        ));
    }
}

fn warn_about_cluster(error: &Error) {
    // The cause names addresses and times, which change from call to call.
    let (code, remedy) = (error.code(), error.remedy());
    warning::once_for(
        "cluster",
        &format!("{code} {remedy}"),
        &format!("proving on this machine instead of the cluster: {error} [{code}]. {remedy}"),
    );
}

/// The reason for which a cluster made no proof.
enum Blame {
    /// This machine's engine may make the proof.
    Cluster,
    /// The engine would fail in the same way.
    Call,
    /// The error blames the call, but only an attempt shows whether the engine agrees.
    Unknown,
}

fn blame(call: &dyn Call, error: &Error) -> Blame {
    match error {
        _ if call.reading().not_for_cluster.as_ref() == Some(error) => Blame::Cluster,
        // The engine may still have the old values, and would then prove the old circuit.
        _ if handle::is_stale(error) => Blame::Call,
        // A cluster releases only verified proofs, so upstream would also refuse the engine's proof.
        Error::Rejected { .. } | Error::Unsatisfied { table: Some(_), .. } => Blame::Call,
        // For example, a job fails without a place if the cluster has damaged values of its circuit.
        Error::Unsupported { .. } | Error::Invalid { .. } | Error::Unsatisfied { .. } => {
            Blame::Unknown
        }
        _ => Blame::Cluster,
    }
}

/// Refuses a call whose traces must stay on this machine.
fn check_destination(call: &dyn Call, cluster: Option<&Path>) -> Result<(), Error> {
    let refusal = cluster.and(call.reading().not_for_cluster.clone());
    refusal.map_or(Ok(()), Err)
}

/// Has the cluster of an identity, or else the engine, make the proof, whatever its size.
pub(crate) fn demand<C: Verified>(
    call: &C,
    cluster: Option<&Path>,
    replay: Option<&Replay>,
    deadline: &Deadline,
) -> Result<C::Proof, Error> {
    weakness::warn(call);
    prove(call, &mut Dump::write(call), cluster, replay, deadline)
}

/// Hands a call to the cluster of an identity. Without an identity, the engine proves it at once.
pub(crate) fn submit<'a, P>(
    call: &dyn Call,
    cluster: Option<&Path>,
    limits: &Limits,
    verify: Box<Verifier<'a, P>>,
) -> Result<Pending<'a, P>, Error> {
    let _span = tracing::info_span!("submit to rpp-node").entered();
    check_destination(call, cluster)?;
    let deadline = &limits.begin();
    // The proof is verified too late for a second attempt.
    call.reading().require(Accuracy::Exact);
    weakness::warn(call);
    let dump = Dump::write(call);
    let (outline, threads) = (checked_outline(call)?, engine_threads(call));
    let (source, encoded) = match cluster {
        Some(identity) => {
            let (id, encoded) = engine::submit(identity, call, &outline, threads, deadline)?;
            let identity = identity.to_owned();
            (Source::Job { identity, id }, encoded)
        }
        None => {
            let (proof, encoded) = engine::prove(call, &outline, threads, None, deadline)?;
            (Source::Proof(proof), encoded)
        }
    };
    let conversion = call.converts().then_some(encoded);
    Ok(Pending::new(
        source,
        conversion,
        dump,
        limits.clone(),
        verify,
    ))
}

fn prove<C: Verified>(
    call: &C,
    dump: &mut Option<Dump>,
    cluster: Option<&Path>,
    replay: Option<&Replay>,
    deadline: &Deadline,
) -> Result<C::Proof, Error> {
    let _span = tracing::info_span!("prove with rpp-node").entered();
    check_destination(call, cluster)?;
    if cluster.is_some() {
        // A stale reading would register a circuit that the caller does not have.
        call.reading().require(Accuracy::Exact);
    }
    let proof = retry_if_stale(call, &mut || {
        let (mut bytes, encoded) = unverified_proof(call, cluster, replay, deadline)?;
        if let Some(dump) = dump.take() {
            dump.add_proof(&bytes);
        }
        if call.converts() {
            bytes = engine::convert(cluster, &encoded, &bytes, deadline)?;
        }
        accept(&bytes, &|proof| call.verify(proof))
    })
    .map_err(|error| handle::explain(call, error))?;
    record(cluster.map_or(Outcome::Engine, |_| Outcome::Cluster));
    Ok(proof)
}

fn unverified_proof(
    call: &dyn Call,
    cluster: Option<&Path>,
    replay: Option<&Replay>,
    deadline: &Deadline,
) -> Result<(Vec<u8>, Encoded), Error> {
    let (outline, threads) = (checked_outline(call)?, engine_threads(call));
    match cluster {
        Some(identity) => engine::prove_in_cluster(identity, call, &outline, threads, deadline),
        None => engine::prove(call, &outline, threads, replay, deadline),
    }
}

/// Returns the outline of a call that keeps the rules of hiding.
fn checked_outline(call: &dyn Call) -> Result<Outline<'_>, Error> {
    let outline = call.outline()?;
    masking::check(call, &outline)?;
    Ok(outline)
}

fn engine_threads(call: &dyn Call) -> usize {
    call.pool_size().unwrap_or_else(settings::default_threads)
}

/// Returns the estimate of a call if upstream is the faster prover. A call that the engine would
/// refuse has no estimate, so that users learn of it from their first small test.
fn faster_upstream(call: &dyn Call, hides: bool) -> Option<threshold::Estimate> {
    let build = threshold::Build::current(
        call.pool_size().unwrap_or(1),
        engine_threads(call),
        call.converts(),
    );
    let small = || {
        let outline = checked_outline(call).ok()?;
        Some(threshold::Estimate::new(&outline, &build))
            .filter(threshold::Estimate::upstream_is_faster)
    };
    let estimate = small();
    if estimate.is_some() && hides {
        // A stale reading must not decide which generator makes the masks.
        call.reading().require(Accuracy::Exact);
        return small();
    }
    estimate
}

//! Decides who makes the proof of a call that may fall back.

use std::any::type_name;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::fallback::Fallback;
use super::rejections;
use super::route::{Place, Route, checked_outline, engine_threads};
use crate::Error;
use crate::base::limits::Deadline;
use crate::base::settings::{self, FallbackMode};
use crate::base::warning;
use crate::estimate::threshold;
use crate::export::call::Call;
use crate::export::dump::Dump;
use crate::export::reading::Accuracy;
use crate::export::{handle, weakness};
use crate::transport::engine;

/// A call whose proof upstream's verifier can check.
pub(crate) trait Verified: Call {
    type Proof: Serialize + DeserializeOwned;

    /// Reports whether the configuration hides, even if the engine does not support it.
    fn hides(&self) -> bool;

    /// Reports whether this is a hiding call of `prove_batch`, which never goes to upstream for speed.
    /// The module `deadlock` explains why.
    fn is_hiding_batch(&self) -> bool {
        false
    }

    /// Runs upstream's verifier with the caller's configuration and AIRs.
    fn verify(&self, proof: &Self::Proof) -> Result<(), String>;
}

/// Offers a call to the cluster of `RPP_AS` and to the engine, under the policy of `RPP_FALLBACK`.
#[track_caller]
pub(crate) fn offer<C: Verified>(call: &C) -> Result<C::Proof, Fallback> {
    let mut dump = Dump::write(call);
    weakness::warn(call);
    if !settings::engine_is_on() {
        warn_about_defect(call);
        return Err(Fallback::disabled(dump).with_exposure(call));
    }
    let (mode, route) = (settings::fallback_mode(), Route::to(Place::from_env()));
    if mode == FallbackMode::On
        && route.identity().is_none()
        && !call.is_hiding_batch()
        && call.reading().handle().is_none()
        && let Some(estimate) = faster_upstream(call, call.hides())
        && call.upstream_defect().is_none()
    {
        estimate.forgo();
        return Err(Fallback::small(dump, call.hides(), estimate.large).with_exposure(call));
    }
    let result = match mode {
        FallbackMode::Off => route.attempt(call, &mut dump, &|proof| call.verify(proof)),
        _ => prove_anywhere(call, &mut dump, &route),
    };
    match result {
        Ok(proof) => Ok(proof),
        Err(error) if is_final(call, &error) => Err(Fallback::impossible(error)),
        Err(error) => {
            let fallback = Fallback::failed(dump, call.hides(), mode, &error);
            warn_about_defect(call);
            Err(fallback.with_exposure(call))
        }
    }
}

/// Reports whether the call of a handle returns its error, because upstream could make no valid proof either.
fn is_final(call: &dyn Call, error: &Error) -> bool {
    let is_invalid = handle::is_stale(error) || matches!(error, Error::Unsatisfied { .. });
    is_invalid && call.reading().handle().is_some()
}

/// Tries the cluster, if there is one, and then this machine's engine.
fn prove_anywhere<C: Verified>(
    call: &C,
    dump: &mut Option<Dump>,
    route: &Route,
) -> Result<C::Proof, Error> {
    let (deadline, types) = (Deadline::unlimited(), type_name::<C>());
    if let Some(error) = rejections::recall(call, types) {
        return Err(error);
    }
    let mut prove = |route: &Route| route.attempt(call, dump, &|proof| call.verify(proof));
    let (mut result, local) = (prove(route), Route::to(Place::Local));
    // The program may have stopped the engine, which must then stay stopped during this call.
    if let (Err(error), Some(_), Ok(())) = (&result, route.identity(), deadline.check()) {
        match blame(call, error) {
            Blame::Cluster if engine::running(None, &deadline).is_ok() => {
                warn_about_cluster(error);
                result = prove(&local);
            }
            Blame::Unknown => match prove(&local) {
                Ok(proof) => {
                    warn_about_cluster(error);
                    result = Ok(proof);
                }
                Err(cause) if handle::is_stale(&cause) => result = Err(cause),
                Err(_) => {}
            },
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

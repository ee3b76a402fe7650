//! Decides who makes a proof, and leads a call through the engine.

use serde::Serialize;

use crate::call::{Call, Verified, accept};
use crate::dump::Dump;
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

/// Offers a call to the engine under the policy of `RPP_FALLBACK`.
#[track_caller]
pub(crate) fn offer<C: Verified>(call: &C) -> Result<C::Proof, Fallback> {
    let mode = settings::fallback_mode();
    let mut dump = Dump::write(call);
    if mode == FallbackMode::On && is_small(call) {
        record(Outcome::Small);
        return Err(Fallback(dump));
    }
    match prove(call, &mut dump, None) {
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

/// Has the engine make the proof, whatever its size.
pub(crate) fn demand<C: Verified>(call: &C, replay: Option<&Replay>) -> Result<C::Proof, Error> {
    prove(call, &mut Dump::write(call), replay)
}

fn prove<C: Verified>(
    call: &C,
    dump: &mut Option<Dump>,
    replay: Option<&Replay>,
) -> Result<C::Proof, Error> {
    let _span = tracing::info_span!("prove with rpp-node").entered();
    let bytes = engine_proof(call, replay)?;
    if let Some(dump) = dump.take() {
        dump.add_proof(&bytes);
    }
    let proof = accept(call, &bytes)?;
    record(Outcome::Engine);
    Ok(proof)
}

fn engine_proof(call: &dyn Call, replay: Option<&Replay>) -> Result<Vec<u8>, Error> {
    engine::prove(call, &call.outline()?, engine_threads(call), replay)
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

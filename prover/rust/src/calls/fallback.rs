//! Hands a call to upstream's prover, and tells the user what that changes.

use serde::Serialize;

use crate::Error;
use crate::base::panics::{guarded, refuse};
use crate::base::settings::FallbackMode;
use crate::base::statistics::{Outcome, record, statistics};
use crate::base::{list_lengths, warning};
use crate::export::call::Call;
use crate::export::dump::Dump;
use crate::export::masking::Exposure;
use crate::transport::verdict::Verifier;

const MASKS: &str = "Your configuration's generator now makes the masks, so seed it from the \
                     operating system: a fixed seed repeats the masks and can reveal the witness.";

const MEMORY: &str = "Plonky3 usually needs more memory than the engine and observes no limit, \
                      so the system may kill this program.";

/// The decision that upstream's prover makes the proof.
pub(crate) struct Fallback {
    dump: Option<Dump>,
    /// Whether upstream's proof is verified, because an invalid proof would reveal secrets.
    verified: bool,
    /// Whether the prover's data may come from a faulty set-up of the engine. Upstream's proof must then be valid.
    doubts_key: bool,
    /// What the proof may reveal, if it hides.
    exposure: Option<Exposure>,
    /// Why the engine made no proof, if it was asked.
    pub error: Option<Box<Error>>,
    /// Whether the call must return that error instead.
    is_impossible: bool,
}

impl Fallback {
    /// Hands over a call because `RPP_ENGINE` is off.
    pub(crate) fn disabled(dump: Option<Dump>) -> Self {
        record(Outcome::Disabled);
        Self {
            dump,
            verified: false,
            doubts_key: false,
            exposure: None,
            error: None,
            is_impossible: false,
        }
    }

    /// Carries the error of a handle's call that upstream cannot prove either.
    pub(crate) fn impossible(error: Error) -> Self {
        Self {
            dump: None,
            verified: false,
            doubts_key: false,
            exposure: None,
            error: Some(Box::new(error)),
            is_impossible: true,
        }
    }

    /// Hands over a call for which upstream is faster. Unless the proof is large, verifying it could take
    /// as long as making it.
    pub(crate) fn small(dump: Option<Dump>, hides: bool, large: bool) -> Self {
        record(Outcome::Small);
        if hides && large {
            let message = format!(
                "hiding proofs go to Plonky3's prover, which is faster on this CPU. {MASKS} \
                 Set RPP_FALLBACK=unsupported to send them to the engine."
            );
            warning::once_for("hiding", "large", &message);
        } else if hides {
            warning::once_for(
                "hiding",
                "small",
                &format!(
                    "small hiding proofs go to Plonky3's prover. {MASKS} An invalid trace gives an \
                 invalid proof, which does not hide. Set RPP_FALLBACK=unsupported to send small \
                 proofs to the engine."
                ),
            );
        }
        Self {
            dump,
            verified: hides && large,
            doubts_key: false,
            exposure: None,
            error: None,
            is_impossible: false,
        }
    }

    /// Hands over a call for which the engine made no proof, or panics if that is not allowed.
    #[track_caller]
    pub(crate) fn failed(
        dump: Option<Dump>,
        hides: bool,
        mode: FallbackMode,
        error: &Error,
    ) -> Self {
        let cause = format!("{error} [{}]. {}", error.code(), error.remedy());
        if hides && matches!(error, Error::Unsatisfied { .. }) {
            // Upstream would print cells of the trace, or return an invalid proof that does not hide them.
            refuse(
                hides,
                &format!(
                    "the trace of a hiding proof is invalid: {cause} \
                 If a test proves an invalid trace on purpose, run it with RPP_ENGINE=off."
                ),
            );
        }
        if mode == FallbackMode::Off {
            refuse(
                hides,
                &format!("the engine made no proof, and RPP_FALLBACK is off: {cause}"),
            );
        }
        record(Outcome::Fallback(error));

        let too_large = matches!(error, Error::TooLarge { .. });
        let sentences = [
            Some("falling back to Plonky3's prover:"),
            Some(&cause),
            too_large.then_some(MEMORY),
            hides.then_some(MASKS),
            (too_large || hides).then_some("Set RPP_FALLBACK=off to panic instead."),
        ];
        let message = Vec::from_iter(sentences.into_iter().flatten()).join(" ");
        let key = if too_large {
            &warning::without_numbers(&message)
        } else {
            &message
        };
        warning::once_for(error.code(), key, &message);
        Self {
            dump,
            verified: hides,
            doubts_key: !hides && statistics().set_ups > 0 && contradicts_key(error),
            exposure: None,
            error: Some(Box::new(error.clone())),
            is_impossible: false,
        }
    }

    /// Keeps what is needed to check the masks of upstream's proof. That prover consumes the call's trace.
    pub(crate) fn with_exposure(self, call: &dyn Call) -> Self {
        let exposure = Exposure::of(call);
        Self { exposure, ..self }
    }

    /// Returns the error of a handle's call that must not fall back.
    pub(crate) fn check_possible(&self) -> Result<(), Error> {
        match &self.error {
            Some(error) if self.is_impossible => Err(Error::clone(error)),
            _ => Ok(()),
        }
    }

    /// Is `finish` for a handle, which never returns an invalid proof.
    pub(crate) fn finish_valid<P: Serialize>(
        self,
        proof: P,
        verify: &Verifier<'_, P>,
    ) -> Result<P, Error> {
        match guarded(|| verify(&proof)) {
            Ok(Ok(())) => Ok(self.finish(proof, &|_| true)),
            Ok(Err(complaint)) | Err(complaint) => Err(Error::Invalid {
                reason: format!("Plonky3's prover has made an invalid proof: {complaint}"),
                remedy: "Correct the trace. The engine names the failing row.".into(),
            }),
        }
    }

    /// Takes note of upstream's proof and returns it.
    pub(crate) fn finish<P: Serialize>(self, proof: P, is_valid: &dyn Fn(&P) -> bool) -> P {
        if let Some(exposure) = &self.exposure {
            exposure.warn(&list_lengths::of(&proof));
        }
        if self.doubts_key && guarded(|| is_valid(&proof)) != Ok(true) {
            refuse(
                false,
                "neither prover makes a valid proof with this prover's data. \
                 Make the data and the verifier's key again with Plonky3's set-up.",
            );
        }
        if self.verified && guarded(|| is_valid(&proof)) != Ok(true) {
            warning::once_for(
                "hiding",
                "invalid",
                "Plonky3's prover made an invalid hiding proof, which can reveal the witness. \
                 Do not publish the proof, and correct the trace.",
            );
        }
        if let Some(dump) = self.dump
            && let Ok(bytes) = postcard::to_allocvec(&proof)
        {
            dump.add_proof(&bytes);
        }
        proof
    }
}

/// Reports whether a wrong commitment to the preprocessed columns can cause an error.
fn contradicts_key(error: &Error) -> bool {
    matches!(error, Error::Rejected { .. }) || error.blames_commitment()
}

#[cfg(test)]
mod tests {
    use super::*;

    // Upstream's prover panics on an invalid trace in a debug build, so the integration tests cannot reach this.
    #[test]
    fn an_invalid_hiding_proof_is_returned_with_a_warning() {
        let error = Error::unavailable("there is no engine");
        for (hides, valid) in [(false, false), (true, true), (true, false)] {
            let fallback = Fallback::failed(None, hides, FallbackMode::On, &error);
            assert_eq!(fallback.finish(7, &|_| valid), 7);
            assert_eq!(warning::keys("hiding").contains("invalid"), hides && !valid);
        }
    }

    #[test]
    fn a_handle_returns_only_a_valid_proof() {
        let finish = |verdict: Result<(), String>| {
            Fallback::disabled(None).finish_valid(7, &|_| verdict.clone())
        };
        assert_eq!(finish(Ok(())), Ok(7));
        assert_eq!(finish(Err("wrong".into())).unwrap_err().code(), "invalid");
    }

    #[test]
    fn a_change_of_the_free_memory_causes_no_new_warning() {
        for free in [9, 40, 41] {
            let error = Error::too_large(format!("only {free} MiB are free"));
            Fallback::failed(None, false, FallbackMode::On, &error);
        }
        assert_eq!(warning::keys("too-large").len(), 1);
    }
}

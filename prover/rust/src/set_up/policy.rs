//! Decides who commits to the preprocessed columns.
//!
//! The result of `setup_preprocessed` and `ProverData` has upstream's own types and is complete, with every row of the extension and every node
//! of the tree. No other code therefore needs to know who has made it. The engine keeps its own key,
//! so that the first proof does not build it again.

use crate::Error;
use crate::base::panics::refuse;
use crate::base::settings::{self, FallbackMode};
use crate::base::warning;
use crate::estimate::threshold::set_up::{light_set_up_pays, set_up_pays};
use crate::estimate::threshold::{Build, Estimate};
use crate::format::definition::Outline;

/// Reports whether the engine is asked for the commitment, under the policy of `RPP_FALLBACK`.
pub(crate) fn wants_engine(outline: &Outline<'_>, build: &Build) -> bool {
    if settings::fallback_mode() != FallbackMode::On {
        return true;
    }
    let proves_here = settings::identity().is_none();
    let proof = proves_here.then(|| Estimate::new(outline, build));
    set_up_pays(outline, build, proof.as_ref())
}

/// Reports whether this process commits to the columns of a key, although there is an engine.
///
/// Only the engine observes a memory limit.
pub(crate) fn commits_key_here(outline: &Outline<'_>, build: &Build) -> bool {
    !settings::has_memory_limit() && !light_set_up_pays(outline, build)
}

/// Warns that upstream commits because the engine has failed, or panics if that is not allowed.
#[track_caller]
pub(crate) fn fall_back(error: &Error) {
    let cause = error.in_full();
    if settings::fallback_mode() == FallbackMode::Off {
        let message = format!("the engine made no set-up, and RPP_FALLBACK is off: {cause}");
        refuse(false, &message);
    }
    let message = format!("falling back to Plonky3's set-up: {cause}");
    warning::once_for("set-up", &warning::without_numbers(&message), &message);
}

/// Says that the engine's commitment has failed its check.
pub(crate) fn wrong_commitment() -> Error {
    Error::rejected("the engine's commitment differs from that of your configuration")
}

//! Decides who commits to the preprocessed columns.
//!
//! The result of `setup_preprocessed` and `ProverData` has upstream's own types and is complete, with every row of the extension and every node
//! of the tree. No other code therefore needs to know who has made it. The engine keeps its own key,
//! so that the first proof does not build it again.

use std::sync::atomic::AtomicU64;

use super::reservation::{Reservation, commitment_bytes};
use crate::Error;
use crate::base::panics::refuse;
use crate::base::settings::{self, FallbackMode};
use crate::base::{host, warning};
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

/// Returns the memory with which this process commits to the columns of a key, unless the engine must commit.
///
/// Only the engine observes a limit and refuses a key that does not fit. This process would be killed instead, so it
/// commits only where that is faster and memory is plentiful. `spare_bytes` is the engine's figure for the machine.
pub(crate) fn commits_key_here(
    outline: &Outline<'_>,
    build: &Build,
    spare_bytes: u64,
) -> Option<Reservation<'static>> {
    static RESERVED_BYTES: AtomicU64 = AtomicU64::new(0);
    if settings::has_memory_limit() || host::limits_mappings() || light_set_up_pays(outline, build)
    {
        return None;
    }
    Reservation::new(&RESERVED_BYTES, commitment_bytes(outline), spare_bytes)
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::estimate::kernels::Set::Avx512;
    use crate::estimate::threshold::tests::{build, recursion};

    #[test]
    #[cfg_attr(miri, ignore = "it reads the limits of the process")]
    fn a_tuned_build_leaves_a_key_to_the_engine_unless_memory_is_plentiful() {
        let mut outline = recursion(16);
        outline.shapes[0].preprocessed_width = 32;
        let values_bytes = (4 * 32) << 16;
        let commits_here =
            |spare| commits_key_here(&outline, &build(Avx512, Avx512), spare).is_some();
        assert_eq!(commits_here(64 * values_bytes), !host::limits_mappings());
        assert!(!commits_here(8 * values_bytes) && !commits_here(0));
    }
}

//! Refuses a hiding call when it is compiled for a system that has no engine.

use p3::uni_stark::StarkGenericConfig;

use super::facts::hides;
use super::p3;
use crate::transport::engine::EXISTS;

/// Fails the constant that calls it, if the configuration hides and no proof of it could ever be made here.
#[allow(
    clippy::assertions_on_constants,
    reason = "the configuration decides on other platforms"
)]
pub(super) const fn refuse_hiding_without_engine<SC: StarkGenericConfig>() {
    assert!(
        EXISTS || !hides::<SC>(),
        "rpp-p3 makes hiding proofs only on Linux and macOS. \
         Put its import under #[cfg(any(target_os = \"linux\", target_os = \"macos\"))], \
         and import Plonky3's prover on other systems."
    );
}

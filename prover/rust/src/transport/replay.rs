//! Lets a conformance test reproduce the masks of a hiding proof.

use std::fmt;

/// A chosen seed, which `Debug` does not print.
#[allow(
    dead_code,
    reason = "not every release and platform makes hiding proofs"
)]
pub(crate) struct Replay(pub(crate) [u8; 32]);

impl fmt::Debug for Replay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Replay").finish_non_exhaustive()
    }
}

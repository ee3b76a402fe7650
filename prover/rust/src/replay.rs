//! Lets a conformance test reproduce the masks of a hiding proof.

use std::fmt;
use std::sync::{Mutex, PoisonError};

use crate::format::definition::Encoded;

/// A chosen seed, and the other inputs from which the engine derived the latest masks.
pub(crate) struct Replay {
    seed: [u8; 32],
    latest: Mutex<Option<(Vec<u8>, Vec<u8>)>>,
}

#[allow(
    dead_code,
    reason = "not every release and platform makes hiding proofs"
)]
impl Replay {
    pub(crate) fn new(seed: [u8; 32]) -> Self {
        Self {
            seed,
            latest: Mutex::new(None),
        }
    }

    /// Takes note of a call's inputs, and returns the seed.
    pub(crate) fn seed_for(&self, encoded: &Encoded) -> [u8; 32] {
        let inputs = (encoded.body.clone(), encoded.statement.clone());
        *self.latest.lock().unwrap_or_else(PoisonError::into_inner) = Some(inputs);
        self.seed
    }

    /// Returns the body of the definition and the statement of the latest call.
    pub(crate) fn latest(&self) -> Option<(Vec<u8>, Vec<u8>)> {
        let latest = self.latest.lock();
        latest.unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl fmt::Debug for Replay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Replay").finish_non_exhaustive()
    }
}

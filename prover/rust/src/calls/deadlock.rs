//! Keeps a hiding batch that falls back out of a deadlock of upstream's prover.
//!
//! Plonky3 0.6 to 0.8 hold a spin lock across parallel work. Its holder can steal the job of another
//! table or call, and then waits for itself. In a pool of one thread, no job is stolen.

use crate::Error;
use crate::base::warning;

const CAUSE: &str = "before release 0.9, Plonky3's prover can deadlock on a hiding batch";

/// Says whether a call that can deadlock may run in a pool of its own.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Risk {
    Avoidable,
    /// The call would have to leave its thread, which its types may not allow.
    Unavoidable,
}

impl Risk {
    /// Decides for a call that falls back after this error, and warns of the consequence.
    pub(crate) fn needs_one_thread(self, error: &Error) -> bool {
        // A program that can never use the engine must not become slower than it is without the crate.
        let supported = cfg!(any(target_os = "linux", target_os = "macos"))
            && !matches!(error, Error::Unsupported { .. } | Error::Invalid { .. });
        let one_thread = supported && self == Self::Avoidable;
        warning::once(&if one_thread {
            format!("{CAUSE}, so it gets only one thread. Remove the cause of the fallback.")
        } else {
            format!("{CAUSE}. Remove the cause of the fallback, or give rayon only one thread.")
        });
        one_thread
    }
}

//! The seed of a hiding proof.

use crate::Error;

/// Draws the secret from which the engine derives the masks of one hiding proof.
pub(super) fn fresh_seed() -> Result<[u8; 32], Error> {
    let mut seed = [0; 32];
    getrandom::fill(&mut seed).map_err(|error| Error::Unsupported {
        reason: format!("the operating system gives no random bytes for the masks: {error}"),
        remedy: "Allow this process to use the system's random number generator.".into(),
    })?;
    Ok(seed)
}

//! The layer that commits to preprocessed columns, as far as that needs no release of Plonky3.

pub(crate) mod policy;
mod reservation;

/// The seed of a key's default salts, for `ChaCha12Rng::from_seed`.
///
/// Preprocessed columns are public, so their salts are public too. A verifier that gives this generator to
/// its hiding Merkle trees gets the same key from upstream's set-up.
pub const DEFAULT_SALT_SEED: [u8; 32] = *b"rpp-p3 salts of a public key, v1";

//! A checksum for use within one process.

use std::hash::{DefaultHasher, Hash, Hasher};

/// Returns a number that tells values apart within this process, unless an adversary chose them.
pub(crate) fn checksum(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

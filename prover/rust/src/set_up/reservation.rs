//! Counts the memory of the commitments that this process computes for keys.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use crate::format::definition::Outline;

/// The spare memory must hold all commitments so many times, because the rest of the machine keeps allocating.
const PLENTY_FACTOR: u64 = 4;

/// Returns a bound on what the commitment to a key's columns holds, including the values and their salts.
pub(super) fn commitment_bytes(outline: &Outline<'_>) -> u64 {
    /// The roots of unity, and the upper levels of a coset's tree.
    const FURTHER_COLUMNS: f64 = 2.0;
    let parameters = &outline.parameters;
    // The salts of one coset are copied.
    let salts = f64::from(parameters.salt()) * (f64::from(parameters.log_blowup).exp2() + 1.0);
    let cells = outline.preprocessed_shapes().map(|(_, shape)| {
        let rows = f64::from(shape.log_height + parameters.log_masking()).exp2();
        rows * (2.0 * shape.preprocessed_width as f64 + salts + FURTHER_COLUMNS)
    });
    (cells.sum::<f64>() * (size_of::<u32>() * parameters.prime.words()) as f64) as u64
}

/// A share of a total, which counts until it is dropped.
pub(crate) struct Reservation<'a> {
    total: &'a AtomicU64,
    bytes: u64,
}

impl<'a> Reservation<'a> {
    /// Adds bytes to the total, unless the spare memory would then no longer be plentiful.
    pub(super) fn new(total: &'a AtomicU64, bytes: u64, spare_bytes: u64) -> Option<Self> {
        let fits = |sum: &u64| *sum <= spare_bytes / PLENTY_FACTOR;
        let add = |others: u64| others.checked_add(bytes).filter(fits);
        total.try_update(Relaxed, Relaxed, add).ok()?;
        Some(Self { total, bytes })
    }
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        self.total.fetch_sub(self.bytes, Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn concurrent_commitments_share_a_quarter_of_the_spare_memory() {
        let total = AtomicU64::new(0);
        let reserve = |bytes| Reservation::new(&total, bytes, 400);
        let first = reserve(60);
        assert!(first.is_some() && reserve(41).is_none() && reserve(u64::MAX).is_none());
        assert!(reserve(40).is_some());
        drop(first);
        assert!(reserve(100).is_some() && reserve(101).is_none());
    }
}

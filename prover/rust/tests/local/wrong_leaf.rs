//! A generator of salts that gives a key with one wrong leaf.

use std::convert::Infallible;

use rand::{Rng, TryRng};

/// Changes one salt, as an engine does if it miscalculates one leaf outside the sample.
pub struct OneWrongLeaf<R>(pub R, pub usize);

impl<R: Rng> TryRng for OneWrongLeaf<R> {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        self.1 += 1;
        Ok(self.0.next_u32() ^ if self.1 == 1000 { 4 } else { 0 })
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        self.0.try_next_u64()
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        self.0.try_fill_bytes(bytes)
    }
}

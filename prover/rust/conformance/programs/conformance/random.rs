//! A small generator (SplitMix64), so that a seed keeps its meaning when dependencies change.

use std::ops::RangeInclusive;

pub struct Random(u64);

impl Random {
    /// Returns the generator of one numbered stream of a seed.
    pub fn new(seed: u64, stream: usize) -> Self {
        let mut mixed = Self(Self(seed).next() ^ stream as u64);
        Self(mixed.next())
    }

    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    pub fn below(&mut self, bound: usize) -> usize {
        (self.next() % bound as u64) as usize
    }

    pub fn within(&mut self, range: RangeInclusive<usize>) -> usize {
        range.start() + self.below(range.end() - range.start() + 1)
    }

    pub fn percent(&mut self, chance: usize) -> bool {
        self.below(100) < chance
    }

    /// Draws from `range` with the given chance in percent, and returns 0 otherwise.
    pub fn sometimes(&mut self, chance: usize, range: RangeInclusive<usize>) -> usize {
        if self.percent(chance) {
            self.within(range)
        } else {
            0
        }
    }

    pub fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    /// Draws a field element. One in eight lies at an edge of the field's range, or of half an element.
    pub fn element(&mut self, modulus: u64) -> u64 {
        if self.below(8) != 0 {
            return self.next() % modulus;
        }
        let ends = [0, 1, 2, modulus - 1, modulus - 2, modulus / 2];
        let halves = [(1 << 32) - 2, (1 << 32) - 1, 1 << 32, 1 << 63];
        let edges = ends.into_iter().chain(halves);
        self.pick(&Vec::from_iter(edges.filter(|&edge| edge < modulus)))
    }

    pub fn elements(&mut self, modulus: u64, count: usize) -> Vec<u64> {
        (0..count).map(|_| self.element(modulus)).collect()
    }
}

//! The base fields, and their elements as the files hold them.
//!
//! An element of a 31-bit field is one Montgomery word. An element of Goldilocks is the low and the
//! high word of its canonical value.

use std::borrow::Cow;

/// A supported base field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub(crate) enum Prime {
    KoalaBear = 2_130_706_433,
    BabyBear = 2_013_265_921,
    Goldilocks = 0xffff_ffff_0000_0001,
}

impl Prime {
    /// Returns the number of words in an element.
    pub(crate) const fn words(self) -> usize {
        match self {
            Self::KoalaBear | Self::BabyBear => 1,
            Self::Goldilocks => 2,
        }
    }

    /// Returns the degrees of the supported extensions.
    pub(crate) const fn degrees(self) -> [u32; 3] {
        match self {
            Self::KoalaBear | Self::BabyBear => [4, 5, 8],
            Self::Goldilocks => [2, 3, 5],
        }
    }

    /// Returns the logarithm of the size of the largest domain.
    pub(crate) const fn two_adicity(self) -> u32 {
        (self as u64 - 1).trailing_zeros()
    }

    /// Converts integers to the words of the elements that they stand for.
    pub(crate) fn encode(self, values: &[u64]) -> Vec<u32> {
        let modulus = self as u64;
        let values = values.iter().map(|value| value % modulus);
        match self {
            Self::Goldilocks => values.flat_map(|x| [x as u32, (x >> 32) as u32]).collect(),
            _ => values.map(|x| ((x << 32) % modulus) as u32).collect(),
        }
    }

    /// Returns the integer that the words of an element stand for. `high` is 0 in a 31-bit field.
    pub(crate) fn decode(self, low: u32, high: u32) -> u64 {
        let modulus = self as u64;
        let value = u64::from(high) << 32 | u64::from(low);
        // A Montgomery word is the value times 2^32.
        let halve = |x: u64| (x + (x & 1) * modulus) / 2;
        match self {
            Self::Goldilocks => value % modulus,
            _ => (0..32).fold(value % modulus, |x, _| halve(x)),
        }
    }

    /// Returns the bytes of whole elements with every element below the modulus.
    ///
    /// Upstream's arithmetic for Goldilocks leaves any 64-bit value in memory. Few traces have
    /// such a cell, so the bytes are copied only if one is found.
    pub(crate) fn reduced(self, bytes: &[u8]) -> Cow<'_, [u8]> {
        const MODULUS: u64 = Prime::Goldilocks as u64;
        let (cells, _) = bytes.as_chunks();
        let cells = cells.iter().map(|&cell| u64::from_le_bytes(cell));
        // The top bit is the carry of x + (2^64 - p). Unlike a comparison, SSE2 can compute this.
        let carries = |seen: u64, x: u64| seen | (x & !x.wrapping_sub(MODULUS));
        if self != Self::Goldilocks || cells.clone().fold(0, carries) >> 63 == 0 {
            return Cow::Borrowed(bytes);
        }
        let reduce = |x: u64| x.checked_sub(MODULUS).unwrap_or(x).to_le_bytes();
        Cow::Owned(Vec::from_iter(cells.map(reduce)).into_flattened())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decoding_undoes_encoding() {
        for prime in [Prime::KoalaBear, Prime::BabyBear, Prime::Goldilocks] {
            for value in [0, 1, 1 << 30, prime as u64 - 1] {
                let words = prime.encode(&[value]);
                let high = words.get(1).copied().unwrap_or(0);
                assert_eq!(prime.decode(words[0], high), value);
            }
        }
    }

    #[test]
    fn exactly_the_cells_from_the_modulus_on_are_reduced() {
        let p = Prime::Goldilocks as u64;
        let bytes = |x: u64| [7, x, p - 1].map(u64::to_le_bytes).concat();
        for x in [
            0,
            1 << 32,
            (1 << 63) - 1,
            1 << 63,
            p - 1,
            p,
            p + 1,
            u64::MAX,
        ] {
            let given = bytes(x);
            let reduced = Prime::Goldilocks.reduced(&given);
            assert_eq!(reduced, bytes(x % p));
            assert_eq!(matches!(reduced, Cow::Owned(_)), x >= p);
            assert_eq!(Prime::BabyBear.reduced(&given), given);
        }
    }
}

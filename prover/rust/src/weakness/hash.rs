//! Recognises a weakened Poseidon2.

use std::collections::BTreeSet;

use crate::format::prime::Prime;

/// The round constants of one Poseidon2 permutation, as integers.
pub(crate) struct Rounds<'a> {
    pub width: usize,
    pub initial: &'a [u64],
    pub internal: &'a [u64],
    pub terminal: &'a [u64],
}

impl Rounds<'_> {
    /// Describes the problem if there are fewer rounds than the given default numbers, or if the constants are
    /// clearly not random.
    pub(crate) fn weakness(&self, prime: Prime, full: usize, partial: usize) -> Option<String> {
        let width = self.width;
        let own_full = (self.initial.len() + self.terminal.len()) / width;
        let own_partial = self.internal.len();
        let weakness = if own_full < full || own_partial < partial {
            &format!(
                "it has fewer rounds than Plonky3's default \
                 ({own_full} full and {own_partial} partial, instead of {full} and {partial})"
            )
        } else if self.are_degenerate(prime) {
            "its round constants are zero, small, repeated or evenly spaced"
        } else {
            return None;
        };
        Some(format!(
            "Poseidon2 of width {width} is weakened: {weakness}"
        ))
    }

    /// Counts the constants that are small, or that repeat an earlier constant or an earlier difference
    /// of neighbours. Random constants exceed the tolerance with a probability below 10^-11.
    fn are_degenerate(&self, prime: Prime) -> bool {
        const SMALL: u64 = 1 << 16;
        const TOLERANCE: usize = 4;
        let modulus = prime as u64;
        let (mut values, mut steps) = (BTreeSet::new(), BTreeSet::new());
        let (mut previous, mut suspects) = (0, 0);
        for constant in [self.initial, self.internal, self.terminal].concat() {
            let value = constant % modulus;
            let step = (value.checked_sub(previous)).unwrap_or_else(|| modulus - previous + value);
            let is_new = values.insert(value) & steps.insert(step);
            suspects += usize::from(!is_new || value.min(modulus - value) < SMALL);
            previous = value;
        }
        suspects > TOLERANCE
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::checksum::checksum;

    #[test]
    fn evenly_spaced_constants_are_degenerate() {
        let weakness = |constant: fn(u64) -> u64| {
            let constants = Vec::from_iter((0..148).map(constant));
            let rounds = Rounds {
                width: 16,
                initial: &constants[..64],
                internal: &constants[64..84],
                terminal: &constants[84..],
            };
            rounds.weakness(Prime::KoalaBear, 8, 20)
        };
        assert_eq!(weakness(|i| checksum(&i)), None);
        assert!(weakness(|i| i * 123_456_789).unwrap().contains("spaced"));
        assert!(weakness(|i| i * i).unwrap().contains("small"));
    }
}

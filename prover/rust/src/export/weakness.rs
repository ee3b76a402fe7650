//! Warns about a configuration or a circuit whose proofs are weaker than they seem, whichever prover
//! makes them.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::checksum::checksum;
use crate::base::type_names::{self, last_segment, split};
use crate::base::warning;
use crate::export::call::Call;
use crate::export::summary::LookupWidths;
use crate::format::definition::Outline;
use crate::format::prime::Prime;

/// A salt with fewer bits causes a warning.
const MIN_SALT_BITS: u32 = 124;

/// Writes the warnings about a call that need no proof.
pub(crate) fn warn(call: &dyn Call) {
    let outline = call.outline().ok();
    if let Some(masking) = call.masking() {
        let read = outline.as_ref().map(|outline| outline.parameters.salt());
        if let Some(salt) = read.or_else(|| shortest_named_salt(masking.pcs)) {
            warn_about_salt(salt, masking.field_bits);
        }
    }
    if let Ok(hashing) = call.hashing() {
        if let Some(weakness) = &hashing.weakness {
            warning::once(weakness);
        }
        if let Some(outline) = &outline {
            warn_about_cap(outline, hashing.cap_heights[0]);
        }
    }
    let lookups = call.lookups();
    for mixture in mixed_widths(&lookups) {
        let message = format!(
            "{mixture}, which is unsound: the messages (a) and (0, a) cancel, so a false statement \
             can have a valid proof. Give the messages one width. Plonky3 requires that from 0.6.3 on."
        );
        warning::once_for_circuit(checksum(&lookups), &message);
    }
}

fn warn_about_cap(outline: &Outline<'_>, cap_height: u32) {
    for table in outline.tables_below_cap(cap_height) {
        let widths = Vec::from_iter(outline.shapes.iter().map(|shape| shape.width));
        let message = format!(
            "table {table} is shorter than the Merkle cap with cap_height {cap_height}, so nothing binds \
             its rows, and a false statement can have a valid proof. Lower the cap height, or pad the table."
        );
        warning::once_for_circuit(checksum(&widths), &message);
    }
}

fn warn_about_salt(salt: u32, bits: u32) {
    let least_salt = MIN_SALT_BITS.div_ceil(bits);
    if salt == 0 {
        warning::once(
            "the Merkle trees do not hide, because HidingFriPcs is used over MerkleTreeMmcs, \
             whose leaves have no salts. Use MerkleTreeHidingMmcs for zero-knowledge proofs.",
        );
    } else if salt < least_salt {
        warning::once(&format!(
            "the Merkle trees hide weakly, because a salt has only about {} bits. \
             Use salts of at least {least_salt} elements for zero-knowledge proofs.",
            bits * salt
        ));
    }
}

/// Returns the shortest salt of upstream's trees in the name of a type. It does not look into other
/// types, which may add salts of their own.
fn shortest_named_salt(name: &str) -> Option<u32> {
    let (path, arguments) = split(name);
    match last_segment(path) {
        _ if !path.starts_with("p3_") => None,
        "MerkleTreeMmcs" => Some(0),
        "MerkleTreeHidingMmcs" => arguments.last()?.parse().ok(),
        _ => arguments.into_iter().filter_map(shortest_named_salt).min(),
    }
}

/// Describes each local lookup and each bus whose messages differ in width.
fn mixed_widths(lookups: &[LookupWidths<'_>]) -> Vec<String> {
    let mut mixtures = Vec::new();
    let mut describe = |subject: &dyn Fn() -> String, widths: &BTreeSet<usize>| {
        if let (Some(least), Some(most)) = (widths.first(), widths.last())
            && least != most
        {
            let subject = subject();
            mixtures.push(format!(
                "{subject} has messages of {least} and of {most} elements"
            ));
        }
    };
    let mut buses = BTreeMap::<&str, BTreeSet<usize>>::new();
    for lookup in lookups {
        let label = || type_names::table(lookup.table, lookup.air);
        match lookup.bus {
            Some(bus) => buses.entry(bus).or_default().extend(&lookup.widths),
            None => describe(&|| format!("a local lookup of {}", label()), &lookup.widths),
        }
    }
    for (bus, widths) in &buses {
        describe(&|| format!("the bus {bus:?}"), widths);
    }
    mixtures
}

/// The round constants of one Poseidon2 permutation, as integers.
pub(crate) struct Rounds<'a> {
    pub width: usize,
    pub initial: &'a [u64],
    pub internal: &'a [u64],
    pub terminal: &'a [u64],
}

impl Rounds<'_> {
    /// Returns a warning if there are fewer rounds than the given default numbers, or if the constants are
    /// clearly not random. These are the rules of rpp-node's commands.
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
            "Poseidon2 of width {width} is weakened: {weakness}. The security bits assume a secure \
             hash, so they may not hold. Use Plonky3's default rounds and constants."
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

    #[test]
    fn only_widths_that_share_a_fingerprint_must_agree() {
        let lookup = |table, bus, widths: &[usize]| LookupWidths {
            table,
            air: "own::Air<F>",
            bus,
            widths: widths.iter().copied().collect(),
        };
        let lookups = [
            lookup(0, None, &[1]),
            lookup(0, None, &[2]),
            lookup(0, Some("even"), &[3]),
            lookup(0, Some("odd"), &[4]),
            lookup(1, None, &[2, 1]),
            lookup(1, Some("even"), &[3]),
            lookup(1, Some("odd"), &[5]),
        ];
        assert_eq!(
            mixed_widths(&lookups),
            [
                "a local lookup of table 1 (Air) has messages of 1 and of 2 elements",
                "the bus \"odd\" has messages of 4 and of 5 elements"
            ]
        );
    }

    #[test]
    fn salts_are_read_only_from_upstreams_types() {
        let plain = "p3_merkle_tree::MerkleTreeMmcs<F, u8, H, C, 2, 32>";
        let salted = "p3_merkle_tree::MerkleTreeHidingMmcs<F, u8, H, C, own::Rng, 2, 32, 3>";
        let salt = |fri: &str| {
            let fri = format!("p3_commit::ExtensionMmcs<F, E, {fri}>");
            shortest_named_salt(&format!("p3_fri::HidingFriPcs<F, D, {salted}, {fri}, R>"))
        };
        assert_eq!(salt(salted), Some(3));
        assert_eq!(salt(plain), Some(0));
        assert_eq!(salt(&format!("own::Salted<{plain}>")), Some(3));
    }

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

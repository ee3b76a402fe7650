//! Reads the round constants of Poseidon2, and recognises upstream's default constants.

use std::fmt::Debug;
use std::sync::LazyLock;

use p3::baby_bear::{default_babybear_poseidon2_16, default_babybear_poseidon2_24};
use p3::goldilocks::{default_goldilocks_poseidon2_8, default_goldilocks_poseidon2_12};
use p3::koala_bear::{default_koalabear_poseidon2_16, default_koalabear_poseidon2_24};

use super::known::{FIELDS, Known};
use super::p3;
use super::printable::Printable;
use crate::Error;
use crate::base::debug_text::Fields;
use crate::format::prime::Prime;
use crate::format::scheme::Permutation;
use crate::weakness::hash::Rounds;

/// Returns the `N` permutations of a text.
pub(crate) fn read<const N: usize>(
    fields: &Fields,
    prime: Prime,
) -> Result<Vec<Permutation>, Error> {
    let initial = fields.lists::<N>("initial")?;
    let internal = fields.lists::<N>("internal_constants")?;
    let terminal = fields.lists::<N>("terminal")?;
    let permutation = |i: usize| Permutation {
        initial: prime.encode(initial[i]),
        internal: prime.encode(internal[i]),
        terminal: prime.encode(terminal[i]),
    };
    Ok((0..N).map(permutation).collect())
}

/// Returns the width and upstream's default constants of each of the five permutations.
fn standard(known: &Known<'_>) -> Option<[(usize, &'static Permutation); 5]> {
    let ([leaves, nodes], transcript) = (known.suite.widths()?, known.challenger.width()?);
    let [narrow, wide] = defaults(known.prime) else {
        return None;
    };
    let default = |width| match width {
        12 | 24 => (width, wide),
        _ => (width, narrow),
    };
    Some([leaves, nodes, leaves, nodes, transcript].map(default))
}

/// Reports whether all five permutations have upstream's default constants.
pub(crate) fn are_default(known: &Known<'_>, five: &[Permutation]) -> bool {
    standard(known).is_some_and(|standard| five.iter().eq(standard.map(|(_, default)| default)))
}

/// Returns the warning about the first weakened permutation in the texts of a PCS and a challenger.
pub(crate) fn weakness(known: &Known<'_>, pcs: &Fields, challenger: &Fields) -> Option<String> {
    let five = |name| {
        let ([a, b, c, d], [e]) = (pcs.lists(name).ok()?, challenger.lists(name).ok()?);
        Some([a, b, c, d, e])
    };
    let (initial, terminal) = (five("initial")?, five("terminal")?);
    let (internal, words) = (five("internal_constants")?, known.prime.words());
    let mut permutations = standard(known)?.into_iter().enumerate();
    permutations.find_map(|(i, (width, default))| {
        let rounds = Rounds {
            width,
            initial: initial[i],
            internal: internal[i],
            terminal: terminal[i],
        };
        let full = 2 * default.initial.len() / (words * width);
        rounds.weakness(known.prime, full, default.internal.len() / words)
    })
}

/// Returns the default permutations of the smaller and of the larger width, if they can be read.
fn defaults(prime: Prime) -> &'static [Permutation] {
    fn pair(prime: Prime, narrow: &dyn Debug, wide: &dyn Debug) -> Vec<Permutation> {
        read::<2>(&Fields::read(&(narrow, wide), FIELDS), prime).unwrap_or_default()
    }
    static KOALA_BEAR: LazyLock<Vec<Permutation>> = LazyLock::new(|| {
        let narrow = default_koalabear_poseidon2_16();
        pair(Prime::KoalaBear, &narrow, &default_koalabear_poseidon2_24())
    });
    static BABY_BEAR: LazyLock<Vec<Permutation>> = LazyLock::new(|| {
        let narrow = default_babybear_poseidon2_16();
        pair(Prime::BabyBear, &narrow, &default_babybear_poseidon2_24())
    });
    static GOLDILOCKS: LazyLock<Vec<Permutation>> = LazyLock::new(|| {
        let narrow = default_goldilocks_poseidon2_8();
        let wide = default_goldilocks_poseidon2_12();
        pair(
            Prime::Goldilocks,
            Printable::of(&narrow),
            Printable::of(&wide),
        )
    });
    match prime {
        Prime::KoalaBear => &KOALA_BEAR,
        Prime::BabyBear => &BABY_BEAR,
        Prime::Goldilocks => &GOLDILOCKS,
    }
}

#[cfg(test)]
mod tests {
    use p3::challenger::{CanObserve, DuplexChallenger};
    use p3::commit::ExtensionMmcs;
    use p3::dft::Radix2DitParallel;
    use p3::field::Field;
    use p3::field::extension::CubicTrinomialExtensionField;
    use p3::fri::{FriParameters, TwoAdicFriPcs};
    use p3::goldilocks::{Goldilocks as F, Poseidon2Goldilocks};
    use p3::merkle_tree::MerkleTreeMmcs;
    use p3::poseidon2::ExternalLayerConstants;
    use p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
    use p3::uni_stark::StarkConfig;

    use super::super::{bowers, config};
    use super::*;
    use crate::export::reading::Reading;
    use crate::format::scheme::Hashing;

    /// Reads a configuration over Goldilocks whose only unusual permutation can be that of the nodes.
    fn read_with(nodes: Poseidon2Goldilocks<8>) -> Result<Hashing, Error> {
        type Packed = <F as Field>::Packing;
        type Challenge = CubicTrinomialExtensionField<F>;
        let leaves = PaddingFreeSponge::<_, 12, 8, 4>::new(default_goldilocks_poseidon2_12());
        let nodes = TruncatedPermutation::<_, 2, 4, 8>::new(nodes);
        let trees = MerkleTreeMmcs::<Packed, Packed, _, _, 2, 4>::new(leaves, nodes, 3);
        let fri_trees = ExtensionMmcs::<F, Challenge, _>::new(trees.clone());
        let fri = FriParameters::new_testing(fri_trees, 0);
        let pcs = TwoAdicFriPcs::<F, _, _, _>::new(Radix2DitParallel::<F>::default(), trees, fri);
        let mut challenger = DuplexChallenger::<F, _, 8, 4>::new(default_goldilocks_poseidon2_8());
        challenger.observe(F::new(u64::MAX));
        let config = StarkConfig::<_, Challenge, _>::new(pcs, challenger);
        config::hashing(&config, &Reading::default())
    }

    #[test]
    fn the_constants_of_goldilocks_are_read_and_reduced() {
        let default = read_with(default_goldilocks_poseidon2_8());
        if !bowers::READABLE {
            let reason = default.err().unwrap().to_string();
            assert!(reason.contains("reorders struct fields"), "{reason}");
            return;
        }
        let default = default.unwrap();
        assert!(default.permutations.is_empty(), "the constants differ");
        assert_eq!(default.cap_heights, [3, 3]);
        assert_eq!(default.start.input, [0xfe, 0xff, 0xff, 0xff, 0, 0, 0, 0]);

        let rounds = |value| vec![[F::new(value); 8]; 3];
        let external = ExternalLayerConstants::new(rounds(5 << 32), rounds(u64::MAX));
        let internal = vec![F::new(7), F::new(9)];
        #[cfg(all(target_arch = "aarch64", target_feature = "neon"))]
        let (external, internal) = (&external, &internal);
        let five = read_with(Poseidon2Goldilocks::new(external, internal))
            .unwrap()
            .permutations;
        assert_eq!(five[3].initial, [0, 5].repeat(24));
        assert_eq!(five[3].terminal, [u32::MAX - 1, 0].repeat(24));
        assert_eq!(five[3].internal, [7, 0, 9, 0]);
        assert_eq!(five[2].initial.len(), 2 * 4 * 12);
    }
}

//! The hiding configurations.

use super::p3::merkle_tree::{MerkleTreeHidingMmcs, MerkleTreeMmcs};

/// Names the tree that adds `SALT` elements from the generator `R` to each row of a plain tree.
pub trait Salted<R, const SALT: usize> {
    type Tree;
}

impl<P, W, H, C, R, const DIGEST: usize, const SALT: usize> Salted<R, SALT>
    for MerkleTreeMmcs<P, W, H, C, 2, DIGEST>
{
    type Tree = MerkleTreeHidingMmcs<P, W, H, C, R, 2, DIGEST, SALT>;
}

/// Expands to a function that builds a tree from its hash functions and its cap height.
macro_rules! tree {
    (0, $generator:ident) => {{
        let _ = $generator;
        type Tree = <Hash as hashes::Hashes<F>>::Tree;
        |(leaves, nodes), cap_height| Tree::new(leaves, nodes, cap_height)
    }};
    ($salt:literal, $generator:ident) => {{
        type Tree<R> = <<Hash as hashes::Hashes<F>>::Tree as hiding::Salted<R, $salt>>::Tree;
        |(leaves, nodes), cap_height| Tree::<_>::new(leaves, nodes, cap_height, $generator)
    }};
}

/// Expands to a hiding PCS. It takes the generators of the PCS, the input trees and FRI's trees.
macro_rules! pcs {
    ($scheme:expr, $salt:tt, $generators:expr) => {{
        let [masks, salts, fold_salts] = $generators;
        let (traces, fri) = subject::trees!(
            $scheme,
            hiding::tree!($salt, salts),
            hiding::tree!($salt, fold_salts)
        );
        let (dft, codewords) = (p3::dft::Radix2Dit::<F>::default(), $scheme.random_codewords);
        p3::fri::HidingFriPcs::<F, _, _, _, _>::new(dft, traces, fri, codewords, masks)
    }};
}

/// Applies a macro to each hiding combination of kind, field, hash suite and salt elements
/// of releases 0.8 and 0.9.
///
/// The first six have both kinds, the first four suites, every usual salt, and every extension but KoalaBear's
/// of degree 5.
#[allow(unused_macros)]
macro_rules! entries {
    ($release:ident, $entry:ident) => {
        &[
            $entry!($release, Uni, KoalaBear4, Poseidon2W16, 4),
            $entry!($release, Batch, KoalaBear4, Keccak, 5, like),
            $entry!($release, Batch, BabyBear4, Poseidon2, 0),
            $entry!($release, Uni, BabyBear5, KeccakBytes, 7),
            $entry!($release, Batch, KoalaBear8, Poseidon2, 8),
            $entry!($release, Uni, BabyBear8, Poseidon2W16, 6),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, KoalaBear4, Poseidon2W16, 2),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, KoalaBear4, Keccak, 0),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, BabyBear4, Keccak, 3),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, BabyBear4, KeccakBytes, 6),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, KoalaBear5, Poseidon2, 9, like),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, KoalaBear5, KeccakBytes, 31),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, BabyBear5, Poseidon2W16, 32),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, KoalaBear8, KeccakBytes, 0, like),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, BabyBear8, Keccak, 16),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, KoalaBear8, Blake3, 4),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, BabyBear4, Blake3, 8, like),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, KoalaBear5, Sha256, 5),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, BabyBear8, Sha256, 16),
            $entry!($release, Batch, Goldilocks2, Poseidon2W8, 4, like),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, Goldilocks3, Poseidon2W12, 8),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, Goldilocks5, Keccak, 5),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Uni, Goldilocks2, Blake3, 1, like),
            #[cfg(feature = "exhaustive")]
            $entry!($release, Batch, Goldilocks3, KeccakBytes, 0),
        ]
    };
}

#[allow(unused_imports)]
pub(super) use {entries, pcs, tree};

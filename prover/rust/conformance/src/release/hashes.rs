//! The hash suites. The trees use scalar packings, which compile fastest.

#![allow(dead_code, reason = "not every release has an entry for every suite")]

use super::fields::{Permutes, Serializes};
use super::p3::challenger::DuplexChallenger;
use super::p3::keccak::{Keccak256Hash, KeccakF};
use super::p3::merkle_tree::MerkleTreeMmcs;
use super::p3::symmetric::{
    CompressionFunctionFromHasher, PaddingFreeSponge, SerializingHasher, TruncatedPermutation,
};
use crate::case::{Constants, Scheme};

/// Names the types behind a variant of `case::Suite`.
pub trait Hashes<F> {
    type Leaves;
    type Nodes;
    type Tree;
    type Challenger;

    /// Returns the hash functions of a tree. They use the first two permutations, if any.
    fn hashers(permutations: &[Option<Constants>]) -> (Self::Leaves, Self::Nodes);

    fn challenger(scheme: &Scheme) -> Self::Challenger;
}

/// Poseidon2 with the width and the rate of the leaves, the width of the nodes, and the size of a digest.
pub struct Sponge<const WIDTH: usize, const RATE: usize, const NODES: usize, const DIGEST: usize>;
pub type Poseidon2 = Sponge<24, 16, 16, 8>;
pub type Poseidon2W16 = Sponge<16, 8, 16, 8>;
pub type Poseidon2W8 = Sponge<8, 4, 8, 4>;
pub type Poseidon2W12 = Sponge<12, 8, 12, 4>;
pub type Poseidon2W12W8 = Sponge<12, 8, 8, 4>;
pub struct Keccak;

type Permutation<F, const W: usize> = <F as Permutes<W>>::Permutation;

impl<F, const W: usize, const R: usize, const N: usize, const D: usize> Hashes<F>
    for Sponge<W, R, N, D>
where
    F: Permutes<W> + Permutes<N>,
{
    type Leaves = PaddingFreeSponge<Permutation<F, W>, W, R, D>;
    type Nodes = TruncatedPermutation<Permutation<F, N>, 2, D, N>;
    type Tree = MerkleTreeMmcs<F, F, Self::Leaves, Self::Nodes, 2, D>;
    type Challenger = DuplexChallenger<F, Permutation<F, W>, W, R>;

    fn hashers(permutations: &[Option<Constants>]) -> (Self::Leaves, Self::Nodes) {
        let leaves = PaddingFreeSponge::new(<F as Permutes<W>>::permutation(&permutations[0]));
        let nodes = TruncatedPermutation::new(<F as Permutes<N>>::permutation(&permutations[1]));
        (leaves, nodes)
    }

    fn challenger(scheme: &Scheme) -> Self::Challenger {
        DuplexChallenger::new(<F as Permutes<W>>::permutation(&scheme.permutations[4]))
    }
}

type Lanes = PaddingFreeSponge<KeccakF, 25, 17, 4>;

impl<F: Serializes> Hashes<F> for Keccak {
    type Leaves = SerializingHasher<Lanes>;
    type Nodes = CompressionFunctionFromHasher<Lanes, 2, 4>;
    type Tree = MerkleTreeMmcs<F, u64, Self::Leaves, Self::Nodes, 2, 4>;
    type Challenger = F::Challenger<Keccak256Hash>;

    fn hashers(_: &[Option<Constants>]) -> (Self::Leaves, Self::Nodes) {
        let hash = Lanes::new(KeccakF);
        let nodes = CompressionFunctionFromHasher::new(hash);
        (SerializingHasher::new(hash), nodes)
    }

    fn challenger(scheme: &Scheme) -> Self::Challenger {
        F::challenger(scheme, Keccak256Hash)
    }
}

/// Declares the suite that uses one hash of bytes for leaves, nodes and the transcript.
macro_rules! byte_suite {
    ($suite:ident, $hash:path) => {
        pub struct $suite;

        impl<F: Serializes> Hashes<F> for $suite {
            type Leaves = SerializingHasher<$hash>;
            type Nodes = CompressionFunctionFromHasher<$hash, 2, 32>;
            type Tree = MerkleTreeMmcs<F, u8, Self::Leaves, Self::Nodes, 2, 32>;
            type Challenger = F::Challenger<$hash>;

            fn hashers(_: &[Option<Constants>]) -> (Self::Leaves, Self::Nodes) {
                let nodes = CompressionFunctionFromHasher::new($hash);
                (SerializingHasher::new($hash), nodes)
            }

            fn challenger(scheme: &Scheme) -> Self::Challenger {
                F::challenger(scheme, $hash)
            }
        }
    };
}

byte_suite!(KeccakBytes, Keccak256Hash);
byte_suite!(Sha256, super::sha256::Sha256);
byte_suite!(Blake3, super::blake3::Blake3);

//! The fields and hash suites. The trees use scalar packings, which compile fastest.

use super::air::elements;
use super::p3::baby_bear::{self, BabyBear, Poseidon2BabyBear};
use super::p3::challenger::{DuplexChallenger, HashChallenger, SerializingChallenger32};
use super::p3::field::PrimeField32;
use super::p3::field::extension::{BinomialExtensionField, QuinticTrinomialExtensionField};
use super::p3::keccak::{Keccak256Hash, KeccakF};
use super::p3::koala_bear::{self, KoalaBear, Poseidon2KoalaBear};
use super::p3::merkle_tree::MerkleTreeMmcs;
use super::p3::symmetric::{
    CompressionFunctionFromHasher, CryptographicPermutation, PaddingFreeSponge, SerializingHasher,
    TruncatedPermutation,
};
use super::poseidon2::ExternalLayerConstants;
use crate::case::{Constants, Scheme};

/// Names the base field of an extension.
pub trait Fields {
    type Base;
}

impl<F, const D: usize> Fields for BinomialExtensionField<F, D> {
    type Base = F;
}

impl<F> Fields for QuinticTrinomialExtensionField<F> {
    type Base = F;
}

/// Expands to the extension field behind a variant of `case::Field`.
macro_rules! extension {
    (KoalaBear4) => { p3::field::extension::BinomialExtensionField<p3::koala_bear::KoalaBear, 4> };
    (KoalaBear5) => { p3::field::extension::QuinticTrinomialExtensionField<p3::koala_bear::KoalaBear> };
    (KoalaBear8) => { p3::field::extension::BinomialExtensionField<p3::koala_bear::KoalaBear, 8> };
    (BabyBear4) => { p3::field::extension::BinomialExtensionField<p3::baby_bear::BabyBear, 4> };
    (BabyBear5) => { p3::field::extension::BinomialExtensionField<p3::baby_bear::BabyBear, 5> };
    (BabyBear8) => { p3::field::extension::BinomialExtensionField<p3::baby_bear::BabyBear, 8> };
}

pub(super) use extension;

/// A field that has a Poseidon2 permutation of width `W`.
pub trait Permutes<const W: usize>: PrimeField32 {
    type Permutation: CryptographicPermutation<[Self; W]>;

    fn permutation(constants: &Option<Constants>) -> Self::Permutation;
}

fn rounds<F: PrimeField32, const W: usize>(values: &[u32]) -> Vec<[F; W]> {
    let round = |values: &[u32]| std::array::from_fn(|i| F::from_u32(values[i]));
    values.chunks(W).map(round).collect()
}

macro_rules! permutes {
    ($field:ty, $permutation:ident, $width:literal, $default:path) => {
        impl Permutes<$width> for $field {
            type Permutation = $permutation<$width>;

            fn permutation(constants: &Option<Constants>) -> Self::Permutation {
                let Some(c) = constants else {
                    return $default();
                };
                let external = ExternalLayerConstants::new(rounds(&c.initial), rounds(&c.terminal));
                Self::Permutation::new(external, elements(&c.internal))
            }
        }
    };
}

permutes!(
    KoalaBear,
    Poseidon2KoalaBear,
    16,
    koala_bear::default_koalabear_poseidon2_16
);
permutes!(
    KoalaBear,
    Poseidon2KoalaBear,
    24,
    koala_bear::default_koalabear_poseidon2_24
);
permutes!(
    BabyBear,
    Poseidon2BabyBear,
    16,
    baby_bear::default_babybear_poseidon2_16
);
permutes!(
    BabyBear,
    Poseidon2BabyBear,
    24,
    baby_bear::default_babybear_poseidon2_24
);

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

pub struct Sponge<const WIDTH: usize, const RATE: usize>;
pub type Poseidon2 = Sponge<24, 16>;
pub type Poseidon2W16 = Sponge<16, 8>;
pub struct Keccak;

type Permutation<F, const W: usize> = <F as Permutes<W>>::Permutation;

impl<F: Permutes<W> + Permutes<16>, const W: usize, const R: usize> Hashes<F> for Sponge<W, R> {
    type Leaves = PaddingFreeSponge<Permutation<F, W>, W, R, 8>;
    type Nodes = TruncatedPermutation<Permutation<F, 16>, 2, 8, 16>;
    type Tree = MerkleTreeMmcs<F, F, Self::Leaves, Self::Nodes, 2, 8>;
    type Challenger = DuplexChallenger<F, Permutation<F, W>, W, R>;

    fn hashers(permutations: &[Option<Constants>]) -> (Self::Leaves, Self::Nodes) {
        let leaves = PaddingFreeSponge::new(<F as Permutes<W>>::permutation(&permutations[0]));
        let nodes = TruncatedPermutation::new(<F as Permutes<16>>::permutation(&permutations[1]));
        (leaves, nodes)
    }

    fn challenger(scheme: &Scheme) -> Self::Challenger {
        DuplexChallenger::new(<F as Permutes<W>>::permutation(&scheme.permutations[4]))
    }
}

type ByteChallenger<F, H> = SerializingChallenger32<F, HashChallenger<u8, H, 32>>;
type Lanes = PaddingFreeSponge<KeccakF, 25, 17, 4>;

impl<F: PrimeField32> Hashes<F> for Keccak {
    type Leaves = SerializingHasher<Lanes>;
    type Nodes = CompressionFunctionFromHasher<Lanes, 2, 4>;
    type Tree = MerkleTreeMmcs<F, u64, Self::Leaves, Self::Nodes, 2, 4>;
    type Challenger = ByteChallenger<F, Keccak256Hash>;

    fn hashers(_: &[Option<Constants>]) -> (Self::Leaves, Self::Nodes) {
        let hash = Lanes::new(KeccakF);
        let nodes = CompressionFunctionFromHasher::new(hash);
        (SerializingHasher::new(hash), nodes)
    }

    fn challenger(scheme: &Scheme) -> Self::Challenger {
        ByteChallenger::from_hasher(scheme.start_bytes.clone(), Keccak256Hash)
    }
}

/// Declares the suite that uses one hash of bytes for leaves, nodes and the transcript.
macro_rules! byte_suite {
    ($suite:ident, $hash:path) => {
        #[allow(dead_code, reason = "not every release has an entry for every suite")]
        pub struct $suite;

        impl<F: PrimeField32> Hashes<F> for $suite {
            type Leaves = SerializingHasher<$hash>;
            type Nodes = CompressionFunctionFromHasher<$hash, 2, 32>;
            type Tree = MerkleTreeMmcs<F, u8, Self::Leaves, Self::Nodes, 2, 32>;
            type Challenger = ByteChallenger<F, $hash>;

            fn hashers(_: &[Option<Constants>]) -> (Self::Leaves, Self::Nodes) {
                let nodes = CompressionFunctionFromHasher::new($hash);
                (SerializingHasher::new($hash), nodes)
            }

            fn challenger(scheme: &Scheme) -> Self::Challenger {
                ByteChallenger::from_hasher(scheme.start_bytes.clone(), $hash)
            }
        }
    };
}

byte_suite!(KeccakBytes, Keccak256Hash);
byte_suite!(Sha256, super::sha256::Sha256);
byte_suite!(Blake3, super::blake3::Blake3);

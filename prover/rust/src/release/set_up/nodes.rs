//! Hashes the leaves and the nodes of a Merkle tree.
//!
//! A PCS does not expose its hash functions, so they are built again from the suite and the constants that were read.

use std::array;

use p3::baby_bear::{
    BabyBear, Poseidon2BabyBear, default_babybear_poseidon2_16, default_babybear_poseidon2_24,
};
use p3::field::{Field, PackedValue};
use p3::goldilocks::{
    Goldilocks, Poseidon2Goldilocks, default_goldilocks_poseidon2_8,
    default_goldilocks_poseidon2_12,
};
use p3::keccak::{Keccak256Hash, KeccakF, VECTOR_LEN};
use p3::koala_bear::{
    KoalaBear, Poseidon2KoalaBear, default_koalabear_poseidon2_16, default_koalabear_poseidon2_24,
};
use p3::poseidon2::ExternalLayerConstants;
use p3::symmetric::{
    CompressionFunctionFromHasher, CryptographicHasher, PaddingFreeSponge,
    PseudoCompressionFunction, SerializingHasher, TruncatedPermutation,
};

use super::export::fields;
use super::facts::{compress_many, hash_many};
use super::p3;
use crate::format::scheme::{Permutation, Suite};

/// Returns the parent of each pair of digests.
pub(crate) type Compress<Digest> = Box<dyn Fn(&[[Digest; 2]]) -> Vec<Digest> + Sync>;

/// The digest of a supported tree. The implementations are `inline`, so only a program with a set-up compiles them.
pub(crate) trait Digest: Copy + PartialEq + Send + Sync {
    /// Returns the function of a suite, if it has this digest. Poseidon2 has the given or the default constants.
    fn compression(suite: Suite, constants: Option<&Permutation>) -> Option<Compress<Self>>;
}

/// Applies a function to as many pairs at a time as `P` has lanes.
fn packed<P: PackedValue, const N: usize>(
    function: impl PseudoCompressionFunction<[P; N], 2> + Sync + 'static,
) -> Compress<[P::Value; N]> {
    Box::new(move |pairs| {
        let parents = pairs.chunks(P::WIDTH).flat_map(|pairs| {
            let last = pairs.len() - 1;
            let child =
                |side: usize| array::from_fn(|i| P::from_fn(|lane| pairs[lane.min(last)][side][i]));
            let parent = function.compress([child(0), child(1)]);
            (0..=last).map(move |lane| array::from_fn(|i| parent[i].as_slice()[lane]))
        });
        parents.collect()
    })
}

/// Applies a function over bytes. From Plonky3 0.8 on, such a function fills its own vectors.
fn batched(
    function: impl PseudoCompressionFunction<[u8; 32], 2> + Sync + 'static,
) -> Compress<[u8; 32]> {
    Box::new(move |pairs| {
        let mut parents = vec![[0; 32]; pairs.len()];
        compress_many(&function, pairs, &mut parents);
        parents
    })
}

/// Returns the digest of each row of some cells, whose width is given.
pub(crate) type HashRows<F, Digest> = Box<dyn Fn(&[F], usize) -> Vec<Digest> + Sync>;

/// The digest of a supported tree over the field `F`.
pub(crate) trait Leaf<F>: Digest {
    /// Returns the hash of a suite's leaves, as `Digest::compression` returns that of its nodes.
    fn hasher(suite: Suite, constants: Option<&Permutation>) -> Option<HashRows<F, Self>>;
}

/// Applies a hash to as many rows at a time as `P` has lanes.
fn packed_rows<P: PackedValue, PW: PackedValue, const N: usize>(
    hash: impl CryptographicHasher<P, [PW; N]> + Sync + 'static,
) -> HashRows<P::Value, [PW::Value; N]> {
    Box::new(move |cells, width| {
        let digests = cells.chunks(P::WIDTH * width).flat_map(|rows| {
            let last = rows.len() / width - 1;
            let column = |column: usize| P::from_fn(|lane| rows[lane.min(last) * width + column]);
            let digest = hash.hash_iter((0..width).map(column));
            (0..=last).map(move |lane| array::from_fn(|i| digest[i].as_slice()[lane]))
        });
        digests.collect()
    })
}

/// Is like `batched` for the rows of a matrix.
fn batched_rows<F: Field>(
    hash: impl CryptographicHasher<F, [u8; 32]> + Sync + 'static,
) -> HashRows<F, [u8; 32]> {
    Box::new(move |cells, width| {
        let mut digests = vec![[0; 32]; cells.len() / width];
        hash_many(&hash, cells, &mut digests);
        digests
    })
}

fn rounds<F: Field, const WIDTH: usize>(
    constants: &Permutation,
) -> (ExternalLayerConstants<F, WIDTH>, Vec<F>) {
    let full = |words| fields::elements(words).as_chunks().0.to_vec();
    let external = ExternalLayerConstants::new(full(&constants.initial), full(&constants.terminal));
    (external, fields::elements(&constants.internal))
}

macro_rules! permutation {
    ($field:ty, $width:literal, $constants:ident, $default:ident, $new:expr) => {
        $constants.map_or_else($default, |constants| {
            let (external, internal) = rounds::<$field, $width>(constants);
            $new(external, internal)
        })
    };
}

macro_rules! poseidon2 {
    ($field:ty, $digest:literal, $width:literal, $($permutation:tt)*) => {{
        let permutation = permutation!($field, $width, $($permutation)*);
        let function = TruncatedPermutation::<_, 2, $digest, $width>::new(permutation);
        Some(packed::<<$field as Field>::Packing, $digest>(function))
    }};
}

/// Implements `Leaf` for the digest of Poseidon2, with a rate and default constants for each width.
macro_rules! sponges {
    ($field:ty, $digest:literal, $new:expr, $($width:literal => ($rate:literal, $default:ident)),*) => {
        impl Leaf<$field> for [$field; $digest] {
            #[inline]
            fn hasher(suite: Suite, constants: Option<&Permutation>) -> Option<HashRows<$field, Self>> {
                type Packed = <$field as Field>::Packing;
                match suite.widths()? {
                    $([$width, _] => {
                        let permutation = permutation!($field, $width, constants, $default, $new);
                        let sponge = PaddingFreeSponge::<_, $width, $rate, $digest>::new(permutation);
                        Some(packed_rows::<Packed, Packed, $digest>(sponge))
                    })*
                    _ => None,
                }
            }
        }
    };
}

sponges!(KoalaBear, 8, Poseidon2KoalaBear::new,
    16 => (8, default_koalabear_poseidon2_16), 24 => (16, default_koalabear_poseidon2_24));
sponges!(BabyBear, 8, Poseidon2BabyBear::new,
    16 => (8, default_babybear_poseidon2_16), 24 => (16, default_babybear_poseidon2_24));
sponges!(Goldilocks, 4, over_goldilocks,
    8 => (4, default_goldilocks_poseidon2_8), 12 => (8, default_goldilocks_poseidon2_12));

impl Digest for [KoalaBear; 8] {
    #[inline]
    fn compression(_: Suite, constants: Option<&Permutation>) -> Option<Compress<Self>> {
        poseidon2!(
            KoalaBear,
            8,
            16,
            constants,
            default_koalabear_poseidon2_16,
            Poseidon2KoalaBear::new
        )
    }
}

impl Digest for [BabyBear; 8] {
    #[inline]
    fn compression(_: Suite, constants: Option<&Permutation>) -> Option<Compress<Self>> {
        poseidon2!(
            BabyBear,
            8,
            16,
            constants,
            default_babybear_poseidon2_16,
            Poseidon2BabyBear::new
        )
    }
}

fn over_goldilocks<const WIDTH: usize>(
    external: ExternalLayerConstants<Goldilocks, WIDTH>,
    internal: Vec<Goldilocks>,
) -> Poseidon2Goldilocks<WIDTH> {
    #[cfg(all(target_arch = "aarch64", target_feature = "neon"))]
    let (external, internal) = (&external, &internal);
    Poseidon2Goldilocks::new(external, internal)
}

impl Digest for [Goldilocks; 4] {
    #[inline]
    fn compression(suite: Suite, constants: Option<&Permutation>) -> Option<Compress<Self>> {
        match suite.widths()? {
            [_, 8] => poseidon2!(
                Goldilocks,
                4,
                8,
                constants,
                default_goldilocks_poseidon2_8,
                over_goldilocks
            ),
            _ => poseidon2!(
                Goldilocks,
                4,
                12,
                constants,
                default_goldilocks_poseidon2_12,
                over_goldilocks
            ),
        }
    }
}

impl Digest for [u64; 4] {
    #[inline]
    fn compression(_: Suite, _: Option<&Permutation>) -> Option<Compress<Self>> {
        let sponge = PaddingFreeSponge::<_, 25, 17, 4>::new(KeccakF);
        Some(packed::<[u64; VECTOR_LEN], 4>(
            CompressionFunctionFromHasher::new(sponge),
        ))
    }
}

impl Digest for [u8; 32] {
    #[inline]
    fn compression(suite: Suite, _: Option<&Permutation>) -> Option<Compress<Self>> {
        macro_rules! try_hash {
            ($hash:expr, $suite:ident, $challenger:ident) => {
                if suite == Suite::$suite {
                    return Some(batched(CompressionFunctionFromHasher::new($hash)));
                }
            };
        }
        try_hash!(Keccak256Hash, KeccakBytes, Keccak);
        optional_hashes!(try_hash);
        None
    }
}

impl<F: Field> Leaf<F> for [u64; 4] {
    fn hasher(_: Suite, _: Option<&Permutation>) -> Option<HashRows<F, Self>> {
        let hash = SerializingHasher::new(PaddingFreeSponge::<_, 25, 17, 4>::new(KeccakF));
        Some(packed_rows::<[F; VECTOR_LEN], [u64; VECTOR_LEN], 4>(hash))
    }
}

impl<F: Field> Leaf<F> for [u8; 32] {
    fn hasher(suite: Suite, _: Option<&Permutation>) -> Option<HashRows<F, Self>> {
        macro_rules! try_hash {
            ($hash:expr, $suite:ident, $challenger:ident) => {
                if suite == Suite::$suite {
                    return Some(batched_rows(SerializingHasher::new($hash)));
                }
            };
        }
        try_hash!(Keccak256Hash, KeccakBytes, Keccak);
        optional_hashes!(try_hash);
        None
    }
}

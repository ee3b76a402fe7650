//! Hashes the nodes of a Merkle tree.
//!
//! A PCS does not expose its compression function, so it is built again from the suite and the constants that were read.

use std::array;

use p3::baby_bear::{BabyBear, Poseidon2BabyBear, default_babybear_poseidon2_16};
use p3::field::{Field, PackedValue};
use p3::goldilocks::{
    Goldilocks, Poseidon2Goldilocks, default_goldilocks_poseidon2_8,
    default_goldilocks_poseidon2_12,
};
use p3::keccak::{Keccak256Hash, KeccakF, VECTOR_LEN};
use p3::koala_bear::{KoalaBear, Poseidon2KoalaBear, default_koalabear_poseidon2_16};
use p3::poseidon2::ExternalLayerConstants;
use p3::symmetric::{
    CompressionFunctionFromHasher, PaddingFreeSponge, PseudoCompressionFunction,
    TruncatedPermutation,
};

use super::{fields, p3};
use crate::format::as_bytes;
use crate::format::scheme::{Permutation, Suite};

/// Returns the parent of each pair of digests.
pub(super) type Compress<Digest> = Box<dyn Fn(&[[Digest; 2]]) -> Vec<Digest> + Sync>;

/// The digest of a supported tree. The implementations are `inline`, so only a program with a set-up compiles them.
pub(super) trait Digest: Copy + PartialEq + Send + Sync {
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

fn rounds<F: Field, const WIDTH: usize>(
    constants: &Permutation,
) -> Option<(ExternalLayerConstants<F, WIDTH>, Vec<F>)> {
    let elements = |words: &[u32]| {
        let mut elements = F::zero_vec(size_of_val(words) / size_of::<F>());
        fields::bytes_mut(&mut elements)
            .ok()?
            .copy_from_slice(as_bytes(words));
        Some(elements)
    };
    let full = |words| Some(elements(words)?.as_chunks().0.to_vec());
    let external =
        ExternalLayerConstants::new(full(&constants.initial)?, full(&constants.terminal)?);
    Some((external, elements(&constants.internal)?))
}

macro_rules! poseidon2 {
    ($field:ty, $digest:literal, $width:literal, $constants:ident, $default:ident, $new:expr) => {{
        let permutation = match $constants {
            Some(constants) => {
                let (external, internal) = rounds::<$field, $width>(constants)?;
                $new(external, internal)
            }
            None => $default(),
        };
        let function = TruncatedPermutation::<_, 2, $digest, $width>::new(permutation);
        Some(packed::<<$field as Field>::Packing, $digest>(function))
    }};
}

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
                    return Some(packed::<u8, 32>(CompressionFunctionFromHasher::new($hash)));
                }
            };
        }
        try_hash!(Keccak256Hash, KeccakBytes, Keccak);
        optional_hashes!(try_hash);
        None
    }
}

//! Copies the salts or a level of the Merkle tree out of the prover's data, through public interfaces.

use std::any::Any;

use p3::baby_bear::BabyBear;
use p3::commit::Mmcs;
use p3::field::{Field, Packable, PrimeField64, TwoAdicField};
use p3::goldilocks::Goldilocks;
use p3::koala_bear::KoalaBear;
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::matrix::stack::HorizontalPair;
use p3::merkle_tree::{MerkleTree, MerkleTreeMmcs};
use p3::symmetric::{CryptographicHasher, MerkleCap, PseudoCompressionFunction};
use p3::uni_stark::StarkGenericConfig;
use rand::distr::{Distribution, StandardUniform};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::api::{hides, may_have_field};
use super::fields::words;
use super::tree::Tree;
use super::{data, p3};
use crate::Error;
use crate::erased::Erased;
use crate::format::prime::Prime;
use crate::format::scheme::Parameters;

/// What is copied out of a Merkle tree.
#[derive(Clone, Copy)]
pub(crate) enum Part {
    /// The salts of each matrix. Each copy has the width of a salt in elements.
    Salts,
    /// The digests of the level at this distance from the root, as one copy.
    Level(usize),
}

/// The words of a part.
pub(crate) type Copies = Vec<RowMajorMatrix<u32>>;

/// A committed matrix and its salts.
pub(crate) type Salted<F, M = RowMajorMatrix<F>> = HorizontalPair<M, RowMajorMatrix<F>>;

/// Trees that can only look up their matrices.
pub(super) type Trees<F, W, const DIGEST: usize> = MerkleTreeMmcs<F, W, NoHash, NoHash, 2, DIGEST>;

/// Returns the salts in the prover's data of a commitment with hiding trees.
pub(super) fn salts<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
) -> Result<Copies, Error> {
    read::<SC>(data, parameters, Part::Salts).ok_or_else(|| {
        Error::unsupported("this revision of Plonky3 keeps the salts in another type")
    })
}

/// Is like `salts`, but returns only the words.
pub(crate) fn salt_words<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
) -> Result<Vec<Vec<u32>>, Error> {
    let salts = salts::<SC>(data, parameters)?;
    Ok(salts.into_iter().map(|salts| salts.values).collect())
}

/// Returns the words of the level at this distance from the root, if the data has a known type and that level.
pub(crate) fn level<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
    depth: usize,
) -> Option<Vec<u32>> {
    Some(
        read::<SC>(data, parameters, Part::Level(depth))?
            .pop()?
            .values,
    )
}

/// Returns `None` if the data has an unknown type, or lacks the part.
///
/// From Plonky3 0.8 on, upstream panics if hiding data was made with another blow-up or number of
/// random codewords.
fn read<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
    part: Part,
) -> Option<Copies> {
    type Read = fn(Erased<'_>, &Parameters, Part) -> Option<Copies>;
    // Only the functions that the constants select are compiled.
    macro_rules! over {
        ($field:ident, $digest:literal) => {
            const {
                match (may_have_field::<SC>(Prime::$field), hides::<SC>()) {
                    (false, _) => None,
                    (true, false) => Some(read_plain::<$field, $digest> as Read),
                    (true, true) => Some(read_salted::<$field, $digest> as Read),
                }
            }
        };
    }
    let read = match parameters.prime {
        Prime::KoalaBear => over!(KoalaBear, 8),
        Prime::BabyBear => over!(BabyBear, 8),
        Prime::Goldilocks => over!(Goldilocks, 4),
    };
    read?(data, parameters, part)
}

/// Reads a tree without salts. A digest of Poseidon2 has `DIGEST` elements.
fn read_plain<F: Field, const DIGEST: usize>(
    data: Erased<'_>,
    _: &Parameters,
    part: Part,
) -> Option<Copies> {
    let Part::Level(depth) = part else {
        return None;
    };
    (data.downcast::<Tree<F, F, DIGEST>>())
        .and_then(|tree| copy_level(tree, depth))
        .or_else(|| copy_level(data.downcast::<Tree<F, u64, 4>>()?, depth))
        .or_else(|| copy_level(data.downcast::<Tree<F, u8, 32>>()?, depth))
}

/// Reads a tree with salts. Plain trees with the same type of digest return the salts as part of each matrix.
fn read_salted<F, const DIGEST: usize>(
    data: Erased<'_>,
    parameters: &Parameters,
    part: Part,
) -> Option<Copies>
where
    F: TwoAdicField + PrimeField64,
    StandardUniform: Distribution<F>,
    [F; DIGEST]: Serialize + DeserializeOwned,
{
    macro_rules! with_digest {
        ($word:ty, $len:tt) => {{
            let trees = Trees::<F, $word, $len>::new(NoHash, NoHash, 0);
            data::copy::<F, _>(trees, data, parameters, part)
        }};
    }
    with_digest!(F, DIGEST)
        .or_else(|| with_digest!(u64, 4))
        .or_else(|| with_digest!(u8, 32))
}

/// Trees that copy the parts of a tree with salts.
pub(crate) trait Copier<F: Field>: Mmcs<F> {
    fn copy<M: Matrix<F>>(
        &self,
        tree: &Self::ProverData<Salted<F, M>>,
        part: Part,
    ) -> Option<Copies>;
}

impl<F: Field, W: Packable, const DIGEST: usize> Copier<F> for Trees<F, W, DIGEST>
where
    [W; DIGEST]: Serialize + DeserializeOwned,
{
    fn copy<M: Matrix<F>>(
        &self,
        tree: &Self::ProverData<Salted<F, M>>,
        part: Part,
    ) -> Option<Copies> {
        let copy_salts = |leaf: &Salted<F, M>| {
            let values = words(&leaf.right.values).ok()?;
            Some(RowMajorMatrix::new(values, leaf.right.width))
        };
        match part {
            Part::Salts => self
                .get_matrices(tree)
                .into_iter()
                .map(copy_salts)
                .collect(),
            Part::Level(depth) => copy_level(tree, depth),
        }
    }
}

fn copy_level<F: Field, W: Packable, M: Matrix<F>, const DIGEST: usize>(
    tree: &MerkleTree<F, W, M, 2, DIGEST>,
    depth: usize,
) -> Option<Copies> {
    let level = (depth < tree.num_layers()).then(|| tree.cap(depth))?;
    Some(vec![RowMajorMatrix::new_col(cap_words(&level)?)])
}

/// Returns the words of a level's digests, as the engine has them.
pub(super) fn cap_words<F: Field, W: Packable, const DIGEST: usize>(
    level: &MerkleCap<F, [W; DIGEST]>,
) -> Option<Vec<u32>> {
    let any: &dyn Any = level;
    let words = if let Some(level) = any.downcast_ref::<MerkleCap<F, [u64; 4]>>() {
        let halves = |&lane: &u64| [lane as u32, (lane >> 32) as u32];
        level
            .roots()
            .as_flattened()
            .iter()
            .flat_map(halves)
            .collect()
    } else if let Some(level) = any.downcast_ref::<MerkleCap<F, [u8; 32]>>() {
        let (words, _) = level.roots().as_flattened().as_chunks();
        words.iter().copied().map(u32::from_le_bytes).collect()
    } else {
        words(level.roots().as_flattened()).ok()?
    };
    Some(words)
}

/// Meets the bounds on the hashes of Merkle trees with any type of digest.
#[derive(Clone)]
pub(super) struct NoHash;

impl<Item: Clone, Digest> CryptographicHasher<Item, Digest> for NoHash {
    fn hash_iter<I: IntoIterator<Item = Item>>(&self, _: I) -> Digest {
        not_needed()
    }
}

impl<Digest> PseudoCompressionFunction<Digest, 2> for NoHash {
    fn compress(&self, _: [Digest; 2]) -> Digest {
        not_needed()
    }
}

pub(crate) fn not_needed() -> ! {
    unreachable!("looking up a committed matrix does not hash, commit, open or verify")
}

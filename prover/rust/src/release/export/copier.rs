//! Merkle trees that hash nothing, and only look up the matrices and the levels of other trees.

use std::any::Any;

use p3::commit::Mmcs;
use p3::field::{Field, Packable};
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::matrix::stack::HorizontalPair;
use p3::merkle_tree::{MerkleTree, MerkleTreeMmcs};
use p3::symmetric::{CryptographicHasher, MerkleCap, PseudoCompressionFunction};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::fields::words;
use super::p3;

/// A tree without salts.
pub(crate) type Tree<F, W, const DIGEST: usize> = MerkleTree<F, W, RowMajorMatrix<F>, 2, DIGEST>;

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
pub(crate) type Trees<F, W, const DIGEST: usize> = MerkleTreeMmcs<F, W, NoHash, NoHash, 2, DIGEST>;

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

pub(crate) fn copy_level<F: Field, W: Packable, M: Matrix<F>, const DIGEST: usize>(
    tree: &MerkleTree<F, W, M, 2, DIGEST>,
    depth: usize,
) -> Option<Copies> {
    let level = (depth < tree.num_layers()).then(|| tree.cap(depth))?;
    Some(vec![RowMajorMatrix::new_col(cap_words(&level)?)])
}

/// Returns the words of a level's digests, as the engine has them.
pub(crate) fn cap_words<F: Field, W: Packable, const DIGEST: usize>(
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
pub(crate) struct NoHash;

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

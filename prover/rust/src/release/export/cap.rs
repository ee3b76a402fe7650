//! Finds out how upstream's Merkle trees treat a table below their cap.

use std::sync::LazyLock;

use p3::commit::Mmcs;
use p3::field::PrimeCharacteristicRing;
use p3::koala_bear::KoalaBear as F;
use p3::matrix::dense::RowMajorMatrix;
use p3::merkle_tree::MerkleTreeMmcs;
use p3::symmetric::{CryptographicHasher, PseudoCompressionFunction};

use super::p3;

/// A hash whose digests are all zero.
#[derive(Clone)]
struct Blank;

impl CryptographicHasher<F, [u8; 1]> for Blank {
    fn hash_iter<I: IntoIterator<Item = F>>(&self, _: I) -> [u8; 1] {
        [0]
    }
}

impl PseudoCompressionFunction<[u8; 1], 2> for Blank {
    fn compress(&self, _: [[u8; 1]; 2]) -> [u8; 1] {
        [0]
    }
}

/// Reports whether the trees lower their cap until it binds every matrix. A git revision has no version that would tell.
pub(crate) fn is_lowered() -> bool {
    static IS_LOWERED: LazyLock<bool> = LazyLock::new(|| {
        let trees = MerkleTreeMmcs::<F, u8, _, _, 2, 1>::new(Blank, Blank, 1);
        let matrices = [4, 1].map(|rows| RowMajorMatrix::new_col(F::zero_vec(rows)));
        trees.commit(matrices.into()).0.roots().len() == 1
    });
    *IS_LOWERED
}

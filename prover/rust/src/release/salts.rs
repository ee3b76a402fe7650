//! Copies the salts out of the prover's data of a hiding commitment, through public interfaces.
//!
//! The data's Merkle tree is private, and its `Debug` text contains the whole low-degree extension.
//! But `HidingFriPcs` passes the tree to its MMCS when it looks up a committed matrix. This module
//! builds a PCS over an MMCS that copies the salts at that moment.

use std::cell::Cell;

use p3::commit::{BatchOpening, BatchOpeningRef, Mmcs, UnivariateStarkPcs};
use p3::dft::NaiveDft;
use p3::field::coset::TwoAdicMultiplicativeCoset;
use p3::field::{Field, PrimeField32, TwoAdicField};
use p3::fri::{FriParameters, HidingFriPcs, HidingFriPcsProverData};
use p3::matrix::dense::RowMajorMatrix;
use p3::matrix::stack::HorizontalPair;
use p3::matrix::{Dimensions, Matrix};
use p3::merkle_tree::MerkleTreeMmcs;
use p3::symmetric::{CryptographicHasher, PseudoCompressionFunction};
use rand::SeedableRng;
use rand::distr::{Distribution, StandardUniform};
use rand::rngs::StdRng;

use super::known::{KeccakChallenger, words};
use super::p3;
use crate::erased::Erased;
use crate::format::scheme::Parameters;

type Salts = Vec<Vec<u32>>;

/// The type of [`read`].
pub(super) type Read = fn(Erased<'_>, &Parameters) -> Option<Salts>;

/// A committed matrix and its salts.
type Salted<F, M> = HorizontalPair<M, RowMajorMatrix<F>>;

/// Returns the salts of each matrix, or `None` if the data has an unknown type.
///
/// Upstream panics if the data was made with another blow-up or number of random codewords.
pub(super) fn read<F>(data: Erased<'_>, parameters: &Parameters) -> Option<Salts>
where
    F: TwoAdicField + PrimeField32,
    StandardUniform: Distribution<F>,
{
    macro_rules! with_digest {
        ($word:ty, $len:literal) => {{
            let trees = MerkleTreeMmcs::<F, $word, _, _, 2, $len>::new(NoHash, NoHash, 0);
            read_with::<F, _>(trees, data, parameters)
        }};
    }
    with_digest!(F, 8)
        .or_else(|| with_digest!(u64, 4))
        .or_else(|| with_digest!(u8, 32))
}

fn read_with<F, T>(trees: T, data: Erased<'_>, parameters: &Parameters) -> Option<Salts>
where
    F: TwoAdicField + PrimeField32,
    StandardUniform: Distribution<F>,
    T: Mmcs<F, ProverData<Salted<F, RowMajorMatrix<F>>>: 'static>,
{
    let data: &HidingFriPcsProverData<T::ProverData<Salted<F, RowMajorMatrix<F>>>> =
        data.downcast()?;
    let salts = &Cell::new(None);
    let collector = Collector { trees, salts };
    let mut fri = FriParameters::new_testing(collector.clone(), 0);
    fri.log_blowup = parameters.log_blowup as usize;
    let codewords = parameters.hiding?.random_codewords as usize;
    let unused = StdRng::from_seed([0; 32]);
    let pcs = HidingFriPcs::<F, _, _, _, _>::new(NaiveDft, collector, fri, codewords, unused);
    // The evaluations on this domain are the first committed row, so nothing is computed.
    let domain = TwoAdicMultiplicativeCoset::new(F::GENERATOR, 0)?;
    UnivariateStarkPcs::<F, KeccakChallenger<F>>::get_evaluations_on_domain_no_random(
        &pcs, data, 0, domain,
    );
    salts.take()
}

/// An MMCS whose prover's data is that of hiding trees. It can only look up matrices.
#[derive(Clone)]
struct Collector<'a, T> {
    /// Plain trees with the same type of digest, which return the salts as part of each matrix.
    trees: T,
    salts: &'a Cell<Option<Salts>>,
}

impl<F: Field, T: Mmcs<F>> Mmcs<F> for Collector<'_, T> {
    type ProverData<M> = T::ProverData<Salted<F, M>>;
    type Commitment = F;
    type Proof = ();
    type MultiProof = ();
    type Error = ();

    fn get_matrices<'a, M: Matrix<F>>(&self, tree: &'a Self::ProverData<M>) -> Vec<&'a M> {
        let leaves = self.trees.get_matrices(tree);
        let copy = |leaf: &&Salted<F, M>| Some(words(&leaf.right.values).ok()?.to_vec());
        self.salts.set(leaves.iter().map(copy).collect());
        leaves.into_iter().map(|leaf| &leaf.left).collect()
    }

    fn commit<M: Matrix<F>>(&self, _: Vec<M>) -> (F, Self::ProverData<M>) {
        not_needed()
    }

    fn open_batch<M: Matrix<F>>(&self, _: usize, _: &Self::ProverData<M>) -> BatchOpening<F, Self> {
        not_needed()
    }

    fn open_multi_batch<M: Matrix<F>>(
        &self,
        _: &[usize],
        _: &Self::ProverData<M>,
    ) -> (Vec<Vec<Vec<F>>>, ()) {
        not_needed()
    }

    fn verify_batch(
        &self,
        _: &F,
        _: &[Dimensions],
        _: usize,
        _: BatchOpeningRef<'_, F, Self>,
    ) -> Result<(), ()> {
        not_needed()
    }

    fn verify_multi_batch<R: AsRef<[F]> + PartialEq>(
        &self,
        _: &F,
        _: &[Dimensions],
        _: &[usize],
        _: &[Vec<R>],
        _: &(),
    ) -> Result<(), ()> {
        not_needed()
    }
}

/// Meets the bounds on the hashes of Merkle trees with any type of digest.
#[derive(Clone)]
struct NoHash;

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

fn not_needed() -> ! {
    unreachable!("looking up a committed matrix does not hash, commit, open or verify")
}

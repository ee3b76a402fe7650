//! The prover's data of a hiding commitment in Plonky3 0.8 and 0.9.
//!
//! The data's Merkle tree is private, and its `Debug` text contains the whole low-degree extension.
//! But `HidingFriPcs` passes the tree to its MMCS when it looks up a committed matrix. This module
//! builds a PCS over an MMCS that copies a part of the tree at that moment. To build such data,
//! the same MMCS answers a commitment with a finished tree.

use std::any::Any;
use std::cell::Cell;

use p3::challenger::{HashChallenger, SerializingChallenger64};
use p3::commit::{BatchOpening, BatchOpeningRef, Mmcs, UnivariateStarkPcs};
use p3::dft::NaiveDft;
use p3::field::coset::TwoAdicMultiplicativeCoset;
use p3::field::{Field, PrimeField64, TwoAdicField};
use p3::fri::{FriParameters, HidingFriPcs, HidingFriPcsProverData};
use p3::keccak::Keccak256Hash;
use p3::matrix::dense::RowMajorMatrix;
use p3::matrix::{Dimensions, Matrix};
use rand::SeedableRng;
use rand::distr::{Distribution, StandardUniform};
use rand::rngs::StdRng;

use super::body::export::copier::{Copier, Copies, Part, Salted, not_needed};
use super::p3;
use crate::base::erased::{Erased, unbox};
use crate::format::scheme::Parameters;

type AnyChallenger<F> = SerializingChallenger64<F, HashChallenger<u8, Keccak256Hash, 32>>;

/// Returns a part of the tree, or `None` unless the data has the digests of these plain trees.
pub(super) fn copy<F, T>(
    trees: T,
    data: Erased<'_>,
    parameters: &Parameters,
    part: Part,
) -> Option<Copies>
where
    F: TwoAdicField + PrimeField64,
    StandardUniform: Distribution<F>,
    T: Copier<F, ProverData<Salted<F>>: 'static>,
{
    let data: &HidingFriPcsProverData<T::ProverData<Salted<F>>> = data.downcast()?;
    let copies = &Cell::new(None);
    let collector = Collector {
        trees,
        part,
        copies,
        finished: &Cell::new(None),
    };
    let pcs = collector.into_pcs::<F>(parameters)?;
    // The evaluations on this domain are the first committed row, so nothing is computed.
    let domain = TwoAdicMultiplicativeCoset::new(F::GENERATOR, 0)?;
    UnivariateStarkPcs::<F, AnyChallenger<F>>::get_evaluations_on_domain_no_random(
        &pcs, data, 0, domain,
    );
    copies.take()
}

/// Returns the prover's data of preprocessed columns that have this tree, whose digests are those of the plain trees.
pub(super) fn wrap<F, T>(
    trees: T,
    tree: Box<dyn Any>,
    parameters: &Parameters,
) -> Option<Box<dyn Any>>
where
    F: TwoAdicField + PrimeField64,
    StandardUniform: Distribution<F>,
    T: Copier<F, ProverData<Salted<F>>: 'static>,
{
    /// The PCS refuses a shorter column for its queries.
    const LOG_ROWS: usize = 3;
    let collector = Collector {
        trees,
        part: Part::Salts,
        copies: &Cell::new(None),
        finished: &Cell::new(Some(tree)),
    };
    let pcs = collector.into_pcs::<F>(parameters)?;
    let domain = TwoAdicMultiplicativeCoset::new(F::ONE, LOG_ROWS + 1)?;
    let ignored = [(domain, RowMajorMatrix::new_col(F::zero_vec(1 << LOG_ROWS)))];
    let (_, data) =
        UnivariateStarkPcs::<F, AnyChallenger<F>>::commit_preprocessing(&pcs, ignored).ok()?;
    let data: HidingFriPcsProverData<T::ProverData<Salted<F>>> = data;
    Some(Box::new(data))
}

/// An MMCS whose prover's data is that of hiding trees. It can only look up matrices, and hand out one finished tree.
#[derive(Clone)]
struct Collector<'a, T> {
    trees: T,
    part: Part,
    copies: &'a Cell<Option<Copies>>,
    finished: &'a Cell<Option<Box<dyn Any>>>,
}

impl<T> Collector<'_, T> {
    fn into_pcs<F: Field>(
        self,
        parameters: &Parameters,
    ) -> Option<HidingFriPcs<F, NaiveDft, Self, Self, StdRng>>
    where
        T: Copier<F>,
    {
        let mut fri = FriParameters::new_testing(self.clone(), 0);
        (fri.log_blowup, fri.num_queries) = (parameters.log_blowup as usize, 1);
        let codewords = parameters.hiding?.random_codewords as usize;
        let unused = StdRng::from_seed([0; 32]);
        Some(HidingFriPcs::new(NaiveDft, self, fri, codewords, unused))
    }
}

impl<F: Field, T: Copier<F>> Mmcs<F> for Collector<'_, T> {
    type ProverData<M> = T::ProverData<Salted<F, M>>;
    type Commitment = F;
    type Proof = ();
    type MultiProof = ();
    type Error = ();

    fn get_matrices<'a, M: Matrix<F>>(&self, tree: &'a Self::ProverData<M>) -> Vec<&'a M> {
        let leaves = self.trees.get_matrices(tree);
        self.copies.set(self.trees.copy(tree, self.part));
        leaves.into_iter().map(|leaf| &leaf.left).collect()
    }

    fn commit<M: Matrix<F>>(&self, _: Vec<M>) -> (F, Self::ProverData<M>) {
        let tree = self.finished.take().and_then(unbox);
        (F::ZERO, tree.unwrap_or_else(|| not_needed()))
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

/// Takes the place of the marker that `HidingFriPcs` demands after 0.9.0-rc.2, in the releases that lack it.
#[allow(dead_code, reason = "upstream's trait has precedence where it exists")]
trait HidingMmcs<F> {}

const _: () = {
    #[allow(unused_imports, reason = "not every release has the trait")]
    use p3::commit::*;

    impl<F: Field, T: Copier<F>> HidingMmcs<F> for Collector<'_, T> {}
};

#[cfg(test)]
mod tests {
    use p3::baby_bear::BabyBear as F;
    use p3::challenger::SerializingChallenger32;
    use p3::commit::{ExtensionMmcs, Pcs};
    use p3::field::PrimeCharacteristicRing;
    use p3::field::extension::BinomialExtensionField;
    use p3::merkle_tree::{MerkleTree, MerkleTreeHidingMmcs};
    use p3::symmetric::{CompressionFunctionFromHasher, SerializingHasher};
    use p3::uni_stark::{StarkConfig, StarkGenericConfig, Val};

    use super::super::body::export::{config, copies};
    use super::*;
    use crate::base::debug_text::Fields;
    use crate::export::reading::Reading;
    use crate::format::as_bytes;
    use crate::format::prime::Prime;
    use crate::format::scheme::Kind;

    fn commit<SC: StarkGenericConfig>(config: &SC) -> Vec<Vec<u32>> {
        let (pcs, reading) = (config.pcs(), Reading::default());
        let matrices = [32, 16].map(|rows| {
            let matrix = RowMajorMatrix::new_col(Val::<SC>::zero_vec(rows));
            (pcs.natural_domain_for_degree(2 * rows), matrix)
        });
        let (cap, data) = pcs.commit_preprocessing(matrices).unwrap();
        let parameters = config::parameters(config, &reading, Kind::Uni).unwrap();
        let salts = copies::salt_words::<SC>(Erased::new(&data), &parameters).unwrap();
        let level = |depth| copies::level::<SC>(Erased::new(&data), &parameters, depth);
        let root = postcard::to_vec(&cap).unwrap();
        assert_eq!(as_bytes(&level(0).unwrap()), &root[1..]);
        assert_eq!((level(6).unwrap().len(), level(9)), (8 << 6, None));
        // The text of the data is a slow second way to the same values.
        type Data = HidingFriPcsProverData<MerkleTree<F, u8, Salted<F>, 2, 32>>;
        let text = Erased::new(&data).downcast::<Data>().unwrap();
        let fields = Fields::read(text, &["values"]);
        let [_, first, _, second] = fields.lists("values").unwrap();
        assert!(salts == [first, second].map(|list| Prime::BabyBear.encode(list)));
        salts
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn the_salts_and_the_levels_are_read() {
        type Challenge = BinomialExtensionField<F, 4>;
        let (hash, rng) = (Keccak256Hash, StdRng::seed_from_u64);
        let nodes = CompressionFunctionFromHasher::<_, 2, 32>::new(hash);
        let leaves = SerializingHasher::new(hash);
        let trees = MerkleTreeHidingMmcs::<F, u8, _, _, _, 2, 32, 5>::new(leaves, nodes, 0, rng(1));
        let fri_trees = ExtensionMmcs::<F, Challenge, _>::new(trees.clone());
        let fri = FriParameters::new_testing(fri_trees, 0);
        let pcs = HidingFriPcs::<F, _, _, _, _>::new(NaiveDft, trees, fri, 4, rng(2));
        let challenger = SerializingChallenger32::<F, _>::from_hasher(Vec::new(), hash);
        let salts = commit(&StarkConfig::<_, Challenge, _>::new(pcs, challenger));
        assert_eq!((salts[0].len(), salts[1].len()), (5 << 8, 5 << 7));
    }
}

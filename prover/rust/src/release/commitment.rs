//! Turns the engine's commitment to preprocessed columns into upstream's types, and checks it.
//!
//! The commitment becomes the verifier's key, so no verifier would notice that it belongs to other columns.
//! Every row of the extension is therefore compared with the AIR's values, and the caller's own PCS hashes
//! random subtrees again. The PCS offers no way to hash the levels above them. Under a wrong node
//! there, the verifier refuses the affected openings, and accepts no other rows.

use std::hash::{BuildHasher, RandomState};

use p3::baby_bear::BabyBear;
use p3::commit::{Mmcs, Pcs};
use p3::dft::{Radix2DFTSmallBatch, TwoAdicSubgroupDft};
use p3::field::{Field, PackedValue, PrimeCharacteristicRing, TwoAdicField};
use p3::goldilocks::Goldilocks;
use p3::koala_bear::KoalaBear;
use p3::matrix::Matrix;
use p3::matrix::bitrev::BitReversibleMatrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::maybe_rayon::prelude::*;
use p3::merkle_tree::{MerkleTree, MerkleTreeMmcs};
use p3::symmetric::MerkleCap;
use p3::uni_stark::{StarkGenericConfig, Val};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::api::{StarkPcs, committed, hides, may_have_field};
use super::like::Data;
use super::p3;
use super::salts::NoHash;
use crate::Error;
use crate::call::guarded;
use crate::erased::{Erased, Type, cast};
use crate::format::prime::Prime;
use crate::parts::{DIGEST_BYTES, Part, Value};

/// The caller's PCS hashes 2^12 leaves again, in at least 2^3 subtrees.
const LOG_SAMPLED_LEAVES: usize = 12;
const LOG_LEAST_SUBTREES: usize = 3;

type Commitment<SC> = <<SC as StarkGenericConfig>::Pcs as Pcs<
    <SC as StarkGenericConfig>::Challenge,
    <SC as StarkGenericConfig>::Challenger,
>>::Commitment;

/// What upstream's `commit_preprocessing` returns.
pub(super) type Committed<SC> = (Commitment<SC>, Data<SC>);

/// Builds and checks the commitment to these matrices from the parts that the engine has sent.
pub(super) type Restore<SC> =
    fn(&SC, Layout, &[RowMajorMatrix<Val<SC>>], Vec<Part>) -> Result<Committed<SC>, Error>;

type Tree<F, W, const DIGEST: usize> = MerkleTree<F, W, RowMajorMatrix<F>, 2, DIGEST>;

/// Trees that can only look up their matrices.
type Trees<F, W, const DIGEST: usize> = MerkleTreeMmcs<F, W, NoHash, NoHash, 2, DIGEST>;

/// The parameters that decide the shape of a commitment.
#[derive(Clone, Copy)]
pub(super) struct Layout {
    pub log_blowup: usize,
    pub cap_height: usize,
}

impl Layout {
    /// Returns the empty parts of a commitment: the extended matrices, and then the levels of the tree.
    pub(super) fn parts<F: Field>(self, values: &[RowMajorMatrix<F>]) -> Result<Vec<Part>, Error> {
        let parts = || {
            let blowup = 1usize.checked_shl(self.log_blowup.try_into().ok()?)?;
            let leaves = values
                .iter()
                .map(Matrix::height)
                .max()?
                .checked_mul(blowup)?;
            let extended = |matrix: &RowMajorMatrix<F>| {
                Part::new(matrix.values.len().checked_mul(blowup)?, size_of::<F>())
            };
            let levels = (0..=leaves.ilog2()).map(|level| Part::new(leaves >> level, DIGEST_BYTES));
            values
                .iter()
                .map(extended)
                .chain(levels)
                .collect::<Option<_>>()
        };
        parts().ok_or_else(|| Error::too_large("the extended preprocessed columns are too large"))
    }

    fn cap<F: Field, W: Clone + Default, const DIGEST: usize>(
        self,
        tree: &Tree<F, W, DIGEST>,
    ) -> MerkleCap<F, [W; DIGEST]> {
        tree.cap(self.cap_height.min(tree.num_layers() - 1))
    }

    /// Returns the extension of one column, in the order of the committed rows.
    fn extend<F: TwoAdicField + Ord>(self, column: Vec<F>) -> Vec<F> {
        let dft = Radix2DFTSmallBatch::default();
        let column = RowMajorMatrix::new_col(column);
        let extension = dft.coset_lde_batch(column, self.log_blowup, F::GENERATOR);
        extension.bit_reverse_rows().to_row_major_matrix().values
    }
}

/// Returns the function for a configuration, if its prover's data is a plain binary Merkle tree.
pub(super) fn restorer<SC: StarkGenericConfig>() -> Option<Restore<SC>> {
    // Only the functions that the constants select are compiled.
    macro_rules! over {
        ($field:ident, $word:ty, $digest:literal) => {
            const {
                if hides::<SC>() || !may_have_field::<SC>(Prime::$field) {
                    None
                } else {
                    Some(restore::<SC, $field, $word, $digest> as Restore<SC>)
                }
            }
            .filter(|_| Type::of::<Data<SC>>().is::<Tree<$field, $word, $digest>>())
        };
        ($field:ident, $elements:literal) => {
            over!($field, $field, $elements)
                .or(over!($field, u64, 4))
                .or(over!($field, u8, 32))
        };
    }
    over!(KoalaBear, 8)
        .or(over!(BabyBear, 8))
        .or(over!(Goldilocks, 4))
}

fn restore<SC, F, W, const DIGEST: usize>(
    config: &SC,
    layout: Layout,
    values: &[RowMajorMatrix<Val<SC>>],
    parts: Vec<Part>,
) -> Result<Committed<SC>, Error>
where
    SC: StarkGenericConfig,
    F: TwoAdicField + Ord,
    W: Clone + Default + PartialEq + 'static,
    Tree<F, W, DIGEST>: DeserializeOwned,
    Trees<F, W, DIGEST>: Mmcs<F, ProverData<RowMajorMatrix<F>> = Tree<F, W, DIGEST>>,
{
    let widths = Vec::from_iter(values.iter().map(|matrix| matrix.width));
    let tree = tracing::info_span!("decode")
        .in_scope(|| Tree::<F, W, DIGEST>::deserialize(fields(&widths, parts)))
        .map_err(|error| {
            Error::rejected(format!(
                "the engine's commitment cannot be decoded: {error}"
            ))
        })?;
    let is_right = tracing::info_span!("verify")
        .in_scope(|| guarded(|| check(config, layout, values, &tree)) == Ok(Some(())));
    let result = is_right.then(|| cast(layout.cap(&tree)).zip(cast(tree)));
    result.flatten().ok_or_else(|| {
        Error::rejected("the engine's commitment differs from that of your configuration")
    })
}

/// Arranges the parts as the fields of upstream's tree.
fn fields(widths: &[usize], parts: Vec<Part>) -> Value {
    let mut parts = parts.into_iter().map(Value::Part);
    let matrix = |(&width, cells)| Value::List(vec![cells, Value::Size(width), Value::Unit]);
    let matrices = Value::List(widths.iter().zip(&mut parts).map(matrix).collect());
    let arities = Value::List((1..parts.len()).map(|_| Value::Size(2)).collect());
    let levels = Value::List(parts.collect());
    Value::List(vec![matrices, levels, arities, Value::Unit])
}

/// Returns `None` if the tree is not the caller's commitment to these values.
fn check<SC, F, W, const DIGEST: usize>(
    config: &SC,
    layout: Layout,
    values: &[RowMajorMatrix<Val<SC>>],
    tree: &Tree<F, W, DIGEST>,
) -> Option<()>
where
    SC: StarkGenericConfig,
    F: TwoAdicField + Ord,
    W: Clone + Default + PartialEq + 'static,
    Trees<F, W, DIGEST>: Mmcs<F, ProverData<RowMajorMatrix<F>> = Tree<F, W, DIGEST>>,
{
    let (pcs, trees) = (config.pcs(), Trees::<F, W, DIGEST>::new(NoHash, NoHash, 0));
    let state = RandomState::new();
    let mut random = (0u64..).map(|i| state.hash_one(i));

    // The caller's PCS must extend a column in the way that the next step assumes.
    let line = RowMajorMatrix::new_col(vec![Val::<SC>::ONE, Val::<SC>::TWO]);
    let trial = [(pcs.natural_domain_for_degree(2), line)];
    let (_, trial) = committed(StarkPcs::commit_preprocessing(pcs, trial))?;
    let extended = trees.get_matrices::<RowMajorMatrix<F>>(Erased::new(&trial).downcast()?);
    (extended[0].values == layout.extend(vec![F::ONE, F::TWO])).then_some(())?;

    // The extension is linear, so a wrong cell passes with a probability of one in the field's size.
    let matrices = trees.get_matrices::<RowMajorMatrix<F>>(tree);
    for (values, extension) in values.iter().zip(&matrices) {
        let weights = Vec::from_iter((&mut random).take(values.width).map(F::from_u64));
        let column = combine(Erased::new(values).downcast()?, &weights);
        (layout.extend(column) == combine(extension, &weights)).then_some(())?;
    }

    // The subtrees form one tree, because the PCS refuses a matrix with fewer rows than the blow-up.
    let depth = tree.num_layers() - 1;
    let log_subtrees = layout.log_blowup.max(LOG_LEAST_SUBTREES);
    let log_leaves = LOG_SAMPLED_LEAVES.max(log_subtrees);
    let (level, trial_level, nodes) = if depth <= log_leaves {
        (0, 0, vec![0])
    } else {
        let level = depth - (log_leaves - log_subtrees);
        let nodes = random.map(|number| number as usize % (1 << level));
        (level, log_subtrees, nodes.take(1 << log_subtrees).collect())
    };
    let below = |matrix: &&RowMajorMatrix<F>| {
        let len = (matrix.height() >> level) * matrix.width;
        let rows = nodes.iter().map(|node| &matrix.values[node * len..][..len]);
        (len > 0).then(|| RowMajorMatrix::new(Vec::from_iter(rows).concat(), matrix.width))
    };
    let sample = cast(Vec::from_iter(matrices.iter().filter_map(below)))?;
    let (cap, trial) = committed(StarkPcs::commit_ldes(pcs, sample))?;
    let trial: &Tree<F, W, DIGEST> = Erased::new(&trial).downcast()?;
    let cap: &MerkleCap<F, [W; DIGEST]> = Erased::new(&cap).downcast()?;
    let (ours, theirs) = (tree.cap(level), trial.cap(trial_level));
    let roots = nodes.iter().map(|&node| &ours.roots()[node]);
    (roots.eq(theirs.roots()) && cap.roots() == layout.cap(trial).roots()).then_some(())
}

/// Returns the weighted sum of a matrix's columns.
fn combine<F: Field>(matrix: &RowMajorMatrix<F>, weights: &[F]) -> Vec<F> {
    let (packed_weights, last_weights) = F::Packing::pack_slice_with_suffix(weights);
    let combine = |row: &[F]| {
        let (packed, last) = F::Packing::pack_slice_with_suffix(row);
        let lanes: F::Packing = (packed.iter().zip(packed_weights))
            .map(|(&cells, &weights)| cells * weights)
            .sum();
        let rest = (last.iter().zip(last_weights)).map(|(&cell, &weight)| cell * weight);
        lanes.as_slice().iter().copied().chain(rest).sum::<F>()
    };
    matrix.par_row_slices().map(combine).collect()
}

#[cfg(test)]
mod tests {
    use p3::challenger::DuplexChallenger;
    use p3::commit::ExtensionMmcs;
    use p3::dft::Radix2DitParallel;
    use p3::field::extension::BinomialExtensionField;
    use p3::fri::{FriParameters, TwoAdicFriPcs};
    use p3::koala_bear::{KoalaBear as F, default_koalabear_poseidon2_16};
    use p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
    use p3::uni_stark::StarkConfig;

    use super::*;

    const LAYOUT: Layout = Layout {
        log_blowup: 2,
        cap_height: 1,
    };

    /// The rate changes the digests of wide rows, but not the type of the prover's data.
    fn config<const RATE: usize>() -> impl StarkGenericConfig {
        type Challenge = BinomialExtensionField<F, 4>;
        let permutation = default_koalabear_poseidon2_16;
        let leaves = PaddingFreeSponge::<_, 16, RATE, 8>::new(permutation());
        let nodes = TruncatedPermutation::<_, 2, 8, 16>::new(permutation());
        let trees = MerkleTreeMmcs::<F, F, _, _, 2, 8>::new(leaves, nodes, LAYOUT.cap_height);
        let fri =
            FriParameters::new_testing(ExtensionMmcs::<F, Challenge, _>::new(trees.clone()), 0);
        let pcs = TwoAdicFriPcs::<F, _, _, _>::new(Radix2DitParallel::default(), trees, fri);
        StarkConfig::<_, Challenge, _>::new(
            pcs,
            DuplexChallenger::<F, _, 16, 8>::new(permutation()),
        )
    }

    fn values<V: Field>(rows: usize, last: usize) -> [RowMajorMatrix<V>; 2] {
        let cells = |len: usize| (1..len).chain([last]).map(V::from_usize).collect();
        [(rows, 1), (rows / 4, 13)]
            .map(|(rows, width)| RowMajorMatrix::new(cells(rows * width), width))
    }

    fn commit<SC: StarkGenericConfig>(config: &SC, rows: usize) -> Data<SC> {
        let pcs = config.pcs();
        let matrices = values(rows, 0).map(|m| (pcs.natural_domain_for_degree(m.height()), m));
        committed(pcs.commit(matrices)).unwrap().1
    }

    #[test]
    #[cfg_attr(miri, ignore = "the transforms are too slow")]
    fn a_column_of_any_height_is_extended_as_in_a_commitment() {
        for log_rows in [0, 1, 2, 5, 13, 14, 15] {
            let column = Vec::from_iter((1..=1 << log_rows).map(|row| F::from_usize(row).cube()));
            let matrix = RowMajorMatrix::new_col(column.clone());
            let dft = Radix2DitParallel::default();
            let expected = dft.coset_lde_batch(matrix, LAYOUT.log_blowup, F::GENERATOR);
            let expected = expected.bit_reverse_rows().to_row_major_matrix();
            assert!(
                LAYOUT.extend(column) == expected.values,
                "2^{log_rows} rows"
            );
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn only_the_commitment_of_this_configuration_to_these_values_passes() {
        let (right, other) = (config::<8>(), config::<12>());
        let (mut higher_cap, mut lower_blowup) = (LAYOUT, LAYOUT);
        (higher_cap.cap_height, lower_blowup.log_blowup) = (2, 1);
        // The first tree is hashed again as a whole, and the second in samples.
        for rows in [8, 2048] {
            let data = commit(&right, rows);
            let tree: &Tree<F, F, 8> = Erased::new(&data).downcast().unwrap();
            assert!(check(&right, LAYOUT, &values(rows, 0), tree).is_some());
            assert!(check(&right, LAYOUT, &values(rows, 1), tree).is_none());
            assert!(check(&other, LAYOUT, &values(rows, 0), tree).is_none());
            assert!(check(&right, higher_cap, &values(rows, 0), tree).is_none());
            assert!(check(&right, lower_blowup, &values(rows, 0), tree).is_none());
        }
    }
}

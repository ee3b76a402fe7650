//! Turns the engine's commitment to preprocessed columns into upstream's types, and checks it.
//!
//! The commitment becomes the verifier's key, so no verifier would notice that it belongs to other columns.
//! Every row of the extension is therefore compared with the AIR's values, and every node above the leaves is
//! hashed again, including the rows of shorter tables. That detects any damage to a finished tree. The leaves
//! are nearly all of the work, so the caller's own PCS hashes only a random sample of them.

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
use p3::symmetric::MerkleCap;
use p3::uni_stark::{StarkGenericConfig, Val};
use serde::de::DeserializeOwned;

use super::export::copier::{NoHash, Tree, Trees};
use super::export::pcs_types::{Committed, Data};
use super::export::{bowers, fields};
use super::facts::{StarkPcs, committed, hides, may_have_field};
use super::nodes::{Compress, Digest};
use super::p3;
use super::tree::assemble;
use crate::Error;
use crate::base::erased::{Erased, Type, cast};
use crate::base::panics::guarded;
use crate::format::parts::DIGEST_BYTES;
use crate::format::prime::Prime;
use crate::format::scheme::{Permutation, Suite};
use crate::set_up::policy::wrong_commitment;

/// The caller's PCS hashes so many leaves again.
const SAMPLED_LEAVES: usize = if cfg!(test) { 16 } else { 4096 };

/// The rows of shorter tables are copied for the caller's PCS in blocks of this height.
const BLOCK_ROWS: usize = if cfg!(test) { 16 } else { 1 << 16 };

/// A thread takes so many nodes or cells at a time.
const TASK_NODES: usize = if cfg!(test) { 8 } else { 256 };
const TASK_CELLS: usize = 1 << 16;

/// Has the engine fill the parts of a commitment: the extended matrices, and then the levels of the tree.
type Fill<'a> = dyn Fn(&mut [&mut [u8]]) -> Result<(), Error> + 'a;

/// Receives and checks the commitment to these matrices.
pub(crate) type Restore<SC> =
    fn(&SC, Layout<'_>, &[RowMajorMatrix<Val<SC>>], &Fill<'_>) -> Result<Committed<SC>, Error>;

/// The parameters that decide the shape and the nodes of a commitment.
#[derive(Clone, Copy)]
pub(crate) struct Layout<'a> {
    pub log_blowup: usize,
    pub cap_height: usize,
    pub suite: Suite,
    /// The constants of Poseidon2 in the nodes, unless the configuration has only default constants.
    pub node_constants: Option<&'a Permutation>,
}

impl Layout<'_> {
    /// Returns the memory for the extension of a matrix, unless the field has no such domain.
    fn blank<F: TwoAdicField>(self, rows: usize, width: usize) -> Option<RowMajorMatrix<F>> {
        (self.log_blowup <= F::TWO_ADICITY.checked_sub(rows.ilog2() as usize)?).then_some(())?;
        let mut cells = F::zero_vec(width.checked_mul(rows << self.log_blowup)?);
        // One thread receives the cells, so all threads take the page faults beforehand.
        cells
            .par_chunks_mut(TASK_CELLS)
            .for_each(|cells| cells.fill(F::ZERO));
        Some(RowMajorMatrix::new(cells, width))
    }

    fn cap<F: Field, W: Clone + Default, const DIGEST: usize>(
        self,
        tree: &Tree<F, W, DIGEST>,
    ) -> MerkleCap<F, [W; DIGEST]> {
        tree.cap(self.cap_height.min(tree.num_layers() - 1))
    }

    /// Returns the extension of one column, in the order of the committed rows.
    fn extend<F: TwoAdicField + Ord>(self, column: Vec<F>) -> Vec<F> {
        extend(
            RowMajorMatrix::new_col(column),
            self.log_blowup,
            F::GENERATOR,
        )
        .values
    }
}

/// Returns the extension of a matrix to a coset, in the order of the committed rows.
pub(crate) fn extend<F: TwoAdicField + Ord>(
    matrix: RowMajorMatrix<F>,
    log_blowup: usize,
    shift: F,
) -> RowMajorMatrix<F> {
    let extension = Radix2DFTSmallBatch::default().coset_lde_batch(matrix, log_blowup, shift);
    extension.bit_reverse_rows().to_row_major_matrix()
}

/// Returns numbers that the engine cannot know.
pub(crate) fn random_numbers() -> impl Iterator<Item = u64> {
    let state = RandomState::new();
    (0u64..).map(move |i| state.hash_one(i))
}

/// Returns the leaves that are hashed again, in ascending order. If there are so many, it returns at least `least` leaves.
pub(crate) fn sample_leaves(leaves: usize, least: usize) -> Vec<usize> {
    let stride = leaves.div_ceil(SAMPLED_LEAVES.max(least));
    let sample = (0..leaves).step_by(stride).zip(random_numbers());
    Vec::from_iter(sample.map(|(first, number)| first + number as usize % stride))
}

/// Returns the function for a configuration, if its prover's data is a plain binary Merkle tree.
pub(crate) fn restorer<SC: StarkGenericConfig>() -> Option<Restore<SC>> {
    // Only the functions that the constants select are compiled.
    macro_rules! over {
        ($field:ident, $word:ty, $digest:literal) => {
            const {
                if hides::<SC>() || !bowers::READABLE || !may_have_field::<SC>(Prime::$field) {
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
    layout: Layout<'_>,
    values: &[RowMajorMatrix<Val<SC>>],
    fill: &Fill<'_>,
) -> Result<Committed<SC>, Error>
where
    SC: StarkGenericConfig,
    F: TwoAdicField + Ord,
    W: Clone + Default + 'static,
    [W; DIGEST]: Digest + DeserializeOwned,
    Trees<F, W, DIGEST>: Mmcs<F, ProverData<RowMajorMatrix<F>> = Tree<F, W, DIGEST>>,
{
    let matrices = values
        .iter()
        .map(|matrix| layout.blank::<F>(matrix.height(), matrix.width));
    let mut matrices = (matrices.collect::<Option<Vec<_>>>())
        .ok_or_else(|| Error::too_large("the extended preprocessed columns are too large"))?;
    let leaves = matrices.iter().map(Matrix::height).fold(1, usize::max);
    let level = |level| vec![0; DIGEST_BYTES * (leaves >> level)];
    let mut levels = Vec::from_iter((0..=leaves.ilog2()).map(level));
    let parts = (matrices
        .iter_mut()
        .map(|matrix| fields::bytes_mut(&mut matrix.values)))
    .chain(levels.iter_mut().map(|level| Ok(&mut level[..])));
    fill(&mut parts.collect::<Result<Vec<_>, _>>()?)?;

    let tree = tracing::info_span!("decode")
        .in_scope(|| assemble::<F, W, _, DIGEST>(matrices, levels))
        .map_err(|error| {
            Error::rejected(format!(
                "the engine's commitment cannot be decoded: {error}"
            ))
        })?;
    let is_right = tracing::info_span!("verify")
        .in_scope(|| guarded(|| check(config, layout, values, &tree)) == Ok(Some(())));
    let result = is_right.then(|| cast(layout.cap(&tree)).zip(cast(tree)));
    result.flatten().ok_or_else(wrong_commitment)
}

/// Returns `None` if the tree is not the caller's commitment to these values.
fn check<SC, F, W, const DIGEST: usize>(
    config: &SC,
    layout: Layout<'_>,
    values: &[RowMajorMatrix<Val<SC>>],
    tree: &Tree<F, W, DIGEST>,
) -> Option<()>
where
    SC: StarkGenericConfig,
    F: TwoAdicField + Ord,
    W: Clone + Default + 'static,
    [W; DIGEST]: Digest,
    Trees<F, W, DIGEST>: Mmcs<F, ProverData<RowMajorMatrix<F>> = Tree<F, W, DIGEST>>,
{
    let (pcs, trees) = (config.pcs(), Trees::<F, W, DIGEST>::new(NoHash, NoHash, 0));
    let mut random = random_numbers();

    // The caller's PCS must extend a column in the way that the next step assumes.
    let line = RowMajorMatrix::new_col(vec![Val::<SC>::ONE, Val::<SC>::TWO]);
    let trial = [(pcs.natural_domain_for_degree(2), line)];
    let (_, trial) = committed(StarkPcs::commit_preprocessing(pcs, trial))?;
    let extended = trees.get_matrices::<RowMajorMatrix<F>>(Erased::new(&trial).downcast()?);
    (extended[0].values == layout.extend(vec![F::ONE, F::TWO])).then_some(())?;

    // The extension is linear, so a wrong cell passes with a probability of one in the field's size.
    let matrices = trees.get_matrices::<RowMajorMatrix<F>>(tree);
    for (values, extension) in values.iter().zip(&matrices) {
        (extension
            .values
            .par_chunks(TASK_CELLS)
            .all(fields::are_reduced))
        .then_some(())?;
        let weights = Vec::from_iter((&mut random).take(values.width).map(F::from_u64));
        let column = combine(Erased::new(values).downcast()?, &weights);
        (layout.extend(column) == combine(extension, &weights)).then_some(())?;
    }

    // The caller's PCS hashes these rows of the matrices of one height. It refuses fewer rows than the blow-up.
    let blowup = 1 << layout.log_blowup;
    let commit_rows = |height, rows: &[usize]| {
        let matrices = matrices.iter().filter(|matrix| matrix.height() == height);
        let selection = Vec::from_iter(matrices.map(|matrix| select(matrix, rows)));
        committed(StarkPcs::commit_ldes(pcs, cast(selection)?))
    };
    let leaves_of = |tree: &Tree<F, W, DIGEST>| tree.cap(tree.num_layers() - 1);

    let mut children = leaves_of(tree);
    let height = children.roots().len();
    let sample = sample_leaves(height, blowup);
    let (cap, trial) = commit_rows(height, &sample)?;
    let trial: &Tree<F, W, DIGEST> = Erased::new(&trial).downcast()?;
    let cap: &MerkleCap<F, [W; DIGEST]> = Erased::new(&cap).downcast()?;
    let theirs = leaves_of(trial);
    let ours = sample.iter().map(|&row| &children.roots()[row]);
    (ours.eq(theirs.roots()) && cap.roots() == layout.cap(trial).roots()).then_some(())?;

    // The rebuilt function must be that of the caller's PCS.
    let compress = <[W; DIGEST]>::compression(layout.suite, layout.node_constants)?;
    if trial.num_layers() > 1 {
        (parents(&compress, trial.cap(1).roots(), &[]) == trial.cap(0).roots()).then_some(())?;
    }

    for level in (0..tree.num_layers() - 1).rev() {
        let height = 1 << level;
        let mut entering = Vec::new();
        if matrices.iter().any(|matrix| matrix.height() == height) {
            for rows in Vec::from_iter(0..height).chunks(BLOCK_ROWS.max(blowup)) {
                let (_, block) = commit_rows(height, rows)?;
                entering.extend_from_slice(leaves_of(Erased::new(&block).downcast()?).roots());
            }
        }
        let nodes = tree.cap(level);
        (parents(&compress, children.roots(), &entering) == nodes.roots()).then_some(())?;
        children = nodes;
    }
    Some(())
}

/// Returns the next level of a tree. `entering` has the digests of the rows that enter the tree there, if any.
pub(crate) fn parents<D: Digest>(compress: &Compress<D>, children: &[D], entering: &[D]) -> Vec<D> {
    let (pairs, _) = children.as_chunks();
    let mut parents = children[..pairs.len()].to_vec();
    let tasks = parents.par_chunks_mut(TASK_NODES).enumerate();
    tasks.for_each(|(task, parents)| {
        let first = task * TASK_NODES;
        let mut nodes = compress(&pairs[first..][..parents.len()]);
        if !entering.is_empty() {
            let pairs = nodes.iter().zip(&entering[first..]);
            nodes = compress(&Vec::from_iter(pairs.map(|(&node, &row)| [node, row])));
        }
        parents.copy_from_slice(&nodes);
    });
    parents
}

/// Copies some rows of a matrix.
fn select<F: Field>(matrix: &RowMajorMatrix<F>, rows: &[usize]) -> RowMajorMatrix<F> {
    let width = matrix.width;
    let mut cells = F::zero_vec(rows.len() * width);
    (cells.par_chunks_mut(width).zip(rows))
        .for_each(|(cells, row)| cells.copy_from_slice(&matrix.values[row * width..][..width]));
    RowMajorMatrix::new(cells, width)
}

/// Returns the weighted sum of a matrix's columns.
pub(crate) fn combine<F: Field>(matrix: &RowMajorMatrix<F>, weights: &[F]) -> Vec<F> {
    let (packed_weights, last_weights) = F::Packing::pack_slice_with_suffix(weights);
    let combine = |row: &[F]| {
        let (packed, last) = F::Packing::pack_slice_with_suffix(row);
        let lanes: F::Packing = (packed.iter().zip(packed_weights))
            .map(|(&cells, &weights)| cells * weights)
            .sum();
        let rest = (last.iter().zip(last_weights)).map(|(&cell, &weight)| cell * weight);
        lanes.as_slice().iter().copied().chain(rest).sum::<F>()
    };
    // Waking other threads would cost as much as a block of the light set-up.
    if matrix.values.len() <= 2 * TASK_CELLS {
        return matrix.row_slices().map(combine).collect();
    }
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
    use p3::merkle_tree::MerkleTreeMmcs;
    use p3::symmetric::{PaddingFreeSponge, TruncatedPermutation};
    use p3::uni_stark::StarkConfig;

    use super::*;
    use crate::format::as_bytes;

    const LAYOUT: Layout<'_> = Layout {
        log_blowup: 2,
        cap_height: 1,
        suite: Suite::Poseidon2Width16,
        node_constants: None,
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
        [(rows, 9), (rows / 4, 13)]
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
        for rows in [4, 32] {
            let data = commit(&right, rows);
            let tree: &Tree<F, F, 8> = Erased::new(&data).downcast().unwrap();
            assert!(check(&right, LAYOUT, &values(rows, 0), tree).is_some());
            assert!(check(&right, LAYOUT, &values(rows, 1), tree).is_none());
            assert!(check(&other, LAYOUT, &values(rows, 0), tree).is_none());
            assert!(check(&right, higher_cap, &values(rows, 0), tree).is_none());
            assert!(check(&right, lower_blowup, &values(rows, 0), tree).is_none());
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn damage_to_any_part_of_a_commitment_is_detected() {
        const ROWS: usize = 32;
        let config = config::<8>();
        let restore = restore::<_, F, F, 8>;
        let data = commit(&config, ROWS);
        let tree: &Tree<F, F, 8> = Erased::new(&data).downcast().unwrap();
        let words = |cells: &[F]| fields::words(cells).unwrap();
        let matrices = Trees::<F, F, 8>::new(NoHash, NoHash, 0).get_matrices(tree);
        let mut right = Vec::from_iter(matrices.iter().map(|matrix| words(&matrix.values)));
        let levels = (0..tree.num_layers()).rev();
        right.extend(levels.map(|level| words(tree.cap(level).roots().as_flattened())));

        let passes = |sent: &[Vec<u32>]| {
            let result = restore(&config, LAYOUT, &values(ROWS, 0), &|parts| {
                for (part, words) in parts.iter_mut().zip(sent) {
                    part.copy_from_slice(as_bytes(words));
                }
                Ok(())
            });
            result.is_ok()
        };
        assert_eq!(passes(&right), bowers::READABLE);
        for (part, words) in right.iter().enumerate() {
            let last = words.len() - 1;
            for (word, change) in [(0, 1), (last, 1), (last, Prime::KoalaBear as u32)] {
                let mut sent = right.clone();
                sent[part][word] += change;
                assert!(!passes(&sent), "part {part}, word {word}, plus {change}");
            }
        }
    }
}

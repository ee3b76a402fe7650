//! An NTT from upstream's butterflies, whose output has the bit-reversed order of committed rows.
//!
//! Upstream's DFTs reorder the rows twice for each coset, which takes about as long as their butterflies.

use p3::dft::{Butterfly, DitButterfly};
use p3::field::{Field, PackedValue, TwoAdicField};
use p3::maybe_rayon::prelude::*;

use super::p3;

/// One thread transforms so many cells layer by layer, while they stay in its cache.
const TASK_CELLS: usize = if cfg!(test) { 16 } else { 1 << 13 };

/// The roots of unity in bit-reversed order. Those of a shorter transform are the first ones.
pub(crate) struct Transform<F>(Vec<F>);

impl<F: TwoAdicField> Transform<F> {
    /// Returns the transform for at most so many rows.
    pub(crate) fn forward(rows: usize) -> Self {
        Self::with_roots(rows, F::two_adic_generator)
    }

    /// Returns the transform that turns values into coefficients, times the number of rows.
    pub(crate) fn inverse(rows: usize) -> Self {
        Self::with_roots(rows, |bits| F::two_adic_generator(bits).inverse())
    }

    fn with_roots(rows: usize, generator: impl Fn(usize) -> F) -> Self {
        let mut roots = vec![F::ONE];
        for bits in 2..=rows.ilog2() as usize {
            let (len, step) = (roots.len(), generator(bits));
            roots.extend_from_within(..);
            roots[len..].iter_mut().for_each(|root| *root *= step);
        }
        Self(roots)
    }

    /// Replaces the coefficients in each column by the values on the coset of `shift`, in bit-reversed order.
    pub(crate) fn apply(&self, cells: &mut [F], width: usize, shift: F) {
        let layers = (cells.len() / width).ilog2() as usize;
        let squares = std::iter::successors(Some(shift), |shift| Some(shift.square()));
        self.split(cells, 0, &Vec::from_iter(squares.take(layers)));
    }

    /// Applies the remaining layers to one block. Each layer takes the last of the remaining powers of the shift.
    fn split(&self, cells: &mut [F], block: usize, shifts: &[F]) {
        let Some((&shift, rest)) = shifts.split_last() else {
            return;
        };
        if cells.len() <= TASK_CELLS {
            for (layer, &shift) in shifts.iter().rev().enumerate() {
                let blocks = cells.chunks_exact_mut(cells.len() >> layer);
                for (cells, &root) in blocks.zip(&self.0[block << layer..]) {
                    let (low, high) = cells.split_at_mut(cells.len() / 2);
                    DitButterfly(shift * root).apply_to_rows(low, high);
                }
            }
            return;
        }
        let (low, high) = cells.split_at_mut(cells.len() / 2);
        let butterfly = DitButterfly(shift * self.0[block]);
        (low.par_chunks_mut(TASK_CELLS))
            .zip(high.par_chunks_mut(TASK_CELLS))
            .for_each(|(low, high)| butterfly.apply_to_rows(low, high));
        join(
            || self.split(low, 2 * block, rest),
            || self.split(high, 2 * block + 1, rest),
        );
    }
}

/// Copies cells on all threads, and multiplies them by a factor.
pub(crate) fn copy_scaled<F: Field>(target: &mut [F], source: &[F], factor: F) {
    (target.par_chunks_mut(TASK_CELLS))
        .zip(source.par_chunks(TASK_CELLS))
        .for_each(|(target, source)| {
            target.copy_from_slice(source);
            let (packed, rest) = F::Packing::pack_slice_with_suffix_mut(target);
            packed.iter_mut().for_each(|cells| *cells *= factor);
            rest.iter_mut().for_each(|cell| *cell *= factor);
        });
}

#[cfg(test)]
mod tests {
    use p3::dft::{NaiveDft, TwoAdicSubgroupDft};
    use p3::field::PrimeCharacteristicRing;
    use p3::koala_bear::KoalaBear as F;
    use p3::matrix::dense::RowMajorMatrix;
    use p3::matrix::util::reverse_matrix_index_bits;

    use super::*;

    #[test]
    #[cfg_attr(miri, ignore = "the arithmetic is too slow")]
    fn the_values_are_those_of_upstreams_dft() {
        for (rows, width) in [(1, 3), (2, 1), (2, 37), (8, 2), (64, 1), (64, 19)] {
            let cells = (0..rows * width).map(|cell| F::from_usize(cell + 2).cube());
            let mut matrix = RowMajorMatrix::new(cells.collect(), width);
            let mut expected = NaiveDft.coset_dft_batch(matrix.clone(), F::GENERATOR);
            reverse_matrix_index_bits(&mut expected);
            Transform::forward(64).apply(&mut matrix.values, width, F::GENERATOR);
            assert_eq!(matrix, expected, "{rows} x {width}");
        }
    }
}

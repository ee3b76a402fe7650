//! Computes the Merkle cap of preprocessed columns in this process, one coset at a time.
//!
//! New pages cost about as much as the hashes of their cells. All cosets therefore share one buffer, and the lower
//! levels of the tree exist only for one block of rows at a time.

use p3::field::{Packable, TwoAdicField};
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::matrix::util::reverse_matrix_index_bits;
use p3::maybe_rayon::prelude::*;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::commitment::parents;
use super::nodes::Leaf;
use super::p3;
use super::rebuilt::{Rebuilt, Rows};
use super::transform::{Transform, copy_scaled};
use crate::base::limits::Deadline;

/// A block has so many leaves, and its subtree ends at so many nodes, which still fill the lanes of a vector.
const BLOCK_LEAVES: usize = if cfg!(test) { 8 } else { 1 << 10 };
const BLOCK_NODES: usize = if cfg!(test) { 2 } else { 16 };

impl<F, W, const DIGEST: usize> Rebuilt<F, W, DIGEST>
where
    F: TwoAdicField + Ord,
    W: Packable,
    [W; DIGEST]: Leaf<F> + Serialize + DeserializeOwned,
{
    /// Returns the cap of the tree over the extensions of these matrices, unless the call must end early.
    pub(crate) fn cap_by_cosets(
        &self,
        values: Vec<RowMajorMatrix<F>>,
        salts: &[Vec<u32>],
        deadline: &Deadline,
    ) -> Option<Vec<[W; DIGEST]>> {
        let pad = |matrix: RowMajorMatrix<F>| self.padded(matrix.values, matrix.width);
        let mut polynomials = Vec::from_iter(values.into_iter().map(pad));
        let tallest = polynomials.iter().map(Matrix::height).fold(1, usize::max);
        let inverse = Transform::inverse(tallest);
        for matrix in &mut polynomials {
            inverse.apply(&mut matrix.values, matrix.width, F::ONE);
            reverse_matrix_index_bits(matrix);
        }
        drop(inverse);
        let (forward, log_blowup) = (Transform::forward(tallest), self.parameters.log_blowup);
        let blank = |matrix: &RowMajorMatrix<F>| F::zero_vec(matrix.values.len());
        let mut buffers = Vec::from_iter(polynomials.iter().map(blank));

        let mut cap = Vec::new();
        for coset in 0..1usize << log_blowup {
            let reversed = coset.reverse_bits().unbounded_shr(usize::BITS - log_blowup);
            let evaluate = |(i, mut cells): (usize, Vec<F>)| {
                let (height, width) = (polynomials[i].height(), polynomials[i].width);
                copy_scaled(
                    &mut cells,
                    &polynomials[i].values,
                    F::from_usize(height).inverse(),
                );
                let root = F::two_adic_generator((height.ilog2() + log_blowup) as usize);
                forward.apply(
                    &mut cells,
                    width,
                    F::GENERATOR * root.exp_u64(reversed as u64),
                );
                let cells = RowMajorMatrix::new(cells, width);
                self.salted(cells, salts.get(i).map(Vec::as_slice), coset * height)
            };
            let matrices = Vec::from_iter(buffers.into_iter().enumerate().map(evaluate));
            cap.extend(self.cap_of_coset(&matrices, deadline)?);
            buffers = Vec::from_iter(matrices.into_iter().map(|rows| rows.cells.values));
        }
        // Every matrix has a row in each coset, so no rows enter the levels above the cosets.
        for _ in self.cap_height..log_blowup as usize {
            cap = parents(&self.compress, &cap, &[]);
        }
        Some(cap)
    }

    /// Returns the part of the cap that lies above one coset, or the root of that coset.
    fn cap_of_coset(&self, matrices: &[Rows<F>], deadline: &Deadline) -> Option<Vec<[W; DIGEST]>> {
        let heights = matrices.iter().map(|rows| rows.cells.height());
        let leaves = heights.fold(1, usize::max);
        let depth = (self.cap_height).saturating_sub(self.parameters.log_blowup as usize);
        let cap_len = 1 << depth.min(leaves.ilog2() as usize);
        let block_leaves = BLOCK_LEAVES.min(leaves);
        let middle = cap_len.max(leaves / block_leaves * BLOCK_NODES.min(block_leaves));
        let block = |block: usize| {
            deadline.check().ok()?;
            let rows = block * block_leaves..(block + 1) * block_leaves;
            let digests = self.hash_rows(matrices, leaves, rows.clone());
            Some(self.climb(matrices, digests, rows.start, leaves, middle))
        };
        let blocks = (0..leaves / block_leaves).into_par_iter().map(block);
        let nodes = blocks.collect::<Option<Vec<_>>>()?.concat();
        Some(self.climb(matrices, nodes, 0, middle, cap_len))
    }

    /// Takes the nodes from position `first` on in a level of `len` nodes. Returns their ancestors in the level of `top` nodes.
    fn climb(
        &self,
        matrices: &[Rows<F>],
        mut nodes: Vec<[W; DIGEST]>,
        mut first: usize,
        mut len: usize,
        top: usize,
    ) -> Vec<[W; DIGEST]> {
        while len > top {
            (first, len) = (first / 2, len / 2);
            let entering = self.hash_rows(matrices, len, first..first + nodes.len() / 2);
            nodes = parents(&self.compress, &nodes, &entering);
        }
        nodes
    }
}

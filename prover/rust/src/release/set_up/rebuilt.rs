//! Commits to preprocessed columns with given salts, from upstream's hashes and DFT.
//!
//! A hiding PCS draws its own salts, so it can neither check nor repeat a light set-up. Its functions are
//! therefore built again from the parameters that were read. `light_commit` compares them with the caller's PCS.

use p3::field::{Packable, TwoAdicField};
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::maybe_rayon::prelude::*;
use p3::symmetric::MerkleCap;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::commitment::{extend, parents};
use super::export::fields::elements;
use super::nodes::{Compress, Digest, HashRows, Leaf};
use super::p3;
use crate::export::key::{KeySpec, Size};
use crate::format::scheme::Parameters;

/// A thread hashes so many rows at a time.
const TASK_ROWS: usize = 64;

/// The words of each preprocessed matrix, and of its salts if there are any.
#[derive(Clone, Copy)]
pub(crate) struct Columns<'a, 'b> {
    pub sizes: &'a [Size],
    pub values: &'a [Vec<u32>],
    pub salts: &'b [Vec<u32>],
}

/// Consecutive rows of an extension, and their salts.
pub(crate) struct Rows<F> {
    pub cells: RowMajorMatrix<F>,
    pub salts: Vec<F>,
}

/// The functions of a scheme over the field `F`, whose digests have `DIGEST` words of the type `W`.
pub(crate) struct Rebuilt<F, W, const DIGEST: usize> {
    pub parameters: Parameters,
    pub cap_height: usize,
    hash: HashRows<F, [W; DIGEST]>,
    pub compress: Compress<[W; DIGEST]>,
}

impl<F, W, const DIGEST: usize> Rebuilt<F, W, DIGEST>
where
    F: TwoAdicField + Ord,
    W: Packable,
    [W; DIGEST]: Leaf<F> + Serialize + DeserializeOwned,
{
    pub(crate) fn new(key: &KeySpec) -> Option<Self> {
        let (suite, constants) = (key.parameters.suite, &key.hashing.permutations);
        Some(Self {
            parameters: key.parameters.clone(),
            cap_height: key.hashing.cap_heights[0] as usize,
            hash: <[W; DIGEST]>::hasher(suite, constants.first())?,
            compress: <[W; DIGEST]>::compression(suite, constants.get(1))?,
        })
    }

    /// Returns the matrix that is extended. Hiding puts a row of zeros after each row.
    pub(crate) fn padded(&self, cells: Vec<F>, width: usize) -> RowMajorMatrix<F> {
        if self.parameters.hiding.is_none() {
            return RowMajorMatrix::new(cells, width);
        }
        let mut padded = F::zero_vec(2 * cells.len());
        for (pair, row) in padded.chunks_mut(2 * width).zip(cells.chunks(width)) {
            pair[..width].copy_from_slice(row);
        }
        RowMajorMatrix::new(padded, width)
    }

    /// Gives the rows of a matrix, which begin at the row `first`, their salts.
    pub(crate) fn salted(
        &self,
        cells: RowMajorMatrix<F>,
        salts: Option<&[u32]>,
        first: usize,
    ) -> Rows<F> {
        let words = self.parameters.salt() as usize * self.parameters.prime.words();
        let salts = salts.map(|salts| elements(&salts[first * words..][..cells.height() * words]));
        let salts = salts.unwrap_or_default();
        Rows { cells, salts }
    }

    /// Returns the digests of the rows of matrices that have one height.
    pub(crate) fn hash_rows(&self, matrices: &[&Rows<F>]) -> Vec<[W; DIGEST]> {
        let (salt, hash) = (self.parameters.salt() as usize, &self.hash);
        let height = matrices.first().map_or(0, |rows| rows.cells.height());
        let width = matrices.iter().map(|rows| rows.cells.width + salt).sum();
        let task = |task: usize| {
            let wanted = task * TASK_ROWS..height.min((task + 1) * TASK_ROWS);
            let mut joined = Vec::with_capacity(wanted.len() * width);
            for row in wanted {
                for Rows { cells, salts } in matrices {
                    joined.extend_from_slice(&cells.values[row * cells.width..][..cells.width]);
                    joined.extend_from_slice(&salts[row * salt..][..salt]);
                }
            }
            hash(&joined, width)
        };
        (0..height.div_ceil(TASK_ROWS))
            .into_par_iter()
            .map(task)
            .collect::<Vec<_>>()
            .concat()
    }

    /// Returns one of `2^log_blocks` blocks of each extension.
    pub(crate) fn block(
        &self,
        columns: Columns<'_, '_>,
        log_blocks: usize,
        number: usize,
    ) -> Vec<Rows<F>> {
        let log_blowup = self.parameters.log_blowup as usize;
        let reversed = (0..log_blocks).fold(0, |reversed, bit| 2 * reversed + (number >> bit) % 2);
        let matrix = |(i, size): (usize, &Size)| {
            let values = self.padded(elements(&columns.values[i]), size.width);
            let root = F::two_adic_generator(values.height().ilog2() as usize + log_blowup);
            let shift = F::GENERATOR * root.exp_u64(reversed as u64);
            let cells = extend(values, log_blowup - log_blocks, shift);
            let first = number * cells.height();
            self.salted(cells, columns.salts.get(i).map(Vec::as_slice), first)
        };
        columns.sizes.iter().enumerate().map(matrix).collect()
    }

    /// Returns the levels of the tree over these matrices, from the leaves to the root.
    pub(crate) fn levels(&self, matrices: &[Rows<F>]) -> Vec<Vec<[W; DIGEST]>> {
        let digests = |height: usize| {
            let group =
                Vec::from_iter(matrices.iter().filter(|rows| rows.cells.height() == height));
            self.hash_rows(&group)
        };
        let leaves = matrices
            .iter()
            .map(|rows| rows.cells.height())
            .fold(1, usize::max);
        let mut levels = vec![digests(leaves)];
        while let Some(children) = levels.last().filter(|level| level.len() > 1) {
            levels.push(parents(
                &self.compress,
                children,
                &digests(children.len() / 2),
            ));
        }
        levels
    }

    pub(crate) fn encode_cap(cap: Vec<[W; DIGEST]>) -> Option<Vec<u8>> {
        postcard::to_vec(&MerkleCap::<F, _>::new(cap)).ok()
    }
}

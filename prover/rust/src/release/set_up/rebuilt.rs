//! Commits to preprocessed columns with given salts, from upstream's hashes and DFT.
//!
//! A hiding PCS draws its own salts, so it can neither check nor repeat a light set-up. Its functions are
//! therefore built again from the parameters that were read. `light_commit` compares them with the caller's PCS.

use std::ops::Range;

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

    /// Returns the digests of some rows of those matrices that have the given height, if there are any.
    pub(crate) fn hash_rows(
        &self,
        matrices: &[Rows<F>],
        height: usize,
        rows: Range<usize>,
    ) -> Vec<[W; DIGEST]> {
        let (salt, hash) = (self.parameters.salt() as usize, &self.hash);
        let matrices = Vec::from_iter(matrices.iter().filter(|m| m.cells.height() == height));
        if matrices.is_empty() {
            return Vec::new();
        }
        let width = matrices.iter().map(|rows| rows.cells.width + salt).sum();
        let task = |task: usize| {
            let first = rows.start + task * TASK_ROWS;
            let wanted = first..rows.end.min(first + TASK_ROWS);
            if let ([only], 0) = (&matrices[..], salt) {
                return hash(&only.cells.values[first * width..wanted.end * width], width);
            }
            let mut joined = Vec::with_capacity(wanted.len() * width);
            for row in wanted {
                for Rows { cells, salts } in &matrices {
                    joined.extend_from_slice(&cells.values[row * cells.width..][..cells.width]);
                    joined.extend_from_slice(&salts[row * salt..][..salt]);
                }
            }
            hash(&joined, width)
        };
        (0..rows.len().div_ceil(TASK_ROWS))
            .into_par_iter()
            .map(task)
            .collect::<Vec<_>>()
            .concat()
    }

    /// Returns the whole extension of each matrix.
    pub(crate) fn extensions(&self, columns: Columns<'_, '_>) -> Vec<Rows<F>> {
        let matrix = |(i, size): (usize, &Size)| {
            let values = self.padded(elements(&columns.values[i]), size.width);
            let cells = extend(values, self.parameters.log_blowup as usize, F::GENERATOR);
            self.salted(cells, columns.salts.get(i).map(Vec::as_slice), 0)
        };
        columns.sizes.iter().enumerate().map(matrix).collect()
    }

    /// Returns the levels of the tree over these matrices, from the leaves to the root.
    pub(crate) fn levels(&self, matrices: &[Rows<F>]) -> Vec<Vec<[W; DIGEST]>> {
        let digests = |height: usize| self.hash_rows(matrices, height, 0..height);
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

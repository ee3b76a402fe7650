//! Commits to preprocessed columns with given salts, from upstream's hashes and DFT.
//!
//! A hiding PCS draws its own salts, so it can neither check nor repeat a light set-up. Its functions are
//! therefore built again from the parameters that were read. `light_commit` compares them with the caller's PCS.

use std::any::Any;

use p3::baby_bear::BabyBear;
use p3::field::{Packable, PrimeField64, TwoAdicField};
use p3::goldilocks::Goldilocks;
use p3::koala_bear::KoalaBear;
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::maybe_rayon::prelude::*;
use p3::symmetric::MerkleCap;
use p3::uni_stark::StarkGenericConfig;
use rand::distr::{Distribution, StandardUniform};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::api::may_have_field;
use super::audit::{Audit, Auditor};
use super::commitment::{extend, parents};
use super::copies::{NoHash, Salted, Trees, cap_words};
use super::fields::elements;
use super::nodes::{Compress, Digest, HashRows, Leaf};
use super::tree::assemble;
use super::{data, p3};
use crate::format::as_bytes;
use crate::format::prime::Prime;
use crate::format::scheme::{Parameters, Suite};
use crate::handle::{Key, Size};

/// A thread hashes so many rows at a time.
const TASK_ROWS: usize = 64;

/// The words of each preprocessed matrix, and of its salts if there are any.
#[derive(Clone, Copy)]
pub(super) struct Columns<'a, 'b> {
    pub sizes: &'a [Size],
    pub values: &'a [Vec<u32>],
    pub salts: &'b [Vec<u32>],
}

/// The commitments of one scheme.
pub(super) trait Commitments {
    /// Returns upstream's encoding of the commitment. This holds one coset at a time.
    fn cap(&self, columns: Columns<'_, '_>) -> Option<Vec<u8>>;

    /// Returns the prover's data of upstream's hiding PCS, whose trees have salts.
    fn salted_data(&self, columns: Columns<'_, '_>) -> Option<Box<dyn Any>>;

    /// Prepares to check the engine's commitment. The result does not need the values.
    fn audit<'a>(&'a self, columns: Columns<'_, 'a>) -> Box<dyn Audit + 'a>;
}

/// Returns the commitments of a configuration with this key.
pub(super) fn commitments<SC: StarkGenericConfig>(key: &Key) -> Option<Box<dyn Commitments>> {
    type New = fn(&Key) -> Option<Box<dyn Commitments>>;
    // Only the functions that the constants select are compiled.
    macro_rules! over {
        ($field:ident, $elements:literal) => {
            const {
                if may_have_field::<SC>(Prime::$field) {
                    Some([
                        Rebuilt::<$field, $field, $elements>::boxed as New,
                        Rebuilt::<$field, u64, 4>::boxed,
                        Rebuilt::<$field, u8, 32>::boxed,
                    ])
                } else {
                    None
                }
            }
        };
    }
    let [poseidon2, keccak, bytes] = match key.parameters.prime {
        Prime::KoalaBear => over!(KoalaBear, 8),
        Prime::BabyBear => over!(BabyBear, 8),
        Prime::Goldilocks => over!(Goldilocks, 4),
    }?;
    match key.parameters.suite {
        suite if suite.is_poseidon2() => poseidon2(key),
        Suite::Keccak => keccak(key),
        _ => bytes(key),
    }
}

/// Consecutive rows of an extension, and their salts.
pub(super) struct Rows<F> {
    pub cells: RowMajorMatrix<F>,
    pub salts: Vec<F>,
}

/// The functions of a scheme over the field `F`, whose digests have `DIGEST` words of the type `W`.
pub(super) struct Rebuilt<F, W, const DIGEST: usize> {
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
    fn boxed(key: &Key) -> Option<Box<dyn Commitments>>
    where
        Self: Commitments,
    {
        Some(Box::new(Self::new(key)?))
    }

    pub(super) fn new(key: &Key) -> Option<Self> {
        let (suite, constants) = (key.parameters.suite, &key.hashing.permutations);
        Some(Self {
            parameters: key.parameters.clone(),
            cap_height: key.hashing.cap_heights[0] as usize,
            hash: <[W; DIGEST]>::hasher(suite, constants.first())?,
            compress: <[W; DIGEST]>::compression(suite, constants.get(1))?,
        })
    }

    /// Returns the matrix that is extended. Hiding puts a row of zeros after each row.
    pub(super) fn padded(&self, cells: Vec<F>, width: usize) -> RowMajorMatrix<F> {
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
    pub(super) fn salted(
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
    pub(super) fn hash_rows(&self, matrices: &[&Rows<F>]) -> Vec<[W; DIGEST]> {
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
    pub(super) fn block(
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
    pub(super) fn levels(&self, matrices: &[Rows<F>]) -> Vec<Vec<[W; DIGEST]>> {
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

    pub(super) fn encode_cap(cap: Vec<[W; DIGEST]>) -> Option<Vec<u8>> {
        postcard::to_allocvec(&MerkleCap::<F, _>::new(cap)).ok()
    }
}

impl<F, W, const DIGEST: usize> Commitments for Rebuilt<F, W, DIGEST>
where
    F: TwoAdicField + PrimeField64,
    StandardUniform: Distribution<F>,
    W: Packable,
    [W; DIGEST]: Leaf<F> + Serialize + DeserializeOwned,
{
    fn cap(&self, columns: Columns<'_, '_>) -> Option<Vec<u8>> {
        let log_blowup = self.parameters.log_blowup as usize;
        let mut cap = Vec::new();
        for coset in 0..1 << log_blowup {
            let levels = self.levels(&self.block(columns, log_blowup, coset));
            let depth = self.cap_height.saturating_sub(log_blowup);
            cap.extend_from_slice(&levels[(levels.len() - 1).saturating_sub(depth)]);
        }
        // Every matrix has a row in each coset, so no rows enter the levels above the cosets.
        for _ in self.cap_height..log_blowup {
            cap = parents(&self.compress, &cap, &[]);
        }
        Self::encode_cap(cap)
    }

    fn salted_data(&self, columns: Columns<'_, '_>) -> Option<Box<dyn Any>> {
        let (matrices, salt) = (self.block(columns, 0, 0), self.parameters.salt() as usize);
        let bytes = |level| Some(as_bytes(&cap_words(&MerkleCap::<F, _>::new(level))?).to_vec());
        let levels = self.levels(&matrices).into_iter().map(bytes);
        let levels = levels.collect::<Option<_>>()?;
        let pair = |rows: Rows<F>| {
            Salted::<F>::new::<F>(rows.cells, RowMajorMatrix::new(rows.salts, salt))
        };
        let tree = assemble::<F, W, _, DIGEST>(matrices.into_iter().map(pair).collect(), levels);
        let trees = Trees::<F, W, DIGEST>::new(NoHash, NoHash, 0);
        data::wrap::<F, _>(trees, Box::new(tree.ok()?), &self.parameters)
    }

    fn audit<'a>(&'a self, columns: Columns<'_, 'a>) -> Box<dyn Audit + 'a> {
        Box::new(Auditor::new(self, columns))
    }
}

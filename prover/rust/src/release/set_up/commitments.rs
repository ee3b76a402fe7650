//! Selects the rebuilt functions of a configuration, and hides their field and their digests behind one trait.

use std::any::Any;

use p3::baby_bear::BabyBear;
use p3::field::{Packable, PrimeField64, TwoAdicField};
use p3::goldilocks::Goldilocks;
use p3::koala_bear::KoalaBear;
use p3::matrix::dense::RowMajorMatrix;
use p3::symmetric::MerkleCap;
use p3::uni_stark::StarkGenericConfig;
use rand::distr::{Distribution, StandardUniform};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::audit::{Audit, Auditor};
use super::export::copier::{NoHash, Salted, Trees, cap_words};
use super::facts::may_have_field;
use super::nodes::Leaf;
use super::rebuilt::{Columns, Rebuilt, Rows};
use super::tree::assemble;
use super::{data, p3};
use crate::base::limits::Deadline;
use crate::export::key::KeySpec;
use crate::format::as_bytes;
use crate::format::prime::Prime;
use crate::format::scheme::Suite;

/// The commitments of one scheme.
pub(crate) trait Commitments {
    /// Returns upstream's encoding of the commitment to a `Vec` of matrices over this field, unless the call must end early.
    fn cap(&self, values: Box<dyn Any>, salts: &[Vec<u32>], deadline: &Deadline)
    -> Option<Vec<u8>>;

    /// Returns the prover's data of upstream's hiding PCS, whose trees have salts, and the encoding of its commitment.
    fn salted_data(&self, columns: Columns<'_, '_>) -> Option<(Vec<u8>, Box<dyn Any>)>;

    /// Prepares to check the engine's commitment. The result does not need the values.
    fn audit<'a>(&'a self, columns: Columns<'_, 'a>) -> Box<dyn Audit + 'a>;
}

/// Returns the commitments of a configuration with this key.
pub(crate) fn commitments<SC: StarkGenericConfig>(key: &KeySpec) -> Option<Box<dyn Commitments>> {
    type New = fn(&KeySpec) -> Option<Box<dyn Commitments>>;
    // Only the functions that the constants select are compiled.
    macro_rules! over {
        ($field:ident, $elements:literal) => {
            const {
                if may_have_field::<SC>(Prime::$field) {
                    Some([
                        boxed::<$field, $field, $elements> as New,
                        boxed::<$field, u64, 4>,
                        boxed::<$field, u8, 32>,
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

fn boxed<F, W, const DIGEST: usize>(key: &KeySpec) -> Option<Box<dyn Commitments>>
where
    F: TwoAdicField + PrimeField64,
    StandardUniform: Distribution<F>,
    W: Packable,
    [W; DIGEST]: Leaf<F> + Serialize + DeserializeOwned,
{
    Some(Box::new(Rebuilt::<F, W, DIGEST>::new(key)?))
}

impl<F, W, const DIGEST: usize> Commitments for Rebuilt<F, W, DIGEST>
where
    F: TwoAdicField + PrimeField64,
    StandardUniform: Distribution<F>,
    W: Packable,
    [W; DIGEST]: Leaf<F> + Serialize + DeserializeOwned,
{
    fn cap(
        &self,
        values: Box<dyn Any>,
        salts: &[Vec<u32>],
        deadline: &Deadline,
    ) -> Option<Vec<u8>> {
        Self::encode_cap(self.cap_by_cosets(*values.downcast().ok()?, salts, deadline)?)
    }

    fn salted_data(&self, columns: Columns<'_, '_>) -> Option<(Vec<u8>, Box<dyn Any>)> {
        let (matrices, salt) = (self.extensions(columns), self.parameters.salt() as usize);
        let bytes = |level| Some(as_bytes(&cap_words(&MerkleCap::<F, _>::new(level))?).to_vec());
        let levels = self.levels(&matrices);
        let cap = levels[(levels.len() - 1).saturating_sub(self.cap_height)].clone();
        let levels = levels.into_iter().map(bytes).collect::<Option<_>>()?;
        let pair = |rows: Rows<F>| {
            Salted::<F>::new::<F>(rows.cells, RowMajorMatrix::new(rows.salts, salt))
        };
        let tree = assemble::<F, W, _, DIGEST>(matrices.into_iter().map(pair).collect(), levels);
        let trees = Trees::<F, W, DIGEST>::new(NoHash, NoHash, 0);
        let data = data::wrap::<F, _>(trees, Box::new(tree.ok()?), &self.parameters)?;
        Some((Self::encode_cap(cap)?, data))
    }

    fn audit<'a>(&'a self, columns: Columns<'_, 'a>) -> Box<dyn Audit + 'a> {
        Box::new(Auditor::new(self, columns))
    }
}

//! Copies the salts or a level of the Merkle tree out of the prover's data, through public interfaces.

use p3::baby_bear::BabyBear;
use p3::field::{Field, PrimeField64, TwoAdicField};
use p3::goldilocks::Goldilocks;
use p3::koala_bear::KoalaBear;
use p3::uni_stark::StarkGenericConfig;
use rand::distr::{Distribution, StandardUniform};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::copier::{Copies, NoHash, Part, Tree, Trees, copy_level};
use super::facts::{hides, may_have_field};
use super::{data, p3};
use crate::Error;
use crate::base::erased::Erased;
use crate::format::prime::Prime;
use crate::format::scheme::Parameters;

/// Returns the salts in the prover's data of a commitment with hiding trees.
pub(crate) fn salts<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
) -> Result<Copies, Error> {
    read::<SC>(data, parameters, Part::Salts).ok_or_else(|| {
        Error::unsupported("this revision of Plonky3 keeps the salts in another type")
    })
}

/// Is like `salts`, but returns only the words.
pub(crate) fn salt_words<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
) -> Result<Vec<Vec<u32>>, Error> {
    let salts = salts::<SC>(data, parameters)?;
    Ok(salts.into_iter().map(|salts| salts.values).collect())
}

/// Returns the words of the level at this distance from the root, if the data has a known type and that level.
pub(crate) fn level<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
    depth: usize,
) -> Option<Vec<u32>> {
    Some(
        read::<SC>(data, parameters, Part::Level(depth))?
            .pop()?
            .values,
    )
}

/// Returns `None` if the data has an unknown type, or lacks the part.
///
/// From Plonky3 0.8 on, upstream panics if hiding data was made with another blow-up or number of
/// random codewords.
fn read<SC: StarkGenericConfig>(
    data: Erased<'_>,
    parameters: &Parameters,
    part: Part,
) -> Option<Copies> {
    type Read = fn(Erased<'_>, &Parameters, Part) -> Option<Copies>;
    // Only the functions that the constants select are compiled.
    macro_rules! over {
        ($field:ident, $digest:literal) => {
            const {
                match (may_have_field::<SC>(Prime::$field), hides::<SC>()) {
                    (false, _) => None,
                    (true, false) => Some(read_plain::<$field, $digest> as Read),
                    (true, true) => Some(read_salted::<$field, $digest> as Read),
                }
            }
        };
    }
    let read = match parameters.prime {
        Prime::KoalaBear => over!(KoalaBear, 8),
        Prime::BabyBear => over!(BabyBear, 8),
        Prime::Goldilocks => over!(Goldilocks, 4),
    };
    read?(data, parameters, part)
}

/// Reads a tree without salts. A digest of Poseidon2 has `DIGEST` elements.
fn read_plain<F: Field, const DIGEST: usize>(
    data: Erased<'_>,
    _: &Parameters,
    part: Part,
) -> Option<Copies> {
    let Part::Level(depth) = part else {
        return None;
    };
    (data.downcast::<Tree<F, F, DIGEST>>())
        .and_then(|tree| copy_level(tree, depth))
        .or_else(|| copy_level(data.downcast::<Tree<F, u64, 4>>()?, depth))
        .or_else(|| copy_level(data.downcast::<Tree<F, u8, 32>>()?, depth))
}

/// Reads a tree with salts. Plain trees with the same type of digest return the salts as part of each matrix.
fn read_salted<F, const DIGEST: usize>(
    data: Erased<'_>,
    parameters: &Parameters,
    part: Part,
) -> Option<Copies>
where
    F: TwoAdicField + PrimeField64,
    StandardUniform: Distribution<F>,
    [F; DIGEST]: Serialize + DeserializeOwned,
{
    macro_rules! with_digest {
        ($word:ty, $len:tt) => {{
            let trees = Trees::<F, $word, $len>::new(NoHash, NoHash, 0);
            data::copy::<F, _>(trees, data, parameters, part)
        }};
    }
    with_digest!(F, DIGEST)
        .or_else(|| with_digest!(u64, 4))
        .or_else(|| with_digest!(u8, 32))
}

//! Keeps the public salts of a handle's key out of a proof that upstream makes.
//!
//! Upstream's prover draws from three generators of the configuration: for the masks, for the salts of the
//! committed rows, and for the salts of FRI's trees. A user may have given one of them the seed of the key's
//! salts. The generators are private, so a trial commitment and its opening show what they draw next.

use p3::commit::{Pcs, PolynomialSpace};
use p3::field::{Field, PrimeCharacteristicRing, batch_multiplicative_inverse};
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::export::pcs_types::Data;
use super::export::{copies, fields, like};
use super::facts::{StarkPcs, committed, hides};
use super::light_commit::commit_with_pcs;
use super::p3;
use crate::Error;
use crate::base::erased::Erased;
use crate::base::panics::guarded;
use crate::export::handle::{Handle, KeySpec};
use crate::set_up::repeats::repeats;

/// Which generators have drawn public numbers in a trial.
struct Repeats {
    masks: bool,
    trees: bool,
    /// An opening has the salts of both kinds of trees.
    opening: bool,
}

/// Returns an error unless the configuration's generators are now apart from the key's salts.
pub(crate) fn separate<SC: StarkGenericConfig>(config: &SC, handle: &Handle) -> Result<(), Error> {
    // The trial is compiled only for a configuration that hides.
    type Separate<SC> = fn(&SC, &Handle) -> Result<(), Error>;
    let separate: Separate<SC> = const {
        if hides::<SC>() {
            separate_hiding::<SC>
        } else {
            |_, _| Ok(())
        }
    };
    separate(config, handle)
}

fn separate_hiding<SC: StarkGenericConfig>(config: &SC, handle: &Handle) -> Result<(), Error> {
    let key = &handle.key;
    if key.salts.is_none() {
        return Ok(());
    }
    if let Some(error) = handle.shared_seed.get() {
        return Err(error.clone());
    }
    let trial = || {
        guarded(|| trial(config, key))
            .ok()
            .flatten()
            .ok_or_else(no_trial)
    };
    let mut found = trial()?;
    if found.trees && !found.masks {
        skip_key_salts(config, key);
        found = trial()?;
    }
    let numbers = match found {
        Repeats { masks: true, .. } => "masks",
        Repeats { trees: true, .. } | Repeats { opening: true, .. } => "salts",
        _ => return Ok(()),
    };
    Err(handle
        .shared_seed
        .get_or_init(|| shared_seed(numbers))
        .clone())
}

/// Has the trees draw as many salts as the key has, as they do in upstream's own set-up.
fn skip_key_salts<SC: StarkGenericConfig>(config: &SC, key: &KeySpec) {
    let column = |rows| RowMajorMatrix::new_col(Val::<SC>::zero_vec(rows));
    commit_with_pcs(
        config,
        key.sizes.iter().map(|size| column(size.rows)).collect(),
    );
}

/// Has the caller's PCS commit to a column of zeros and open it, and looks for public numbers in the results.
fn trial<SC: StarkGenericConfig>(config: &SC, key: &KeySpec) -> Option<Repeats> {
    // An opening is available only in its encoding, so all elements are compared in that form.
    let encode = |words: Vec<u32>| {
        postcard::to_allocvec(&fields::elements::<Val<SC>>(&words)).unwrap_or_default()
    };
    let rows = like::least_folding_rows(&key.parameters);
    let data = like::commit_zeros(config, rows)?;
    // From Plonky3 0.9 on, the generator only seeds the masks of a column. The random polynomial shows its own output.
    let domain = config.pcs().natural_domain_for_degree(2 * rows);
    let (_, random) = committed(StarkPcs::get_opt_randomization_poly_commitment(
        config.pcs(),
        [domain],
    ))??;
    let masks = [
        random_rows(config, &data, rows)?,
        random_rows(config, &random, rows)?,
    ];
    let masks = postcard::to_allocvec(&masks).ok()?;
    let salts = encode(
        copies::salt_words::<SC>(Erased::new(&data), &key.parameters)
            .ok()?
            .concat(),
    );
    let opening = like::open(config, &data)?;

    // The key's first salts also disclose the seed of a generator that was made with `from_rng`.
    let derived = key.salts.as_ref()?.draw_derived().into_iter().map(encode);
    let [is_derived] = repeats([&masks], derived);
    let public = key.draw_salts().into_iter().map(encode);
    let [masks, trees, opening] = repeats([&masks, &salts, &opening], public);
    Some(Repeats {
        masks: masks || is_derived,
        trees,
        opening,
    })
}

/// Returns the first and the last odd row of a committed matrix. Hiding fills these rows with random numbers.
fn random_rows<SC: StarkGenericConfig>(
    config: &SC,
    data: &Data<SC>,
    rows: usize,
) -> Option<[Vec<Val<SC>>; 2]> {
    let (pcs, size) = (config.pcs(), 2 * rows);
    let domain = pcs.natural_domain_for_degree(size);
    let coset = domain.create_disjoint_domain(size);
    let extension = StarkPcs::get_evaluations_on_domain_no_random(pcs, data, 0, coset);
    let extension = extension.to_row_major_matrix();
    let generator = domain.next_point(Val::<SC>::ONE)?;
    let points = Vec::from_iter(generator.shifted_powers(coset.first_point()).take(size));

    // The Lagrange polynomial of the coset's point x has the value x / (z - x) * Z(z) / size at z.
    let row_at = |z: Val<SC>| {
        let scale = coset.vanishing_poly_at_point(z) * Val::<SC>::from_usize(size).inverse();
        let inverses = batch_multiplicative_inverse(&Vec::from_iter(points.iter().map(|&x| z - x)));
        let mut sums = Val::<SC>::zero_vec(extension.width);
        for ((row, &x), inverse) in extension.row_slices().zip(&points).zip(inverses) {
            for (sum, &cell) in sums.iter_mut().zip(row) {
                *sum += scale * x * inverse * cell;
            }
        }
        sums
    };
    Some([generator, generator.inverse()].map(row_at))
}

fn shared_seed(numbers: &str) -> Error {
    Error::Invalid {
        reason: format!(
            "the call cannot fall back, because the configuration's {numbers} come from the seed of \
             the key's public salts, so Plonky3's proof could reveal the witness"
        ),
        remedy:
            "Seed each generator of the configuration from the operating system, or prove with a \
                 key from Prover::setup, which never uses those generators."
                .into(),
    }
}

fn no_trial() -> Error {
    Error::Unsupported {
        reason:
            "the call cannot fall back, because a trial commitment and its opening do not show \
                 whether the configuration's generators repeat the key's public salts"
                .into(),
        remedy: "Let the engine make the proof, or use Plonky3's own set-up.".into(),
    }
}

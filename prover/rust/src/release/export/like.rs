//! Reads a stand-in, and checks that it hides no less than the caller's configuration.
//!
//! The caller's verifier does not suffice. By then a cluster has made and stored the proof, and
//! verifiers before Plonky3 0.8 do not count the random codewords.

use std::any::type_name;
use std::sync::Arc;

use p3::commit::{Pcs, PolynomialSpace};
use p3::field::{Field, PrimeCharacteristicRing};
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::facts::{StarkPcs, committed, hides};
use super::pcs_types::{Data, Opening};
use super::{config, copies, fields, p3};
use crate::Error;
use crate::base::erased::{Erased, Type};
use crate::base::panics::guarded;
use crate::base::{list_lengths, settings};
use crate::export::reading::Reading;
use crate::export::stand_in::{
    self, StandIn, blame, longest_named_salt, mismatch, names_fri_trees,
};
use crate::format::saturate;
use crate::format::scheme::{Hiding, Kind, Parameters};

/// The engine refuses more queries, so they need no taller trial commitment.
const MAX_QUERIES: u32 = 1 << 16;

/// A cluster refuses a longer final polynomial, so it needs no taller trial opening.
const MAX_LOG_FINAL_POLY_LEN: u32 = 12;

/// Recognises a stand-in and reads its numbers.
pub(crate) fn read<SC: StarkGenericConfig>(config: &SC) -> Result<Arc<StandIn>, Error> {
    let reading = Reading::default();
    Ok(Arc::new(StandIn {
        parameters: config::parameters(config, &reading, Kind::Batch).map_err(blame)?,
        hashing: config::hashing(config, &reading).map_err(blame)?,
        data: Type::of::<Data<SC>>(),
        fri_salt: const {
            if hides::<SC>() {
                fri_salt::<SC> as fn(&[u8]) -> Option<u32>
            } else {
                |_| None
            }
        },
    }))
}

/// Returns the reading for a call of a free function, with the stand-in that was set for its configuration.
pub(crate) fn reading<SC: StarkGenericConfig>(config: &SC) -> Reading {
    match stand_in::registered(Type::of::<SC>()) {
        // Without the engine, no trial commitment may advance the configuration's generators.
        Some(stand_in) if settings::engine_is_on() => stand_in
            .and_then(|stand_in| admit(config, &stand_in, settings::identity().is_some()))
            .unwrap_or_else(|error| Reading::like(Err(error))),
        _ => Reading::default(),
    }
}

/// Returns the reading for a call with this configuration, if the stand-in may serve it.
///
/// If only this machine's engine may serve the call, the reading says why.
pub(crate) fn admit<SC: StarkGenericConfig>(
    config: &SC,
    stand_in: &Arc<StandIn>,
    in_cluster: bool,
) -> Result<Reading, Error> {
    compare_types(config, stand_in)?;
    // The comparison is compiled only for a configuration that hides.
    type Compare<SC> = fn(&SC, &StandIn, Hiding, bool) -> Result<Option<Error>, Error>;
    let compare: Option<Compare<SC>> = const {
        if hides::<SC>() {
            Some(compare_hiding::<SC>)
        } else {
            None
        }
    };
    let mut reading = Reading::like(Ok(stand_in.clone()));
    if let Some((compare, hiding)) = compare.zip(stand_in.parameters.hiding) {
        reading.not_for_cluster = compare(config, stand_in, hiding, in_cluster)?;
    }
    Ok(reading)
}

/// Refuses a stand-in whose types do not fit those of the configuration. This draws no random number.
pub(crate) fn compare_types<SC: StarkGenericConfig>(
    config: &SC,
    stand_in: &StandIn,
) -> Result<(), Error> {
    let parameters = &stand_in.parameters;
    let prime = fields::prime(Type::of::<Val<SC>>())?;
    let degree = fields::degree(prime, Type::of::<SC::Challenge>())?;
    if (prime, degree) != (parameters.prime, parameters.degree) {
        return Err(mismatch("their fields differ"));
    }
    if config.is_zk() != usize::from(hides::<SC>()) {
        return Err(config::contradiction());
    }
    match (hides::<SC>(), parameters.hiding) {
        (true, None) => Err(mismatch("only the configuration hides")),
        (false, Some(_)) => Err(mismatch("only the stand-in hides")),
        (true, Some(_)) if !Type::of::<Data<SC>>().equals(stand_in.data) => Err(mismatch(
            "their Merkle trees differ in their digests, in having salts, or in their prover's data",
        )),
        _ => Ok(()),
    }
}

/// Refuses a stand-in that hides differently. Returns a reason if the call must stay on this machine.
fn compare_hiding<SC: StarkGenericConfig>(
    config: &SC,
    stand_in: &StandIn,
    theirs: Hiding,
    in_cluster: bool,
) -> Result<Option<Error>, Error> {
    let own = guarded(|| measure(config, &stand_in.parameters))
        .map_err(|panic| mismatch(format!("a trial commitment panicked: {panic}")))??;
    // A commitment does not show the salts of FRI's own trees.
    compare_counts::<SC>(own, theirs)?;
    // On this machine, the caller's verifier checks those salts before anybody sees the proof.
    if !in_cluster || names_fri_trees(&names::<SC>()) {
        return Ok(None);
    }
    match guarded(|| measure_fri_salt(config, stand_in)) {
        Ok(Some(own)) if own == theirs.salt => Ok(None),
        Ok(Some(own)) => Err(mismatch(format!(
            "the configuration has {own} elements in a salt of FRI's trees, but the stand-in has {}",
            theirs.salt
        ))),
        Ok(None) | Err(_) => Ok(Some(stand_in::concealed_salts())),
    }
}

/// Returns the names of the PCS and its proof. A PCS that wraps upstream's keeps its type of proof.
fn names<SC: StarkGenericConfig>() -> String {
    stand_in::joined_names(type_name::<SC::Pcs>(), type_name::<Opening<SC>>())
}

/// Refuses other random codewords or salts than the stand-in's, including longer salts in the names of the types.
pub(crate) fn compare_counts<SC: StarkGenericConfig>(
    own: Hiding,
    theirs: Hiding,
) -> Result<(), Error> {
    let salt = own.salt.max(longest_named_salt(&names::<SC>()));
    for (what, own, theirs) in [
        (
            "random codewords",
            own.random_codewords,
            theirs.random_codewords,
        ),
        ("elements in a salt", salt, theirs.salt),
    ] {
        if own != theirs {
            return Err(mismatch(format!(
                "the configuration has {own} {what}, but the stand-in has {theirs}"
            )));
        }
    }
    Ok(())
}

/// Returns the height of a trial commitment with hiding. From Plonky3 0.8 on, a shorter column is refused.
pub(crate) fn least_hiding_rows(parameters: &Parameters) -> usize {
    let least = 2 * (parameters.queries.min(MAX_QUERIES) + parameters.degree) as usize;
    least.next_power_of_two()
}

/// Has the caller's PCS commit to one column of zeros.
fn commit_zeros<SC: StarkGenericConfig>(config: &SC, rows: usize) -> Option<Data<SC>> {
    let domain = config.pcs().natural_domain_for_degree(2 * rows);
    let column = RowMajorMatrix::new_col(Val::<SC>::zero_vec(rows));
    Some(committed(config.pcs().commit([(domain, column)]))?.1)
}

/// Returns the height of a trial opening with hiding, in which FRI folds at least once.
pub(crate) fn least_folding_rows(parameters: &Parameters) -> usize {
    let final_len = 1 << parameters.log_final_poly_len.min(MAX_LOG_FINAL_POLY_LEN);
    least_hiding_rows(parameters).max(final_len)
}

/// Has the caller's PCS open a short column, and returns the length of the salts in FRI's trees.
fn measure_fri_salt<SC: StarkGenericConfig>(config: &SC, stand_in: &StandIn) -> Option<u32> {
    let data = commit_zeros(config, least_folding_rows(&stand_in.parameters))?;
    (stand_in.fri_salt)(&open(config, &data)?)
}

/// Has the caller's PCS open a commitment to one matrix, and returns the encoded opening.
fn open<SC: StarkGenericConfig>(config: &SC, data: &Data<SC>) -> Option<Vec<u8>> {
    // The generator of the extension lies in no domain.
    let points = vec![vec![SC::Challenge::GENERATOR]];
    #[allow(
        clippy::useless_conversion,
        reason = "the type differs between releases"
    )]
    let requests = vec![(data, points).into()];
    let (_, opening) = committed(
        config
            .pcs()
            .open(requests, &mut config.initialise_challenger()),
    )?;
    postcard::to_vec(&opening).ok()
}

/// Implements `StandIn::fri_salt` for the stand-in's own type.
fn fri_salt<SC: StarkGenericConfig>(bytes: &[u8]) -> Option<u32> {
    let (opening, rest) = postcard::take_from_bytes::<Opening<SC>>(bytes).ok()?;
    rest.is_empty()
        .then(|| stand_in::fri_salt(&list_lengths::of(&opening)))?
}

/// Has the caller's PCS commit to one short column of zeros, and counts what it adds to a row.
fn measure<SC: StarkGenericConfig>(config: &SC, parameters: &Parameters) -> Result<Hiding, Error> {
    let (pcs, rows) = (config.pcs(), least_hiding_rows(parameters));
    let data = commit_zeros(config, rows)
        .ok_or_else(|| mismatch("the configuration has more queries or fewer random codewords"))?;
    let domain = pcs.natural_domain_for_degree(2 * rows);
    let coset = domain.create_disjoint_domain(2 * rows);
    let width = StarkPcs::get_evaluations_on_domain_no_random(pcs, &data, 0, coset).width();
    let mut own = Hiding {
        random_codewords: saturate(width.saturating_sub(1)),
        salt: 0,
    };
    if parameters.salt() > 0 {
        let parameters = Parameters {
            hiding: Some(own),
            ..parameters.clone()
        };
        let salts = copies::salts::<SC>(Erased::new(&data), &parameters)?;
        own.salt = saturate(salts.first().map_or(0, |salts| salts.width));
    }
    Ok(own)
}

//! Reads a stand-in, and checks that it hides no less than the caller's configuration.
//!
//! The caller's verifier does not suffice. By then a cluster has made and stored the proof, and
//! verifiers before Plonky3 0.8 do not count the random codewords.

use std::any::type_name;
use std::sync::Arc;

use p3::commit::{Pcs, PolynomialSpace};
use p3::field::PrimeCharacteristicRing;
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::api::{StarkPcs, committed, hides};
use super::{config, copies, fields, p3};
use crate::call::guarded;
use crate::erased::{Erased, Type};
use crate::format::saturate;
use crate::format::scheme::{Hiding, Kind, Parameters};
use crate::reading::{Accuracy, Reading};
use crate::stand_in::{self, StandIn, blame, longest_named_salt, mismatch, names_fri_trees};
use crate::{Error, settings};

/// The engine refuses more queries, so they need no taller trial commitment.
const MAX_QUERIES: u32 = 1 << 16;

pub(super) type Data<SC> = <<SC as StarkGenericConfig>::Pcs as Pcs<
    <SC as StarkGenericConfig>::Challenge,
    <SC as StarkGenericConfig>::Challenger,
>>::ProverData;

/// Recognises a stand-in and reads its numbers.
pub(crate) fn read<SC: StarkGenericConfig>(config: &SC) -> Result<Arc<StandIn>, Error> {
    let reading = Reading::default();
    reading.require(Accuracy::Exact);
    Ok(Arc::new(StandIn {
        parameters: config::parameters(config, &reading, Kind::Batch).map_err(blame)?,
        hashing: config::hashing(config, &reading).map_err(blame)?,
        data: Type::of::<Data<SC>>(),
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
pub(crate) fn admit<SC: StarkGenericConfig>(
    config: &SC,
    stand_in: &Arc<StandIn>,
    in_cluster: bool,
) -> Result<Reading, Error> {
    let parameters = &stand_in.parameters;
    let prime = fields::prime(Type::of::<Val<SC>>())?;
    let degree = fields::degree(prime, Type::of::<SC::Challenge>())?;
    if (prime, degree) != (parameters.prime, parameters.degree) {
        return Err(mismatch("their fields differ"));
    }
    if config.is_zk() != usize::from(hides::<SC>()) {
        return Err(config::contradiction());
    }
    // The comparison is compiled only for a configuration that hides.
    type Compare<SC> = fn(&SC, &StandIn, Hiding) -> Result<(), Error>;
    let compare: Option<Compare<SC>> = const {
        if hides::<SC>() {
            Some(compare_hiding::<SC>)
        } else {
            None
        }
    };
    match (compare, parameters.hiding) {
        (None, None) => {}
        (Some(compare), Some(hiding)) => compare(config, stand_in, hiding)?,
        (Some(_), None) => return Err(mismatch("only the configuration hides")),
        (None, Some(_)) => return Err(mismatch("only the stand-in hides")),
    }
    if in_cluster && compare.is_some() && !names_fri_trees(type_name::<SC::Pcs>()) {
        return Err(Error::Unsupported {
            reason: "the configuration's type conceals the salts of FRI's trees, \
                     so a cluster might store a proof that hides less"
                .into(),
            remedy: "Prove locally, or use Plonky3's own types for the PCS and for FRI's trees."
                .into(),
        });
    }
    Ok(Reading::like(Ok(stand_in.clone())))
}

fn compare_hiding<SC: StarkGenericConfig>(
    config: &SC,
    stand_in: &StandIn,
    theirs: Hiding,
) -> Result<(), Error> {
    if !Type::of::<Data<SC>>().equals(stand_in.data) {
        return Err(mismatch(
            "their Merkle trees differ in their digests, in having salts, or in their prover's data",
        ));
    }
    let own = guarded(|| measure(config, &stand_in.parameters))
        .map_err(|panic| mismatch(format!("a trial commitment panicked: {panic}")))??;
    // A commitment does not show the salts of FRI's own trees.
    let salt = own.salt.max(longest_named_salt(type_name::<SC::Pcs>()));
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

/// Has the caller's PCS commit to one short column of zeros, and counts what it adds to a row.
fn measure<SC: StarkGenericConfig>(config: &SC, parameters: &Parameters) -> Result<Hiding, Error> {
    let pcs = config.pcs();
    // From Plonky3 0.8 on, a shorter column is refused.
    let least = 2 * (parameters.queries.min(MAX_QUERIES) + parameters.degree) as usize;
    let rows = least.next_power_of_two();
    let domain = pcs.natural_domain_for_degree(2 * rows);
    let column = RowMajorMatrix::new_col(Val::<SC>::zero_vec(rows));
    let (_, data) = committed(pcs.commit([(domain, column)]))
        .ok_or_else(|| mismatch("the configuration has more queries or fewer random codewords"))?;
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

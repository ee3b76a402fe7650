//! An AIR can assert more once it finds permutation columns, which upstream's first run of it lacks.

use super::circuits::{Config, Done, F, ROWS, config, local, verifier};
use super::p3::air::{Air, BaseAir, PermutationAirBuilder, WindowAccess};
use super::p3::batch_stark::{BatchProof, ProverData, StarkInstance, prove_batch};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::lookup::InteractionBuilder;
use super::p3::matrix::dense::RowMajorMatrix;
use super::rpp;
use crate::isolation::Isolated;
use rpp_p3::Error;

const LOG_ROWS: [usize; 1] = [ROWS.ilog2() as usize];

/// Has a column of ones, a preprocessed copy of it and four messages. Each variant names what it asserts only with permutation columns.
#[derive(Clone, Copy, Debug)]
enum Late {
    /// A constraint with a challenge, which the engine does not support.
    Challenge,
    /// The same, but only after upstream has packed the messages into fewer columns.
    PackedChallenge,
    /// The cell is this power of itself. A high degree lets upstream pack more messages into a column.
    Power(u64),
    /// Nothing, and it declares its messages only without permutation columns.
    EarlyMessages,
}

fn ones() -> RowMajorMatrix<F> {
    RowMajorMatrix::new_col(vec![F::ONE; ROWS])
}

impl BaseAir<F> for Late {
    fn width(&self) -> usize {
        1
    }

    fn preprocessed_width(&self) -> usize {
        1
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        Some(ones())
    }
}

impl<AB: PermutationAirBuilder<F = F> + InteractionBuilder> Air<AB> for Late {
    fn eval(&self, builder: &mut AB) {
        let cell: AB::Expr = builder.main().current_slice()[0].into();
        let fixed = builder.preprocessed().current_slice()[0];
        builder.assert_eq(cell.exp_u64(3), fixed);
        if matches!(self, Self::EarlyMessages) && !builder.permutation_randomness().is_empty() {
            return;
        }
        for count in [1, -1, 1, -1] {
            builder.push_interaction("wire", [cell.clone()], count);
        }
        let challenges = builder.permutation_randomness();
        let (Some(&challenge), is_packed) = (challenges.first(), challenges.len() < 8) else {
            return;
        };
        match *self {
            Self::EarlyMessages => {}
            Self::PackedChallenge if !is_packed => {}
            Self::Challenge | Self::PackedChallenge => builder.assert_zero_ext(challenge.into() * (cell - F::ONE)),
            Self::Power(degree) => builder.assert_eq(cell.exp_u64(degree), cell),
        }
    }
}

fn upstream_data(air: Late) -> ProverData<Config> {
    ProverData::from_airs_and_degrees(&config(), &[air], &LOG_ROWS).done()
}

#[test]
fn an_unsupported_constraint_is_refused_with_a_key_and_without() {
    for air in [Late::Challenge, Late::PackedChallenge] {
        let (airs, trace, publics) = ([air], ones(), [Vec::new()]);
        let traces = [&trace];
        let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
        let errors = [
            local().setup(config(), airs, &LOG_ROWS).err(),
            verifier().setup(config(), airs, &LOG_ROWS).err(),
            local().prove_batch(&config(), &instances, &upstream_data(air)).err(),
        ];
        for error in errors {
            let is_refusal = matches!(&error, Some(Error::Unsupported { reason, .. }) if reason.contains("challenges"));
            assert!(is_refusal, "{air:?}: {error:?}");
        }
    }
}

#[test]
fn a_supported_constraint_gives_upstreams_proof() {
    for air in [Late::Power(2), Late::Power(5), Late::EarlyMessages] {
        let (airs, trace, publics) = ([air], ones(), [Vec::new()]);
        let traces = [&trace];
        let instances = StarkInstance::new_multiple(&airs, &traces, &publics);
        let theirs: BatchProof<Config> = prove_batch(&config(), &instances, &upstream_data(air)).done();
        let key = local().setup(config(), airs, &LOG_ROWS).unwrap();
        let ours = key.prove(&traces, &publics).unwrap();
        assert!(postcard::to_vec(&ours).unwrap() == postcard::to_vec(&theirs).unwrap(), "{air:?}");
    }
}

#[test]
fn the_engines_set_up_has_upstreams_lookups() {
    Isolated::new().env("RPP_FALLBACK", "off").warns(&[], || {
        let air = Late::Power(5);
        let ours: rpp::ProverData<Config> = rpp::ProverData::from_airs_and_degrees(&config(), &[air], &LOG_ROWS).done();
        assert_eq!(rpp_p3::statistics().set_ups, 1);
        assert_eq!(format!("{:?}", ours.common.lookups), format!("{:?}", upstream_data(air).common.lookups));
    });
}

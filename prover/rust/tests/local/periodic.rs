//! One key serves statements whose periodic columns differ.

use rpp_p3::Error;

use super::circuits::{Config, Done, F, ROWS, config, local, verifier};
use super::p3::air::{Air, AirBuilder, BaseAir, WindowAccess};
use super::p3::batch_stark::{ProverData, verify_batch};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::matrix::dense::RowMajorMatrix;
use super::p3::uni_stark::{self, Proof};
use super::rpp::Prover;
use super::symbolic::Periodic;
use crate::cluster::{Dev, remove_floor, rpp_node};
use crate::isolation::{Isolated, scratch};

const LOG_ROWS: usize = ROWS.ilog2() as usize;
const PERIOD: usize = 4;

/// Copies a periodic column, which counts up from this number.
#[derive(Clone, Copy)]
struct Echo(usize);

impl Echo {
    fn columns(self) -> Vec<Vec<F>> {
        vec![(self.0..self.0 + PERIOD).map(F::from_usize).collect()]
    }

    fn trace(self) -> RowMajorMatrix<F> {
        RowMajorMatrix::new_col(self.columns()[0].repeat(ROWS / PERIOD))
    }
}

impl BaseAir<F> for Echo {
    fn width(&self) -> usize {
        1
    }

    fn num_periodic_columns(&self) -> usize {
        1
    }

    fn periodic_columns(&self) -> Periodic<'_, F> {
        self.columns().into_iter().collect()
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for Echo {
    fn eval(&self, builder: &mut AB) {
        let (cell, periodic) = (builder.main().current_slice()[0], builder.periodic_values()[0]);
        builder.assert_eq(cell, periodic);
    }
}

#[test]
fn a_key_proves_and_verifies_with_the_given_columns() {
    Isolated::new().warns(&[], || {
        let key = local().setup_uni(config(), Echo(0), LOG_ROWS).unwrap();
        let pinned = verifier().load_uni(config(), Echo(0), &key.to_bytes()).unwrap();
        for air in [Echo(1), Echo(2), Echo(3)] {
            let other = key.with_periodic_columns(air.columns()).unwrap();
            let proof = other.prove(&air.trace(), &[]).unwrap();
            let theirs: Proof<Config> = uni_stark::prove(&config(), &air, air.trace(), &[]).done();
            assert!(postcard::to_vec(&proof) == postcard::to_vec(&theirs));

            let verify = |air: Echo| pinned.with_periodic_columns(air.columns()).unwrap().verify(&proof, &[]);
            verify(air).unwrap();
            assert!(verify(Echo(9)).is_err() && pinned.verify(&proof, &[]).is_err());
            assert!(matches!(other.prove(&Echo(0).trace(), &[]), Err(Error::Unsatisfied { row: Some(0), .. })));
            key.prove(&Echo(0).trace(), &[]).unwrap();
        }
    });
}

#[test]
fn other_periods_are_refused() {
    let key = verifier().setup(config(), [Echo(0)], &[LOG_ROWS]).unwrap();
    let column = |period| vec![F::ONE; period];
    for columns in [vec![], vec![vec![]], vec![vec![column(2 * PERIOD)]], vec![vec![column(PERIOD); 2]], vec![Echo(0).columns(); 2]] {
        assert_eq!(key.with_periodic_columns(columns).unwrap_err().code(), "invalid");
    }
}

#[test]
fn a_cluster_has_one_circuit_for_all_columns() {
    let data = scratch().join("dev");
    Isolated::new().warns(&[], || {
        let _dev = Dev::start(&data);
        remove_floor(&data);
        let (identity, publics) = (data.join("validator-dev"), [vec![], vec![]]);
        let prover = Prover::cluster(&identity).unwrap().with_security_floor(0);
        let key = prover.setup(config(), [Echo(0); 2], &[LOG_ROWS; 2]).unwrap();
        for (name, airs) in [("first", [Echo(1), Echo(2)]), ("second", [Echo(3), Echo(4)])] {
            let other = key.with_periodic_columns(airs.map(Echo::columns).into()).unwrap();
            drop(other.submit_as(name, &airs.map(Echo::trace), &publics).unwrap());
            let proof = other.find_job(name, &publics).unwrap().unwrap().wait().unwrap();
            let upstream: ProverData<Config> = ProverData::from_airs_and_degrees(&config(), &airs, &[LOG_ROWS; 2]).done();
            verify_batch(&config(), &airs, &proof, &publics, &upstream.common).unwrap();
            assert!(key.verify(&proof, &publics).is_err());
        }
        let list = rpp_node().args(["circuits", "registered", "--as"]).arg(&identity).output().unwrap();
        assert_eq!(String::from_utf8(list.stdout).unwrap().matches("Echo").count(), 1);
    });
}

//! Environment variables as people type them, and `RPP_ENGINE`.

use std::fs;
use std::panic::catch_unwind;

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::v08::{Prover, prove};

use crate::hiding::config;
use crate::isolation::{Isolated, assert_outcomes, children, prove_tiny, scratch};
use crate::v08::circuits::{Counter, F, PLAIN};

const OFF: [&str; 7] = ["off", "OFF", " Off\r", "0", "false", "No", "\"off\""];

fn set(name: &str, value: &str) {
    // Only a starting engine reads the environment on another thread.
    rpp_p3::stop_engine();
    // SAFETY: No other thread of this process uses the environment.
    unsafe { std::env::set_var(name, value) };
}

#[test]
fn with_the_engine_off_hiding_calls_are_those_of_upstream() {
    let test = Isolated::new()
        .env("RPP_ENGINE", "Off ")
        .env("RPP_FALLBACK", "off");
    test.env("RPP_AS", "absent")
        .warns(&["RPP_ENGINE is off"], || {
            for fault in [F::ZERO, F::ONE] {
                let [ours, theirs] = [prove, p3_uni_stark_08::prove].map(|prove| {
                    catch_unwind(|| {
                        let mut trace = Counter::trace();
                        trace.row_mut(5)[1] += fault;
                        let proof = prove(&config(4, 2), &PLAIN, trace, &[F::ZERO]).unwrap();
                        proof.commitments.trace
                    })
                    .map_err(|panic| panic.downcast_ref::<String>().cloned())
                });
                assert_eq!(ours, theirs);
            }
            assert_outcomes([0, 0, 0]);
            assert_eq!(rpp_p3::statistics().disabled, 2);
            assert_eq!(children(), []);
        });
}

#[test]
fn every_spelling_of_off_forbids_a_fallback() {
    Isolated::new().env("RPP_NODE", "./absent").warns(&[], || {
        for value in OFF {
            set("RPP_FALLBACK", value);
            assert!(catch_unwind(prove_tiny).is_err(), "{value:?}");
        }
    });
}

#[test]
fn off_is_not_the_name_of_a_file() {
    let directory = scratch();
    Isolated::new()
        .current_dir(&directory)
        .env("HOME", &directory)
        .warns(&[], || {
            for value in OFF.into_iter().chain([" "]) {
                for name in ["RPP_DUMP", "RPP_REPORT", "RPP_AS"] {
                    set(name, value);
                }
                prove_tiny();
            }
            assert_eq!(fs::read_dir(".").unwrap().count(), 0);
            set("RPP_REPORT", " ~/report\n");
            prove_tiny();
        });
    assert_eq!(fs::read(directory.join("report")).unwrap(), b"small\n");
}

#[test]
fn the_engine_reads_its_variables_as_they_are_typed() {
    let test = Isolated::new()
        .env("RPP_FALLBACK", "Unsupported ")
        .env("RPP_LOG_LEVEL", "WARN")
        .env("RPP_KERNELS", " Portable")
        .env("RPP_GPU", "off")
        .env("RPP_MEMORY_LIMIT", "2g ");
    let stderr = test.warns(&[], || {
        prove_tiny();
        assert_outcomes([1, 0, 0]);
        rpp_p3::stop_engine();
    });
    assert_eq!(stderr.lines().count(), 1, "{stderr}");
}

#[test]
fn a_failed_start_names_the_wrong_variable() {
    Isolated::new().warns(&[], || {
        for name in ["RPP_LOG_LEVEL", "RPP_KERNELS"] {
            set(name, "fastest");
            let cause = Prover::local().unwrap_err().to_string();
            assert!(cause.contains(name) && cause.contains("fastest"), "{cause}");
            set(name, "");
        }
        Prover::local().unwrap();
    });
}

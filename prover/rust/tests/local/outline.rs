//! The engine commits to the traces while the caller still exports the constraints.

use std::fs::File;
use std::os::unix::fs::FileExt;

use p3_batch_stark_08::{ProverData, StarkInstance};
use p3_field_08::{PrimeCharacteristicRing, PrimeField32};
use rpp_p3::Error;
use rpp_p3::v08::Prover;

use crate::isolation::{Isolated, eventually};
use crate::spare::shared;
use crate::v08::circuits::{Counter, Done, F, ON_EVALUATION, PLAIN, config};
use crate::v08::power::{Power, batch, power};

/// The trace is large enough for a second thread to copy it.
const ROWS: usize = 1 << 20;

/// Waits until the engine has overwritten the first cell of the second row, which is 1.
fn await_extension() {
    const OFFSET: u64 = 65_536 + 8;
    let is_overwritten = |path: String| {
        let mut cell = [0; 4];
        let read = File::open(path).and_then(|file| file.read_exact_at(&mut cell, OFFSET));
        read.is_ok() && ![0, F::ONE.to_unique_u32()].contains(&u32::from_le_bytes(cell))
    };
    eventually(|| shared().any(is_overwritten));
}

#[test]
fn the_trace_is_extended_during_a_slow_export() {
    let isolated = Isolated::new().env("RAYON_NUM_THREADS", "2");
    isolated.warns(&[], || {
        let (config, prover) = (config(), Prover::local().unwrap());
        let trace = Counter::trace_with(ROWS);
        // The second proof shows that an invalid trace is still diagnosed.
        let [valid, invalid] = [F::ZERO, F::ONE].map(|start| {
            ON_EVALUATION.set(Some(await_extension));
            let result = prover.prove(&config, &PLAIN, trace.clone(), &[start]);
            rpp_p3::stop_engine();
            result.err()
        });
        assert_eq!(valid, None);
        assert!(matches!(
            invalid,
            Some(Error::Unsatisfied { row: Some(0), .. })
        ));
    });
}

#[test]
fn the_outline_of_a_batch_fits_with_and_without_lookups() {
    let isolated = Isolated::new().env("RAYON_NUM_THREADS", "2");
    isolated.warns(&[], || {
        let (config, prover) = (config(), Prover::local().unwrap());
        for message_width in [0, 1] {
            let tall = Power {
                period: 2,
                ..power(1 << 17)
            };
            let airs: [Power<true>; 2] = [
                tall,
                Power {
                    message_width,
                    ..power(32)
                },
            ];
            batch!(instances, data = &config, &airs);
            prover.prove_batch(&config, &instances, &data).unwrap();
        }
    });
}

//! A later call, whose proof upstream's verifier does not see, refuses whatever a first call refuses.

use std::any::type_name;

use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_field_08::PrimeCharacteristicRing;
use p3_matrix_08::dense::RowMajorMatrix;
use p3_uni_stark_08::verify;
use rpp_p3::Error;

use crate::isolation::Isolated;
use crate::v08::circuits::{Counter, F, PLAIN, ROWS, config, config_with_cap, local};

/// Asserts that its first column has the squares of the second. It can give the export one more constraint than the verifier.
struct TwoFaced {
    exports_more: bool,
}

impl BaseAir<F> for TwoFaced {
    fn width(&self) -> usize {
        2
    }
}

impl<AB: AirBuilder<F = F>> Air<AB> for TwoFaced {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let row = main.current_slice();
        builder.assert_eq(row[0], row[1] * row[1]);
        if self.exports_more && type_name::<AB>().contains("Symbolic") {
            builder.assert_eq(row[1] * row[1], row[0]);
        }
    }
}

#[test]
fn a_wrong_export_is_refused_in_every_call() {
    Isolated::new().warns(&[], || {
        let prove = |exports_more| {
            let cells = (0..ROWS).flat_map(|i| [i * i, i]).map(F::from_usize);
            let trace = RowMajorMatrix::new(cells.collect(), 2);
            local().prove(&config(), &TwoFaced { exports_more }, trace, &[])
        };
        for exports_more in [true, true, false, false, true, true] {
            let refusal = prove(exports_more).err().map(|error| error.code());
            assert_eq!(refusal, exports_more.then_some("rejected"));
        }
    });
}

#[test]
fn an_invalid_trace_is_refused_in_every_call() {
    Isolated::new().warns(&[], || {
        let key = local().setup_uni(config(), PLAIN, ROWS.ilog2() as usize);
        let key = key.unwrap();
        for is_valid in [false, true, true, false] {
            let mut trace = Counter::trace();
            trace.values[2 * 5 + 1] += F::from_bool(!is_valid);
            let by_key = key.prove(&trace, &[F::ZERO]);
            for result in [by_key, local().prove(&config(), &PLAIN, trace, &[F::ZERO])] {
                match result {
                    Ok(proof) if is_valid => verify(&config(), &PLAIN, &proof, &[F::ZERO]).unwrap(),
                    Err(Error::Unsatisfied { row: Some(5), .. }) if !is_valid => {}
                    other => panic!("{is_valid}: {:?}", other.err()),
                }
            }
        }
    });
}

#[test]
fn a_stand_in_does_not_vouch_for_another_configuration() {
    Isolated::new().warns(&[], || {
        let prover = local().like(&config_with_cap(1));
        let prove = |cap| prover.prove(&config_with_cap(cap), &PLAIN, Counter::trace(), &[F::ZERO]);
        assert_eq!([1, 1, 2].map(|cap| prove(cap).is_ok()), [true, true, false]);
    });
}

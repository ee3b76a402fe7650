//! A range check of secret bytes, whose bus is blinded. docs/use/zero-knowledge.md shows its tables.

use p3_air_08::{Air, AirBuilder, BaseAir, WindowAccess};
use p3_field_08::{BasedVectorSpace, PrimeCharacteristicRing};
use p3_lookup_08::{Count, InteractionBuilder};
use p3_matrix_08::dense::RowMajorMatrix;
use rpp_p3::v08::Prover;

use crate::hiding::config;
use crate::v08::circuits::{Challenge, F};

const DEGREE: usize = <Challenge as BasedVectorSpace<F>>::DIMENSION;
const BYTE: usize = 0;
const COUNT: usize = 1;
const SENDS: usize = 2;
const BLINDING: usize = 3;
const WIDTH: usize = BLINDING + DEGREE;

#[derive(Clone)]
enum Table {
    Secrets,
    Bytes,
}

impl<AB: InteractionBuilder<F = F>> Air<AB> for Table {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let (row, next) = (main.current_slice(), main.next_slice());
        let (count, sends): (AB::Expr, AB::Expr) = (row[COUNT].into(), row[SENDS].into());
        builder.when_first_row().assert_one(row[SENDS]);
        builder.when_transition().assert_zero(next[SENDS]);
        let (count, sends) = match self {
            Self::Secrets => {
                builder.assert_one(row[COUNT]);
                (Count::bounded(count, 1), sends)
            }
            Self::Bytes => {
                builder.when_first_row().assert_zero(row[BYTE]);
                let step = next[BYTE] - row[BYTE];
                builder.when_transition().assert_one(step);
                (Count::provided(-count), -sends)
            }
        };
        builder.push_interaction("byte", [row[BYTE]], count);
        let blinding = row[BLINDING..].iter().copied();
        builder.push_interaction("blinding", blinding, Count::bounded(sends, 1));
    }
}

impl BaseAir<F> for Table {
    fn width(&self) -> usize {
        WIDTH
    }
}

/// Returns a trace with these bytes and counts. Its blinding columns are zero.
fn trace(rows: impl Iterator<Item = (u8, usize)>) -> RowMajorMatrix<F> {
    let mut values = Vec::new();
    for (byte, count) in rows {
        let mut row = [F::ZERO; WIDTH];
        row[BYTE] = F::from_u8(byte);
        row[COUNT] = F::from_usize(count);
        row[SENDS] = F::from_bool(values.is_empty());
        values.extend(row);
    }
    RowMajorMatrix::new(values, WIDTH)
}

#[test]
fn a_bus_whose_blinding_columns_are_zero_is_proved() {
    const SECRET: u8 = 173;
    const ROWS: usize = 32;
    let prover = Prover::local().unwrap().with_security_floor(0);
    let tables = [Table::Secrets, Table::Bytes];
    let key = prover.setup(config(DEGREE, 2), tables, &[5, 8]).unwrap();
    let secrets = trace([(SECRET, 1); ROWS].into_iter());
    let bytes = trace((0..=u8::MAX).map(|byte| (byte, ROWS * usize::from(byte == SECRET))));
    let publics = [Vec::new(), Vec::new()];
    let proof = key.prove(&[&secrets, &bytes], &publics).unwrap();
    key.verify(&proof, &publics).unwrap();
}

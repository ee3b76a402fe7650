//! A narrow table with constraints of degree 3 and messages on one bus.

use std::borrow::Cow;

use p3_air_08::{Air, BaseAir, WindowAccess};
use p3_field_08::{Field, PrimeCharacteristicRing};
use p3_lookup_08::InteractionBuilder;
use p3_matrix_08::dense::RowMajorMatrix;

const PERIOD: usize = 32;

/// From the third column on, each cell is a²b + c for the two cells a and b before it. The term c
/// comes from a periodic column as long as there is an unused one, and is 1 after that.
#[derive(Clone)]
pub struct CubicAir {
    pub width: usize,
    /// An even number. Each pair sends a column of this row and receives it from the next.
    pub messages: usize,
    pub periodic: usize,
}

fn periodic_value<F: Field>(column: usize, row: usize) -> F {
    F::from_usize(column * PERIOD + row % PERIOD).cube()
}

impl CubicAir {
    pub fn trace<F: Field>(&self, rows: usize) -> RowMajorMatrix<F> {
        let mut values = F::zero_vec(rows * self.width);
        for (index, row) in values.chunks_mut(self.width).enumerate() {
            row[0] = F::from_usize(index);
            row[1] = F::from_usize(3 * index + 7);
            for column in 2..self.width {
                let term = if column - 2 < self.periodic {
                    periodic_value(column - 2, index)
                } else {
                    F::ONE
                };
                row[column] = row[column - 2].square() * row[column - 1] + term;
            }
        }
        RowMajorMatrix::new(values, self.width)
    }
}

impl<F: Field> BaseAir<F> for CubicAir {
    fn width(&self) -> usize {
        self.width
    }

    fn num_periodic_columns(&self) -> usize {
        self.periodic
    }

    fn periodic_columns(&self) -> Cow<'_, [Vec<F>]> {
        let column = |column| (0..PERIOD).map(|row| periodic_value(column, row)).collect();
        (0..self.periodic).map(column).collect()
    }
}

impl<AB: InteractionBuilder<F: Field>> Air<AB> for CubicAir {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let (row, next) = (main.current_slice(), main.next_slice());
        for (index, cells) in row.windows(3).enumerate() {
            let periodic = builder.periodic_values().get(index);
            let term = periodic.map_or(AB::Expr::ONE, |&value| value.into());
            builder.assert_eq(cells[0] * cells[0] * cells[1] + term, cells[2]);
        }
        for column in 0..self.messages / 2 {
            builder.push_interaction("rows", [row[column]], 1);
            builder.push_interaction("rows", [next[column]], -1);
        }
    }
}

//! A narrow table with constraints of degree 3 and messages on one bus.

use p3_air_08::{Air, BaseAir, WindowAccess};
use p3_field_08::{Field, PrimeCharacteristicRing};
use p3_lookup_08::InteractionBuilder;
use p3_matrix_08::dense::RowMajorMatrix;

/// From the third column on, each cell is a²b + 1 for the two cells a and b before it.
#[derive(Clone)]
pub struct CubicAir {
    pub width: usize,
    /// An even number. Each pair sends a column of this row and receives it from the next.
    pub messages: usize,
}

impl CubicAir {
    pub fn trace<F: Field>(&self, rows: usize) -> RowMajorMatrix<F> {
        let mut values = F::zero_vec(rows * self.width);
        for (index, row) in values.chunks_mut(self.width).enumerate() {
            row[0] = F::from_usize(index);
            row[1] = F::from_usize(3 * index + 7);
            for column in 2..self.width {
                row[column] = row[column - 2].square() * row[column - 1] + F::ONE;
            }
        }
        RowMajorMatrix::new(values, self.width)
    }
}

impl<F> BaseAir<F> for CubicAir {
    fn width(&self) -> usize {
        self.width
    }
}

impl<AB: InteractionBuilder> Air<AB> for CubicAir {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let (row, next) = (main.current_slice(), main.next_slice());
        for cells in row.windows(3) {
            builder.assert_eq(cells[0] * cells[0] * cells[1] + AB::Expr::ONE, cells[2]);
        }
        for column in 0..self.messages / 2 {
            builder.push_interaction("rows", [row[column]], 1);
            builder.push_interaction("rows", [next[column]], -1);
        }
    }
}

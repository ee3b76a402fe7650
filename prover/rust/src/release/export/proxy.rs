//! Wraps the caller's AIR, so that upstream's set-up and verifier do not repeat its symbolic run.

use p3::air::BaseAir;
use p3::field::Field;
use p3::matrix::dense::RowMajorMatrix;

use super::symbolic::Periodic;
use super::{p3, since_08, since_09};

/// An AIR that describes itself as another AIR does. The type `S` decides how it is evaluated.
pub(crate) struct Proxy<'a, F, A, S> {
    pub air: &'a A,
    /// Whether it has the values of the preprocessed columns. Without them, upstream's set-up commits to nothing.
    pub has_values: bool,
    /// The values that replace those of the periodic columns.
    pub periodic: Option<&'a [Vec<F>]>,
    pub state: S,
}

/// An AIR that has only periodic columns. Upstream's default methods derive their other forms.
struct Columns<'a, F>(&'a [Vec<F>]);

impl<F: Field> BaseAir<F> for Columns<'_, F> {
    fn width(&self) -> usize {
        0
    }

    fn num_periodic_columns(&self) -> usize {
        self.0.len()
    }

    fn periodic_columns(&self) -> Periodic<'_, F> {
        self.0.into()
    }
}

/// Calls a method of the AIR that has a proxy's periodic values.
macro_rules! periodic {
    ($proxy:ident.$method:ident($($argument:ident)?)) => {
        match $proxy.periodic {
            Some(columns) => Columns(columns).$method($($argument)?),
            None => $proxy.air.$method($($argument)?),
        }
    };
}

// A method that kept its default would describe another AIR than the caller's.
#[deny(clippy::missing_trait_methods)]
impl<F: Field, A: BaseAir<F>, S: Sync> BaseAir<F> for Proxy<'_, F, A, S> {
    fn width(&self) -> usize {
        self.air.width()
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        self.has_values.then(|| self.air.preprocessed_trace())?
    }

    fn preprocessed_width(&self) -> usize {
        self.air.preprocessed_width()
    }

    fn num_periodic_columns(&self) -> usize {
        self.air.num_periodic_columns()
    }

    fn periodic_columns(&self) -> Periodic<'_, F> {
        self.periodic
            .map_or_else(|| self.air.periodic_columns(), Into::into)
    }

    fn periodic_values(&self, row_index: usize) -> Vec<F> {
        periodic!(self.periodic_values(row_index))
    }

    fn periodic_columns_matrix(&self) -> Option<RowMajorMatrix<F>> {
        periodic!(self.periodic_columns_matrix())
    }

    fn main_next_row_columns(&self) -> Vec<usize> {
        self.air.main_next_row_columns()
    }

    fn preprocessed_next_row_columns(&self) -> Vec<usize> {
        self.air.preprocessed_next_row_columns()
    }

    fn num_constraints(&self) -> Option<usize> {
        self.air.num_constraints()
    }

    fn max_constraint_degree(&self) -> Option<usize> {
        self.air.max_constraint_degree()
    }

    fn num_public_values(&self) -> usize {
        self.air.num_public_values()
    }

    since_08! {
        fn public_boundary_io(&self) -> &[p3::air::BoundaryPublic] {
            self.air.public_boundary_io()
        }

        fn assumes_boolean_trace(&self) -> bool {
            self.air.assumes_boolean_trace()
        }
    }

    since_09! {
        fn periodic_periods(&self) -> Vec<usize> {
            self.air.periodic_periods()
        }

        fn periodic_evaluations<EF: p3::field::ExtensionField<F>>(&self, point: &[EF]) -> Option<Vec<EF>> {
            periodic!(self.periodic_evaluations(point))
        }

        fn periodic_statement(&self) -> Vec<u8> {
            periodic!(self.periodic_statement())
        }

        fn boolean_columns(&self) -> usize {
            self.air.boolean_columns()
        }
    }
}

#[cfg(test)]
mod tests {
    use p3::field::PrimeCharacteristicRing;
    use p3::koala_bear::KoalaBear as F;

    use super::*;
    use crate::base::gates::keep as always;

    /// No method gives its default, or the answer of another method.
    struct Distinct;

    fn column(value: u8) -> Option<RowMajorMatrix<F>> {
        Some(RowMajorMatrix::new_col(vec![F::from_u8(value)]))
    }

    /// Implements every method with its answer, and declares a test that asks a proxy for that answer.
    macro_rules! answers {
        ($($gate:ident { $($name:ident $(<$generic:ident>)? ($($argument:expr => $kind:ty)?) -> $output:ty = $answer:expr;)* })*) => {
            #[deny(clippy::missing_trait_methods)]
            impl BaseAir<F> for Distinct {
                $($gate! {
                    $(fn $name $(<$generic: p3::field::ExtensionField<F>>)? (&self $(, _: $kind)?) -> $output { $answer })*
                })*
            }

            #[test]
            fn a_proxy_forwards_every_method() {
                let proxy = Proxy { air: &Distinct, has_values: true, periodic: None, state: () };
                $($gate! {
                    $(assert_eq!(
                        format!("{:?}", BaseAir::<F>::$name(&proxy $(, $argument)?)),
                        format!("{:?}", Distinct.$name($($argument)?)),
                        stringify!($name)
                    );)*
                })*
            }
        };
    }

    answers! {
        always {
            width() -> usize = 1;
            preprocessed_trace() -> Option<RowMajorMatrix<F>> = column(2);
            preprocessed_width() -> usize = 3;
            num_periodic_columns() -> usize = 4;
            periodic_columns() -> Periodic<'_, F> = Periodic::from_iter([vec![F::from_u8(5)]]);
            periodic_values(0 => usize) -> Vec<F> = vec![F::from_u8(6)];
            periodic_columns_matrix() -> Option<RowMajorMatrix<F>> = column(7);
            main_next_row_columns() -> Vec<usize> = vec![8];
            preprocessed_next_row_columns() -> Vec<usize> = vec![9];
            num_constraints() -> Option<usize> = Some(10);
            max_constraint_degree() -> Option<usize> = Some(11);
            num_public_values() -> usize = 12;
        }
        since_08 {
            public_boundary_io() -> &[p3::air::BoundaryPublic] =
                const { &[p3::air::BoundaryPublic::new(13, p3::air::BoundaryEnd::Last, 14)] };
            assumes_boolean_trace() -> bool = true;
        }
        since_09 {
            periodic_periods() -> Vec<usize> = vec![15];
            periodic_evaluations<EF>(&[F::ONE] => &[EF]) -> Option<Vec<EF>> = Some(vec![EF::from_u8(16)]);
            periodic_statement() -> Vec<u8> = vec![17];
            boolean_columns() -> usize = 18;
        }
    }

    #[test]
    fn a_proxy_can_withhold_the_preprocessed_values() {
        let proxy = Proxy {
            air: &Distinct,
            has_values: false,
            periodic: None,
            state: (),
        };
        assert!(BaseAir::<F>::preprocessed_trace(&proxy).is_none());
    }
}

//! The AIR that upstream's verifier gets.
//!
//! The verifier runs an AIR symbolically only to find the size of its quotient. The export or upstream's prover has found
//! that size by upstream's own rule, so one constraint of the right degree replaces that run. The verifier still
//! evaluates all of the caller's constraints on the opened values.

use p3::air::symbolic::{BaseEntry, SymbolicAirBuilder, SymbolicExpression, SymbolicVariable};
use p3::air::{Air, AirBuilder};
use p3::field::{ExtensionField, Field, PrimeCharacteristicRing};
use p3::lookup::InteractionSymbolicBuilder;
use p3::uni_stark::{StarkGenericConfig, Val, VerifierConstraintFolder};

use super::facts::VerifierConstraintFolderWithLookups;
use super::p3;
use super::proxy::Proxy;
use crate::export::quotient::Quotient;

/// The degree of the constraint that replaces the symbolic run. Without it, the caller's AIR runs.
pub(crate) struct Degree(Option<u64>);

pub(crate) type VerifiedAir<'a, F, A> = Proxy<'a, F, A, Degree>;

impl<'a, F: Field, A> VerifiedAir<'a, F, A> {
    /// Wraps the AIR of a table that has so many degree bits in the proof.
    pub(crate) fn new(air: &'a A, quotient: Option<&Quotient>, degree_bits: usize) -> Self {
        Self {
            air,
            has_values: true,
            periodic: None,
            state: Degree(quotient.and_then(|quotient| quotient.least_degree(degree_bits))),
        }
    }

    /// Wraps the AIRs of a batch. The proof may have the degree bits of another number of tables.
    pub(crate) fn batch(
        airs: impl IntoIterator<Item = &'a A>,
        quotients: &[Quotient],
        degree_bits: &[usize],
    ) -> Vec<Self> {
        let wrap = |(table, air)| {
            let bits = degree_bits.get(table).copied().unwrap_or(0);
            Self::new(air, quotients.get(table), bits)
        };
        airs.into_iter().enumerate().map(wrap).collect()
    }

    fn eval_symbolically<AB>(&self, builder: &mut AB)
    where
        AB: AirBuilder<F = F, Expr = SymbolicExpression<F>>,
        A: Air<AB>,
    {
        let Degree(Some(degree)) = self.state else {
            return self.air.eval(builder);
        };
        let cell = SymbolicVariable::<F>::new(BaseEntry::Main { offset: 0 }, 0);
        builder.assert_zero(SymbolicExpression::from(cell).exp_u64(degree));
    }
}

impl<F: Field, A: Air<SymbolicAirBuilder<F>>> Air<SymbolicAirBuilder<F>> for VerifiedAir<'_, F, A> {
    fn eval(&self, builder: &mut SymbolicAirBuilder<F>) {
        self.eval_symbolically(builder);
    }
}

impl<F: Field, EF: ExtensionField<F>, A> Air<InteractionSymbolicBuilder<F, EF>>
    for VerifiedAir<'_, F, A>
where
    A: Air<InteractionSymbolicBuilder<F, EF>>,
{
    fn eval(&self, builder: &mut InteractionSymbolicBuilder<F, EF>) {
        self.eval_symbolically(builder);
    }
}

impl<'b, SC: StarkGenericConfig, A> Air<VerifierConstraintFolder<'b, SC>>
    for VerifiedAir<'_, Val<SC>, A>
where
    A: Air<VerifierConstraintFolder<'b, SC>>,
{
    fn eval(&self, builder: &mut VerifierConstraintFolder<'b, SC>) {
        self.air.eval(builder);
    }
}

impl<'b, SC: StarkGenericConfig, A> Air<VerifierConstraintFolderWithLookups<'b, SC>>
    for VerifiedAir<'_, Val<SC>, A>
where
    A: Air<VerifierConstraintFolderWithLookups<'b, SC>>,
{
    fn eval(&self, builder: &mut VerifierConstraintFolderWithLookups<'b, SC>) {
        self.air.eval(builder);
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

    use p3::air::symbolic::AirLayout;
    use p3::air::{BaseAir, WindowAccess};
    use p3::koala_bear::KoalaBear as F;
    use p3::lookup::{InteractionBuilder, LogUpGadget, Lookups};

    use super::super::symbolic::{Periodic, log_chunks};
    use super::*;
    use crate::base::tolerant::call_tolerantly;

    type EF = p3::field::extension::BinomialExtensionField<F, 4>;

    /// Multiplies a power of a cell by a power of a periodic column, and may send a power of that cell.
    #[derive(Debug)]
    struct Powers {
        cell: u64,
        periodic: u64,
        message: u64,
        hint: Option<usize>,
        runs: AtomicUsize,
    }

    impl BaseAir<F> for Powers {
        fn width(&self) -> usize {
            1
        }

        fn num_periodic_columns(&self) -> usize {
            usize::from(self.periodic > 0)
        }

        fn periodic_columns(&self) -> Periodic<'_, F> {
            Periodic::from_iter((self.periodic > 0).then(|| vec![F::ONE, F::TWO]))
        }

        fn max_constraint_degree(&self) -> Option<usize> {
            self.hint
        }
    }

    impl Powers {
        fn assert_product<AB: AirBuilder<F = F>>(&self, builder: &mut AB) -> AB::Expr {
            self.runs.fetch_add(1, Relaxed);
            let cell: AB::Expr = builder.main().current_slice()[0].into();
            let periodic = builder.periodic_values().first();
            let periodic = periodic.map_or(AB::Expr::ONE, |&value| value.into());
            builder.assert_zero(cell.exp_u64(self.cell) * periodic.exp_u64(self.periodic));
            cell
        }
    }

    impl Air<SymbolicAirBuilder<F>> for Powers {
        fn eval(&self, builder: &mut SymbolicAirBuilder<F>) {
            self.assert_product(builder);
        }
    }

    impl Air<InteractionSymbolicBuilder<F, EF>> for Powers {
        fn eval(&self, builder: &mut InteractionSymbolicBuilder<F, EF>) {
            let cell = self.assert_product(builder);
            if self.message > 0 {
                builder.push_interaction("bus", [cell.exp_u64(self.message)], 1);
            }
        }
    }

    /// Checks that a rule of upstream gives the same size with the wrapper, which must not run the AIR.
    fn compare(air: &Powers, rule: impl Fn(&VerifiedAir<'_, F, Powers>, usize, usize) -> usize) {
        for (log_height, is_zk) in [(1, 0), (1, 1), (2, 0), (2, 1), (9, 0), (9, 1)] {
            let (height, bits) = (1 << log_height, log_height + is_zk);
            let log_chunks = rule(&VerifiedAir::new(air, None, bits), height, is_zk);
            let quotient = Quotient {
                log_height,
                log_chunks,
                is_zk,
            };
            air.runs.store(0, Relaxed);
            let found = rule(&VerifiedAir::new(air, Some(&quotient), bits), height, is_zk);
            assert_eq!(found, log_chunks, "{air:?}, {height} rows, is_zk {is_zk}");
            assert!(log_height == 1 || air.runs.load(Relaxed) == 0);
            assert_eq!(quotient.least_degree(bits + 1), None);
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "there are too many cases")]
    fn both_verifiers_find_the_same_quotient_without_running_the_air() {
        let pairs = (0..11).flat_map(|cell| [0, 1, 4].map(|periodic| (cell, periodic)));
        for (cell, periodic) in pairs {
            let degree = (cell + periodic) as usize;
            let hints = [None, Some(degree), Some(degree + 5)];
            for (hint, message) in hints.into_iter().flat_map(|h| [0, 1, 5].map(|m| (h, m))) {
                let air = Powers {
                    cell,
                    periodic,
                    message,
                    hint,
                    runs: AtomicUsize::new(0),
                };
                let (layout, gadget) = (AirLayout::from_air(&air), LogUpGadget::new());
                compare(&air, |air, height, is_zk| {
                    let rule = p3::uni_stark::get_log_num_quotient_chunks::<F, _>;
                    log_chunks!(rule, air, layout, height, is_zk)
                });
                let from_air = Lookups::<F>::from_air::<EF, Powers>;
                let lookups = call_tolerantly!(from_air, (&air) => Lookups<F>).unwrap();
                compare(&air, |air, height, is_zk| {
                    let rule =
                        p3::batch_stark::symbolic::get_log_num_quotient_chunks::<F, EF, _, _>;
                    log_chunks!(rule, air, layout, height, &lookups, is_zk, &gadget)
                });
            }
        }
    }
}

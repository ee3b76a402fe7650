//! Has upstream derive the lookups of a batch, with one symbolic run of each AIR that also serves the export.

use std::sync::{Mutex, PoisonError};

use p3::air::Air;
use p3::air::symbolic::SymbolicExpressionExt;
use p3::batch_stark::ProverData;
use p3::field::{Algebra, ExtensionField, Field};
use p3::lookup::InteractionSymbolicBuilder;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::export::batch;
use super::export::constraints::{Constraints, assert_sums};
use super::export::proxy::Proxy;
use super::export::table::Arguments;
use super::p3;
use super::symbolic::since_07;
use crate::Error;
use crate::base::tolerant::call_tolerantly;
use crate::format::definition::Table;

/// The last two arguments of upstream's `from_airs_and_degrees_with_lookup_budgets`.
pub(crate) type LookupBudgets = (Vec<usize>, usize);

/// The constraints of an AIR, from its first symbolic run until its export.
pub(crate) struct Recording<F, EF>(Mutex<Option<Constraints<F, EF>>>);

/// An AIR that withholds its preprocessed values, and runs only once.
///
/// Upstream takes the lookups from its first run of an AIR. Its later runs only find the degree of the constraints.
///
/// The first run has no permutation columns, so constraints that exist only with such columns are not recorded.
pub(crate) type RecordedAir<'a, SC, A> =
    Proxy<'a, A, Recording<Val<SC>, <SC as StarkGenericConfig>::Challenge>>;

impl<F: Field, EF: ExtensionField<F>, A> Air<InteractionSymbolicBuilder<F, EF>>
    for Proxy<'_, A, Recording<F, EF>>
where
    SymbolicExpressionExt<F, EF>: Algebra<EF>,
    A: Air<InteractionSymbolicBuilder<F, EF>>,
{
    fn eval(&self, builder: &mut InteractionSymbolicBuilder<F, EF>) {
        let mut recorded = self.state.0.lock().unwrap_or_else(PoisonError::into_inner);
        match &*recorded {
            Some(constraints) => assert_sums(builder, &constraints.base, &constraints.extension),
            None => {
                self.air.eval(builder);
                *recorded = Some(batch::constraints_of(builder));
            }
        }
    }
}

/// Wraps the AIRs of a batch for `derive_lookups` and `export_recorded`.
pub(crate) fn record<SC: StarkGenericConfig, A>(airs: &[A]) -> Vec<RecordedAir<'_, SC, A>> {
    let wrap = |air| Proxy {
        air,
        has_values: false,
        state: Recording(Mutex::new(None)),
    };
    airs.iter().map(wrap).collect()
}

/// Has upstream derive the lookups of a batch, and returns its data without preprocessed columns.
pub(crate) fn derive_lookups<SC, A>(
    config: &SC,
    airs: &[RecordedAir<'_, SC, A>],
    degree_bits: &[usize],
    #[allow(unused_variables, reason = "Plonky3 0.6 has no budgets")] budgets: Option<
        &LookupBudgets,
    >,
) -> Result<ProverData<SC>, Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    since_07! {
        if let Some((overrides, log_blowup)) = budgets {
            let upstream = ProverData::<SC>::from_airs_and_degrees_with_lookup_budgets::<RecordedAir<'_, SC, A>>;
            return call_tolerantly!(upstream, (config, airs, degree_bits, &overrides[..], *log_blowup) => ProverData<SC>);
        }
    }
    let upstream = ProverData::<SC>::from_airs_and_degrees::<RecordedAir<'_, SC, A>>;
    call_tolerantly!(upstream, (config, airs, degree_bits) => ProverData<SC>)
}

/// Exports a table with the constraints that `derive_lookups` has recorded.
pub(crate) fn export_recorded<SC, A>(
    airs: &[RecordedAir<'_, SC, A>],
    table: &Arguments<'_, Val<SC>, A>,
    is_zk: usize,
) -> Result<Table, Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let Recording(recorded) = &airs[table.position].state;
    let recorded = recorded
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .take();
    match recorded {
        Some(constraints) => batch::export_constraints::<SC, A>(table, constraints, is_zk),
        None => batch::export::<SC, A>(table, is_zk),
    }
}

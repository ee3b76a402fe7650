//! Has upstream derive the lookups of a batch, with symbolic runs that also serve the export.

use std::mem::replace;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;

use p3::air::Air;
use p3::air::symbolic::{AirLayout, SymbolicExpressionExt};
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
use crate::base::freeing::Postponement;
use crate::base::panics::guarded;
use crate::base::tolerant::call_tolerantly;
use crate::format::definition::Table;

/// The last two arguments of upstream's `from_airs_and_degrees_with_lookup_budgets`.
pub(crate) type LookupBudgets = (Vec<usize>, usize);

/// An AIR may need more stack than a new thread has by default. Only the pages that it uses take memory.
const AIR_STACK_BYTES: usize = 256 << 20;

/// The constraints of an AIR, from its first symbolic run until its export.
pub(crate) struct Recording<F, EF>(Mutex<State<F, EF>>);

enum State<F, EF> {
    Empty,
    Recorded(Constraints<F, EF>),
    /// Every further run evaluates the AIR.
    Off,
}

impl<F, EF> Recording<F, EF> {
    fn lock(&self) -> MutexGuard<'_, State<F, EF>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Ends the recording, and returns its constraints.
    fn stop(&self) -> Option<Constraints<F, EF>> {
        match replace(&mut *self.lock(), State::Off) {
            State::Recorded(constraints) => Some(constraints),
            State::Empty | State::Off => None,
        }
    }
}

/// An AIR that withholds its preprocessed values, and runs only once for upstream.
///
/// Upstream takes the lookups from its first run of an AIR. Its later runs only find the degree of the constraints.
pub(crate) type RecordedAir<'a, SC, A> =
    Proxy<'a, Val<SC>, A, Recording<Val<SC>, <SC as StarkGenericConfig>::Challenge>>;

impl<F: Field, EF: ExtensionField<F>, A> Air<InteractionSymbolicBuilder<F, EF>>
    for Proxy<'_, F, A, Recording<F, EF>>
where
    SymbolicExpressionExt<F, EF>: Algebra<EF>,
    A: Air<InteractionSymbolicBuilder<F, EF>>,
{
    fn eval(&self, builder: &mut InteractionSymbolicBuilder<F, EF>) {
        let mut state = self.state.lock();
        match &*state {
            State::Empty => {
                self.air.eval(builder);
                *state = State::Recorded(batch::constraints_of(builder));
            }
            State::Recorded(recorded) => assert_sums(builder, &recorded.base, &recorded.extension),
            State::Off => self.air.eval(builder),
        }
    }
}

/// Wraps the AIRs of a batch for `derive_lookups` and `export_recorded`.
pub(crate) fn record<SC: StarkGenericConfig, A>(airs: &[A]) -> Vec<RecordedAir<'_, SC, A>> {
    let wrap = |air| Proxy {
        air,
        has_values: false,
        periodic: None,
        state: Recording(Mutex::new(State::Empty)),
    };
    airs.iter().map(wrap).collect()
}

/// Has upstream derive the lookups of a batch, and returns its data without preprocessed columns.
///
/// Upstream's first run of an AIR has no permutation columns, and an AIR can assert more once it finds them. An AIR with
/// lookups therefore runs again, with the columns of its proofs, and the export gets the constraints of that run.
///
/// With `runs_ahead`, another thread makes the second runs during the first, with the columns of one lookup. Such a run
/// counts only if it uses no permutation column and has the degrees of the first.
pub(crate) fn derive_lookups<SC, A>(
    config: &SC,
    airs: &[RecordedAir<'_, SC, A>],
    degree_bits: &[usize],
    budgets: Option<&LookupBudgets>,
    runs_ahead: bool,
) -> Result<ProverData<SC>, Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let _freeing = Postponement::begin();
    let run = |air: &A, lookups| batch::evaluate(air, AirLayout::from_air(air), lookups);
    let (data, early_runs) = thread::scope(|scope| {
        let run_all =
            || Vec::from_iter(airs.iter().map(|proxy| guarded(|| run(proxy.air, 1)).ok()));
        let start = || {
            thread::Builder::new()
                .stack_size(AIR_STACK_BYTES)
                .spawn_scoped(scope, run_all)
        };
        let helper = runs_ahead.then(start).and_then(Result::ok);
        let data = call_upstream(config, airs, degree_bits, budgets);
        (data, helper.and_then(|helper| helper.join().ok()))
    });
    let (data, mut early_runs) = (data?, early_runs.into_iter().flatten());
    for (proxy, lookups) in airs.iter().zip(&data.common.lookups) {
        let mut early = early_runs.next().flatten();
        if lookups.is_empty() {
            early.into_iter().for_each(Constraints::discard);
            continue;
        }
        let first = proxy.state.stop();
        let assumed = first.as_ref().map(Constraints::degrees);
        let agreeing =
            early.take_if(|early| assumed == Some(early.degrees()) && early.are_in_base_field());
        first
            .into_iter()
            .chain(early)
            .for_each(Constraints::discard);
        let constraints = agreeing.unwrap_or_else(|| run(proxy.air, lookups.len()));
        if assumed != Some(constraints.degrees()) {
            // Upstream has packed the lookups for other degrees than it would have found.
            airs.iter().for_each(|proxy| drop(proxy.state.stop()));
            return call_upstream(config, airs, degree_bits, budgets);
        }
        *proxy.state.lock() = State::Recorded(constraints);
    }
    Ok(data)
}

fn call_upstream<SC, A>(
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
    match airs[table.position].state.stop() {
        Some(constraints) => batch::export_constraints::<SC, A>(table, constraints, is_zk),
        None => batch::export::<SC, A>(table, is_zk),
    }
}

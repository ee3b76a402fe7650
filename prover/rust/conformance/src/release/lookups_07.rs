//! The interfaces for lookups and periodic columns from release 0.7 on.

use std::borrow::Cow;

use super::p3::lookup::{Count, InteractionBuilder};

pub(super) type Periodic<'a, F> = Cow<'a, [Vec<F>]>;

pub(super) fn push_exclusive<AB: InteractionBuilder>(
    builder: &mut AB,
    bus: &str,
    branches: impl Iterator<Item = (AB::Expr, Count<AB::Expr>, Vec<AB::Expr>)>,
) {
    builder.push_exclusive_interaction(bus, branches);
}

/// Expands to the prover's data of a batch.
macro_rules! prover_data {
    ($config:expr, $airs:expr, $heights:expr, $case:expr) => {{
        let budgets: Vec<_> = $case.tables.iter().map(|t| t.lookup_budget).collect();
        p3::batch_stark::ProverData::from_airs_and_degrees_with_lookup_budgets(
            $config,
            $airs,
            $heights,
            &budgets,
            $case.scheme.log_blowup,
        )
    }};
}

pub(super) use prover_data;

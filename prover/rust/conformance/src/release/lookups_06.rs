//! The interfaces for lookups and periodic columns in release 0.6.

use super::p3::lookup::{Count, InteractionBuilder};

pub(super) type Periodic<'a, F> = Vec<Vec<F>>;

/// This release has no exclusive lookups, so each branch is a lookup that its flag switches on.
pub(super) fn push_exclusive<AB: InteractionBuilder>(
    builder: &mut AB,
    bus: &str,
    branches: impl Iterator<Item = (AB::Expr, Count<AB::Expr>, Vec<AB::Expr>)>,
) {
    for (flag, count, fields) in branches {
        let (count, weight) = count.into_parts();
        builder.push_interaction(bus, fields, Count::bounded(flag * count, weight));
    }
}

/// Expands to the prover's data of a batch. This release has no budgets for lookups.
macro_rules! prover_data {
    ($config:expr, $airs:expr, $heights:expr, $case:expr) => {
        p3::batch_stark::ProverData::from_airs_and_degrees($config, $airs, $heights)
    };
}

pub(super) use prover_data;

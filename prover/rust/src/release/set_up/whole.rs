//! Has the engine make upstream's whole prover data.
//!
//! These functions return `None` if upstream must make the set-up. That is silent unless the engine has
//! failed, because upstream or the later proof reports whatever is wrong with the circuit.

use p3::air::symbolic::{SymbolicAirBuilder, SymbolicExpressionExt};
use p3::air::{Air, BaseAir};
use p3::batch_stark::ProverData;
use p3::field::Algebra;
use p3::lookup::{InteractionSymbolicBuilder, Lookup};
use p3::uni_stark::{PreprocessedProverData, PreprocessedVerifierKey, StarkGenericConfig, Val};

use super::circuit::{Export, SetUp, global};
use super::commitment::{self, Restore};
use super::export::fields::words;
use super::export::pcs_types::Committed;
use super::export::table::matrix_checksum;
use super::export::uni;
use super::lookups::{LookupBudgets, derive_lookups, export_recorded, record};
use super::p3;
use crate::base::checksum::checksum;
use crate::base::settings;
use crate::base::statistics::record_set_up;
use crate::export::call::return_freed_columns;
use crate::export::reading::Reading;
use crate::format::definition::encode;
use crate::format::scheme::Kind;
use crate::set_up::policy;
use crate::transport::engine;

/// Returns what upstream's `setup_preprocessed` returns.
#[track_caller]
pub(crate) fn uni<SC: StarkGenericConfig, A: Air<SymbolicAirBuilder<Val<SC>>>>(
    config: &SC,
    air: &A,
    degree_bits: usize,
) -> Option<(PreprocessedProverData<SC>, PreprocessedVerifierKey<SC>)> {
    let bits = [degree_bits];
    let (set_up, restore) = SetUp::whole(config, std::slice::from_ref(air), &bits, Kind::Uni)?;
    let (commitment, prover_data) =
        set_up.commit(restore, &[&[]], &|table| uni::export::<SC, A>(table, 0))?;
    let width = air.preprocessed_width();
    let key = PreprocessedVerifierKey {
        width,
        degree_bits,
        commitment: commitment.clone(),
    };
    let data = PreprocessedProverData {
        width,
        degree_bits,
        commitment,
        prover_data,
    };
    Some((data, key))
}

/// Returns what upstream's constructors of `ProverData` return.
#[track_caller]
pub(crate) fn batch<SC, A>(
    config: &SC,
    airs: &[A],
    degree_bits: &[usize],
    budgets: Option<&LookupBudgets>,
) -> Option<ProverData<SC>>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let (set_up, restore) = SetUp::whole(config, airs, degree_bits, Kind::Batch)?;
    let recorded = record::<SC, A>(airs);
    let mut data = derive_lookups(config, &recorded, degree_bits, budgets, false).ok()?;
    let lookups = Vec::from_iter(data.common.lookups.iter().map(|lookups| &lookups[..]));
    let (commitment, tree) = set_up.commit(restore, &lookups, &|table| {
        export_recorded::<SC, A>(&recorded, table, 0)
    })?;
    data.common.preprocessed = Some(global::<SC, A>(airs, degree_bits, commitment));
    data.prover_only.preprocessed_prover_data = Some(tree);
    Some(data)
}

impl<'a, SC: StarkGenericConfig, A: BaseAir<Val<SC>>> SetUp<'a, SC, A> {
    /// Decides whether the engine makes upstream's whole data, without evaluating an AIR.
    ///
    /// A hiding configuration has no `Restore`. Its salts must come from its own generator, or a verifier
    /// that repeats the set-up with the same seed would get another key.
    fn whole(
        config: &'a SC,
        airs: &'a [A],
        degree_bits: &'a [usize],
        kind: Kind,
    ) -> Option<(Self, Restore<SC>)> {
        let restore = commitment::restorer::<SC>()?;
        if !settings::engine_is_on() || airs.iter().all(|air| air.preprocessed_width() == 0) {
            return None;
        }
        let set_up = Self::new(config, airs, degree_bits, kind, Reading::default()).ok()?;
        policy::wants_engine(&set_up.outline().ok()?, &set_up.build()).then_some((set_up, restore))
    }

    /// Has the engine make upstream's whole data.
    #[track_caller]
    fn commit(
        &self,
        restore: Restore<SC>,
        lookups: &[&[Lookup<Val<SC>>]],
        export: &Export<'_, Val<SC>, A>,
    ) -> Option<Committed<SC>> {
        let _span = tracing::info_span!("set up with rpp-node").entered();
        let (outline, values) = (self.outline().ok()?, self.values().ok()?);
        let (circuit, tables) = self.export(lookups, export).ok()?;
        let checksums = Vec::from_iter(values.iter().map(matrix_checksum));
        let encoded = encode(&outline, &circuit, &tables, checksum(&checksums));

        let layout = commitment::Layout {
            log_blowup: self.parameters.log_blowup as usize,
            cap_height: circuit.hashing.cap_heights[0] as usize,
            suite: self.parameters.suite,
            node_constants: circuit.hashing.permutations.get(1),
        };
        let rows = || values.iter().map(|matrix| words(&matrix.values)).collect();
        let result = restore(self.config, layout, &values, &|parts| {
            engine::commit(&encoded, self.threads, &rows, parts)
        });
        drop(values);
        return_freed_columns(&outline);
        match &result {
            Ok(_) => record_set_up(),
            Err(error) => policy::fall_back(error),
        }
        result.ok()
    }
}

//! A call of batch-stark's prover.

use p3::air::Air;
use p3::air::symbolic::{AirLayout, SymbolicExpressionExt};
use p3::batch_stark::symbolic::get_log_num_quotient_chunks;
use p3::batch_stark::{ProverData, StarkInstance};
use p3::field::Algebra;
use p3::lookup::{InteractionSymbolicBuilder, LogUpGadget, LookupProtocol};
use p3::uni_stark::{StarkGenericConfig, Val};

use super::constraints::Constraints;
use super::symbolic::{IS_06, log_chunks};
use super::table::{Arguments, Trace, encode_commitment};
use super::{CAN_DEADLOCK, config, copies, p3, preprocessed};
use crate::call::{Call, guarded};
use crate::deadlock::Risk;
use crate::erased::Erased;
use crate::fallback::Fallback;
use crate::format::definition::{Outline, Table};
use crate::format::scheme::{Hashing, Kind};
use crate::masking::Masking;
use crate::reading::Reading;
use crate::weakness::LookupWidths;
use crate::{Error, one_thread};

/// The arguments of `prove_batch`.
pub(crate) struct Batch<'a, SC: StarkGenericConfig, A> {
    pub config: &'a SC,
    pub instances: &'a [StarkInstance<'a, SC, A>],
    pub prover_data: &'a ProverData<SC>,
    pub reading: Reading,
}

impl<SC: StarkGenericConfig, A> Batch<'_, SC, A> {
    /// Returns the AIRs and the public values as the verifier takes them.
    pub(crate) fn verifier_inputs(&self) -> (Vec<A>, Vec<Vec<Val<SC>>>)
    where
        A: Clone,
    {
        let instances = self.instances.iter();
        instances
            .map(|instance| (instance.air.clone(), instance.public_values.clone()))
            .unzip()
    }

    /// Runs upstream's prover after a fallback, on one thread if it could otherwise deadlock.
    ///
    /// # Safety
    ///
    /// Everything that `prove` uses, apart from this call's configuration, must be `Sync`.
    pub(crate) unsafe fn run_upstream<T>(
        &self,
        fallback: &Fallback,
        prove: impl FnOnce() -> T,
    ) -> T {
        let risk = self.deadlock_risk().zip(fallback.error.as_deref());
        if risk.is_some_and(|(risk, error)| risk.needs_one_thread(error)) {
            // SAFETY: Inside a pool, this branch needs a configuration of upstream's own types, which are
            // `Sync` and give a proof that is `Send`. The caller vouches for the other arguments.
            unsafe { one_thread::run(prove) }
        } else {
            prove()
        }
    }

    /// Returns the risk that upstream's prover deadlocks in this call, if there is one.
    fn deadlock_risk(&self) -> Option<Risk> {
        let locks = CAN_DEADLOCK && self.config.is_zk() != 0;
        if !locks || config::pool_size()? == 1 {
            return None;
        }
        if one_thread::is_in_pool() && !config::is_upstreams(self.config) {
            return Some(Risk::Unavoidable);
        }
        Some(Risk::Avoidable)
    }

    fn check_prover_data(&self) -> Result<(), Error> {
        let ProverData {
            common,
            prover_only,
        } = self.prover_data;
        let tables = self.instances.len();
        if tables == 0 {
            return Err(Error::invalid("the batch has no tables"));
        }
        let has_key =
            prover_only.preprocessed_prover_data.is_some() || self.reading.handle().is_some();
        let preprocessed_fits = common
            .preprocessed
            .as_ref()
            .is_none_or(|global| global.instances.len() == tables && has_key);
        if common.lookups.len() != tables || !preprocessed_fits {
            return Err(Error::invalid(
                "the prover's data does not belong to this batch",
            ));
        }
        Ok(())
    }

    /// Returns all tables, or no table if the prover's data does not fit them.
    fn usable_tables(&self) -> impl Iterator<Item = Arguments<'_, Val<SC>, A>> {
        let count = self
            .check_prover_data()
            .map_or(0, |()| self.instances.len());
        (0..count).map(|position| self.table(position))
    }

    /// Returns one table. The prover's data must have passed its check.
    fn table(&self, position: usize) -> Arguments<'_, Val<SC>, A> {
        let (instance, common) = (&self.instances[position], &self.prover_data.common);
        let global = common.preprocessed.as_ref();
        let preprocessed = global.and_then(|global| global.instances[position].as_ref());
        Arguments {
            position,
            air: instance.air,
            trace: Trace::of(instance.trace),
            public_values: &instance.public_values,
            preprocessed: preprocessed.map(|meta| (meta.width, meta.degree_bits)),
            lookups: &common.lookups[position],
        }
    }
}

impl<SC, A> Call for Batch<'_, SC, A>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    fn outline(&self) -> Result<Outline<'_>, Error> {
        let parameters = config::parameters(self.config, &self.reading, Kind::Batch)?;
        self.check_prover_data()?;
        let shapes = (0..self.instances.len()).map(|i| self.table(i).shape(&parameters));
        let shapes = shapes.collect::<Result<_, _>>()?;
        Ok(Outline { parameters, shapes })
    }

    fn tables(&self) -> Result<Vec<Table>, Error> {
        let is_zk = self.config.is_zk();
        let tables = (0..self.instances.len()).map(|i| {
            guarded(|| export::<SC, A>(&self.table(i), is_zk)).map_err(|panic| {
                Error::invalid(format!("table {i}: evaluating the AIR panicked: {panic}"))
            })?
        });
        tables.collect()
    }

    fn hashing(&self) -> Result<Hashing, Error> {
        config::hashing(self.config, &self.reading)
    }

    fn commitment(&self) -> Result<Vec<u8>, Error> {
        let preprocessed = self.prover_data.common.preprocessed.as_ref();
        let parameters = || config::parameters(self.config, &self.reading, Kind::Batch);
        encode_commitment(preprocessed.map(|global| &global.commitment), parameters)
    }

    fn masking(&self) -> Option<Masking> {
        config::masking(
            self.config,
            self.usable_tables().map(|table| table.masked()),
        )
    }

    fn lookups(&self) -> Vec<LookupWidths<'_>> {
        self.usable_tables()
            .flat_map(Arguments::lookup_widths)
            .collect()
    }

    fn upstream_defect(&self) -> Option<String> {
        let log_chunks = |position| {
            let (table, is_zk, gadget) = (
                self.table(position),
                self.config.is_zk(),
                LogUpGadget::new(),
            );
            let (layout, height) = (table.layout(), table.trace.height);
            let rule = get_log_num_quotient_chunks::<_, SC::Challenge, _, _>;
            log_chunks!(
                rule,
                table.air,
                layout,
                height,
                table.lookups,
                is_zk,
                &gadget
            )
        };
        let in_lookup = self.usable_tables().find_map(|table| table.lookup_defect());
        in_lookup.or_else(|| config::quotient_defect(self, &log_chunks))
    }

    fn is_committed(&self, table: usize) -> bool {
        let global = self.prover_data.common.preprocessed.as_ref();
        let meta = global.and_then(|global| global.instances[table].as_ref());
        let data = self
            .prover_data
            .prover_only
            .preprocessed_prover_data
            .as_ref();
        meta.zip(data).is_some_and(|(meta, data)| {
            preprocessed::is_committed(self.config, &self.table(table), data, meta.matrix_index)
        })
    }

    fn preprocessed(&self, table: usize) -> Result<Option<(usize, Vec<u32>)>, Error> {
        self.table(table).preprocessed_values()
    }

    fn preprocessed_checksum(&self, table: usize) -> Option<u64> {
        self.table(table).preprocessed_checksum()
    }

    fn preprocessed_salts(&self) -> Result<Vec<Vec<u32>>, Error> {
        let parameters = self.outline()?.parameters;
        let salts = |data| copies::salt_words::<SC>(Erased::new(data), &parameters);
        let data = &self.prover_data.prover_only.preprocessed_prover_data;
        data.as_ref().map_or(Ok(Vec::new()), salts)
    }

    fn preprocessed_nodes(&self, depth: usize) -> Option<Vec<u32>> {
        let data = &self.prover_data.prover_only.preprocessed_prover_data;
        let data = Erased::new(data.as_ref()?);
        copies::level::<SC>(data, &self.outline().ok()?.parameters, depth)
    }

    fn converts(&self) -> bool {
        IS_06
    }

    fn reading(&self) -> &Reading {
        &self.reading
    }

    fn pool_size(&self) -> Option<usize> {
        config::pool_size()
    }
}

/// Evaluates the AIR of a table symbolically.
pub(super) fn export<SC, A>(table: &Arguments<'_, Val<SC>, A>, is_zk: usize) -> Result<Table, Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let (layout, lookups, gadget) = (table.layout(), table.lookups, LogUpGadget::new());
    // An AIR that reads the permutation trace must find it, although it is then unsupported.
    let accumulators = usize::from(!lookups.is_empty());
    let mut builder = InteractionSymbolicBuilder::new(AirLayout {
        permutation_width: lookups.len() + accumulators,
        num_permutation_challenges: lookups.len() * gadget.num_challenges(),
        num_permutation_values: accumulators,
        ..layout
    });
    table.air.eval(&mut builder);
    let constraints = Constraints {
        base: builder.base_constraints(),
        extension: builder.extension_constraints(),
        order: builder.constraint_layout(),
    };
    drop(builder);
    table.export(constraints, |air| {
        let height = table.trace.height;
        let rule = get_log_num_quotient_chunks::<_, SC::Challenge, _, _>;
        log_chunks!(rule, air, layout, height, lookups, is_zk, &gadget) + is_zk
    })
}

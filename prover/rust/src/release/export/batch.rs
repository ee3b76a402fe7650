//! A call of batch-stark's prover.

use p3::air::symbolic::{AirLayout, SymbolicExpressionExt};
use p3::air::{Air, BaseAir};
use p3::batch_stark::symbolic::get_log_num_quotient_chunks;
use p3::batch_stark::{CommonData, ProverData, StarkInstance};
use p3::field::{Algebra, ExtensionField, Field};
use p3::lookup::{InteractionSymbolicBuilder, LogUpGadget, LookupProtocol};
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::constraints::Constraints;
use super::pcs_types::Data;
use super::symbolic::{IS_06, log_chunks};
use super::table::{Arguments, Trace, encode_commitment};
use super::{config, copies, p3, preprocessed, threads};
use crate::Error;
use crate::base::erased::Erased;
use crate::base::panics::guarded;
use crate::export::call::Call;
use crate::export::reading::Reading;
use crate::format::definition::{Outline, Table};
use crate::format::scheme::{Hashing, Kind};

/// The arguments of `prove_batch`.
pub(crate) struct Batch<'a, SC: StarkGenericConfig, A> {
    pub config: &'a SC,
    pub instances: &'a [StarkInstance<'a, SC, A>],
    pub common: &'a CommonData<SC>,
    /// Upstream's commitment to the preprocessed columns. The call of a key has none.
    pub tree: Option<&'a Data<SC>>,
    pub reading: Reading,
}

impl<'a, SC: StarkGenericConfig, A> Batch<'a, SC, A> {
    pub(crate) fn new(
        config: &'a SC,
        instances: &'a [StarkInstance<'a, SC, A>],
        data: &'a ProverData<SC>,
        reading: Reading,
    ) -> Self {
        let (common, tree) = (
            &data.common,
            data.prover_only.preprocessed_prover_data.as_ref(),
        );
        Self {
            config,
            instances,
            common,
            tree,
            reading,
        }
    }

    fn check_prover_data(&self) -> Result<(), Error> {
        let (common, tables) = (self.common, self.instances.len());
        if tables == 0 {
            return Err(Error::invalid("the batch has no tables"));
        }
        let has_key = self.tree.is_some() || self.reading.key().is_some();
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
        let (instance, common) = (&self.instances[position], self.common);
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
        let preprocessed = self.common.preprocessed.as_ref();
        let parameters = || config::parameters(self.config, &self.reading, Kind::Batch);
        encode_commitment(preprocessed.map(|global| &global.commitment), parameters)
    }

    fn hides(&self) -> bool {
        self.config.is_zk() != 0
    }

    fn lookups(&self) -> Vec<Table> {
        let tables = self.usable_tables();
        tables.map(|table| table.only_lookups()).collect()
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
        let global = self.common.preprocessed.as_ref();
        let meta = global.and_then(|global| global.instances[table].as_ref());
        meta.zip(self.tree).is_some_and(|(meta, data)| {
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
        self.tree.map_or(Ok(Vec::new()), salts)
    }

    fn preprocessed_nodes(&self, depth: usize) -> Option<Vec<u32>> {
        let data = Erased::new(self.tree?);
        copies::level::<SC>(data, &self.outline().ok()?.parameters, depth)
    }

    fn converts(&self) -> bool {
        IS_06
    }

    fn reading(&self) -> &Reading {
        &self.reading
    }

    fn types(&self) -> &'static str {
        std::any::type_name::<Self>()
    }

    fn pool_size(&self) -> Option<usize> {
        threads::pool_size()
    }
}

/// Evaluates the AIR of a table symbolically.
pub(crate) fn export<SC, A>(table: &Arguments<'_, Val<SC>, A>, is_zk: usize) -> Result<Table, Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let constraints = evaluate(table.air, table.layout(), table.lookups.len());
    export_constraints::<SC, A>(table, constraints, is_zk)
}

/// Returns what an AIR asserts in a table with so many lookups.
pub(crate) fn evaluate<F: Field, EF: ExtensionField<F>>(
    air: &impl Air<InteractionSymbolicBuilder<F, EF>>,
    layout: AirLayout,
    lookups: usize,
) -> Constraints<F, EF>
where
    SymbolicExpressionExt<F, EF>: Algebra<EF>,
{
    // An AIR that reads the permutation trace must find it, although it is then unsupported.
    let accumulators = usize::from(lookups > 0);
    let mut builder = InteractionSymbolicBuilder::new(AirLayout {
        permutation_width: lookups + accumulators,
        num_permutation_challenges: lookups * LogUpGadget::new().num_challenges(),
        num_permutation_values: accumulators,
        ..layout
    });
    air.eval(&mut builder);
    constraints_of(&builder)
}

/// Returns what an AIR has asserted.
pub(crate) fn constraints_of<F: Field, EF: ExtensionField<F>>(
    builder: &InteractionSymbolicBuilder<F, EF>,
) -> Constraints<F, EF>
where
    SymbolicExpressionExt<F, EF>: Algebra<EF>,
{
    Constraints {
        base: builder.base_constraints(),
        extension: builder.extension_constraints(),
        order: builder.constraint_layout(),
    }
}

/// Exports a table whose AIR has asserted these constraints.
pub(crate) fn export_constraints<SC, A>(
    table: &Arguments<'_, Val<SC>, A>,
    constraints: Constraints<Val<SC>, SC::Challenge>,
    is_zk: usize,
) -> Result<Table, Error>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: BaseAir<Val<SC>>,
{
    let (layout, lookups, gadget) = (table.layout(), table.lookups, LogUpGadget::new());
    table.export(constraints, |air| {
        let height = table.trace.height;
        let rule = get_log_num_quotient_chunks::<_, SC::Challenge, _, _>;
        log_chunks!(rule, air, layout, height, lookups, is_zk, &gadget) + is_zk
    })
}

/// Pairs each AIR with its trace and its public values.
pub(crate) fn instances<'a, SC: StarkGenericConfig, A>(
    airs: &'a [A],
    traces: &[&'a RowMajorMatrix<Val<SC>>],
    public_values: &[Vec<Val<SC>>],
) -> Result<Vec<StarkInstance<'a, SC, A>>, Error> {
    let (tables, given, lists) = (airs.len(), traces.len(), public_values.len());
    if given != tables || lists != tables {
        return Err(Error::invalid(format!(
            "the batch has {tables} AIRs, but {given} traces and {lists} lists of public values"
        )));
    }
    let instance = |table: usize| StarkInstance {
        air: &airs[table],
        trace: traces[table],
        public_values: public_values[table].clone(),
    };
    Ok((0..tables).map(instance).collect())
}

//! Has the engine commit to the preprocessed columns of a circuit.
//!
//! These functions return `None` if upstream must make the set-up. That is silent unless the engine has
//! failed, because upstream or the later proof reports whatever is wrong with the circuit.

use p3::air::symbolic::{SymbolicAirBuilder, SymbolicExpressionExt};
use p3::air::{Air, AirBuilder, BaseAir};
use p3::batch_stark::ProverData;
use p3::batch_stark::common::{GlobalPreprocessed, PreprocessedInstanceMeta};
use p3::field::{Algebra, Field, PrimeCharacteristicRing};
use p3::lookup::{InteractionSymbolicBuilder, Lookup};
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{PreprocessedProverData, PreprocessedVerifierKey, StarkGenericConfig, Val};

use super::commitment::{self, Commitment, Committed, Restore};
use super::fields::words;
use super::symbolic::{IS_06, Periodic};
use super::table::{Arguments, Trace, matrix_checksum};
use super::{batch, config, p3, uni};
use crate::call::{air_panicked, checksum, guarded, return_freed_columns};
use crate::format::definition::{Circuit, Outline, Table, encode};
use crate::format::scheme::{Kind, Parameters};
use crate::reading::{Accuracy, Reading};
use crate::statistics::record_set_up;
use crate::threshold::Build;
use crate::{Error, engine, set_up, settings};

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

/// One of upstream's constructors of `ProverData`, with all arguments but the AIRs.
pub(crate) type Constructor<'a, SC, A> = dyn Fn(&[Bare<'_, A>]) -> Option<ProverData<SC>> + 'a;

/// Returns what `upstream` would return for these AIRs. That function still derives the lookups.
#[track_caller]
pub(crate) fn batch<SC, A>(
    config: &SC,
    airs: &[A],
    degree_bits: &[usize],
    upstream: &Constructor<'_, SC, A>,
) -> Option<ProverData<SC>>
where
    SC: StarkGenericConfig,
    SymbolicExpressionExt<Val<SC>, SC::Challenge>: Algebra<SC::Challenge>,
    A: Air<InteractionSymbolicBuilder<Val<SC>, SC::Challenge>>,
{
    let (set_up, restore) = SetUp::whole(config, airs, degree_bits, Kind::Batch)?;
    let mut data = upstream(&Vec::from_iter(airs.iter().map(Bare)))?;
    let lookups = Vec::from_iter(data.common.lookups.iter().map(|lookups| &lookups[..]));
    let (commitment, tree) =
        set_up.commit(restore, &lookups, &|table| batch::export::<SC, A>(table, 0))?;
    data.common.preprocessed = Some(global::<SC, A>(airs, degree_bits, commitment));
    data.prover_only.preprocessed_prover_data = Some(tree);
    Some(data)
}

/// Returns the verifier's description of a batch's preprocessed columns.
pub(super) fn global<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
    airs: &[A],
    degree_bits: &[usize],
    commitment: Commitment<SC>,
) -> GlobalPreprocessed<SC> {
    let mut global = GlobalPreprocessed {
        commitment,
        instances: vec![None; airs.len()],
        matrix_to_instance: Vec::new(),
    };
    for (table, air) in airs.iter().enumerate() {
        if air.preprocessed_width() > 0 {
            global.instances[table] = Some(PreprocessedInstanceMeta {
                matrix_index: global.matrix_to_instance.len(),
                width: air.preprocessed_width(),
                degree_bits: degree_bits[table],
            });
            global.matrix_to_instance.push(table);
        }
    }
    global
}

/// Returns the preprocessed matrices, if each has the shape that its AIR and its height declare.
pub(super) fn values<F: Field, A: BaseAir<F>>(
    airs: &[A],
    degree_bits: &[usize],
    is_zk: usize,
) -> Result<Vec<RowMajorMatrix<F>>, Error> {
    let mut values = Vec::new();
    for (table, (air, bits)) in airs.iter().zip(degree_bits).enumerate() {
        let matrix = air.preprocessed_trace().filter(|matrix| matrix.width > 0);
        let (width, rows) = (air.preprocessed_width(), 1 << (bits - is_zk));
        match matrix {
            None if width == 0 => {}
            Some(matrix) if (matrix.width, matrix.values.len()) == (width, width * rows) => {
                values.push(matrix)
            }
            _ => {
                return Err(Error::invalid(format!(
                    "the AIR of table {table} does not return {width} preprocessed columns with {rows} rows"
                )));
            }
        }
    }
    Ok(values)
}

/// Evaluates an AIR symbolically, as the call for its proof does.
pub(super) type Export<'a, F, A> = dyn Fn(&Arguments<'_, F, A>) -> Result<Table, Error> + 'a;

/// The arguments of a set-up, and the parameters of its configuration.
pub(super) struct SetUp<'a, SC: StarkGenericConfig, A> {
    pub config: &'a SC,
    airs: &'a [A],
    /// These include the doubling by a hiding configuration.
    pub degree_bits: &'a [usize],
    parameters: Parameters,
    reading: Reading,
    pub threads: usize,
    /// These stand in for the public values, of which a definition has only the number.
    zeros: Vec<Val<SC>>,
}

impl<'a, SC: StarkGenericConfig, A: BaseAir<Val<SC>>> SetUp<'a, SC, A> {
    /// Reads the configuration, without evaluating an AIR.
    pub(super) fn new(
        config: &'a SC,
        airs: &'a [A],
        degree_bits: &'a [usize],
        kind: Kind,
        reading: Reading,
    ) -> Result<Self, Error> {
        let (tables, heights) = (airs.len(), degree_bits.len());
        if tables == 0 || tables != heights {
            return Err(Error::invalid(format!(
                "the set-up has {tables} AIRs and {heights} heights"
            )));
        }
        if let Some(bits) = (degree_bits.iter()).find(|bits| !(config.is_zk()..32).contains(bits)) {
            return Err(Error::invalid(format!("no table has {bits} degree bits")));
        }
        // No verifier would notice a stale reading.
        reading.require(Accuracy::Exact);
        Ok(Self {
            config,
            airs,
            degree_bits,
            parameters: config::parameters(config, &reading, kind)?,
            reading,
            threads: config::pool_size().unwrap_or_else(settings::default_threads),
            zeros: Val::<SC>::zero_vec(airs.iter().map(A::num_public_values).fold(0, usize::max)),
        })
    }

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
        let build = Build::current(config::pool_size().unwrap_or(1), set_up.threads, IS_06);
        set_up::wants_engine(&set_up.outline().ok()?, &build).then_some((set_up, restore))
    }

    fn table<'b>(
        &'b self,
        position: usize,
        lookups: &'b [Lookup<Val<SC>>],
    ) -> Arguments<'b, Val<SC>, A> {
        let (air, bits) = (&self.airs[position], self.degree_bits[position]);
        let width = air.preprocessed_width();
        Arguments {
            position,
            air,
            trace: Trace::absent(air.width(), 1 << (bits - self.config.is_zk())),
            public_values: &self.zeros[..air.num_public_values()],
            preprocessed: (width > 0).then_some((width, bits)),
            lookups,
        }
    }

    pub(super) fn outline(&self) -> Result<Outline<'_>, Error> {
        let shapes = (0..self.airs.len()).map(|i| self.table(i, &[]).shape(&self.parameters));
        Ok(Outline {
            parameters: self.parameters.clone(),
            shapes: shapes.collect::<Result<_, _>>()?,
        })
    }

    pub(super) fn values(&self) -> Result<Vec<RowMajorMatrix<Val<SC>>>, Error> {
        values(self.airs, self.degree_bits, self.config.is_zk())
    }

    /// Returns the parts of the definition that the first proof will send, apart from its commitment.
    pub(super) fn export(
        &self,
        lookups: &[&[Lookup<Val<SC>>]],
        export: &Export<'_, Val<SC>, A>,
    ) -> Result<(Circuit, Vec<Table>), Error> {
        let tables = (lookups.iter().enumerate()).map(|(i, list)| export(&self.table(i, list)));
        let tables =
            tracing::info_span!("export").in_scope(|| guarded(|| tables.collect::<Result<_, _>>()));
        let circuit = Circuit {
            hashing: config::hashing(self.config, &self.reading)?,
            commitment: Vec::new(),
        };
        Ok((circuit, tables.map_err(air_panicked)??))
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
            Err(error) => set_up::fall_back(error),
        }
        result.ok()
    }
}

/// An AIR that withholds the values of its preprocessed columns, so that upstream commits to nothing.
pub(crate) struct Bare<'a, A>(pub(super) &'a A);

impl<F: Clone, A: BaseAir<F>> BaseAir<F> for Bare<'_, A> {
    fn width(&self) -> usize {
        self.0.width()
    }

    fn preprocessed_width(&self) -> usize {
        self.0.preprocessed_width()
    }

    fn num_public_values(&self) -> usize {
        self.0.num_public_values()
    }

    fn num_periodic_columns(&self) -> usize {
        self.0.num_periodic_columns()
    }

    fn periodic_columns(&self) -> Periodic<'_, F> {
        self.0.periodic_columns()
    }

    fn main_next_row_columns(&self) -> Vec<usize> {
        self.0.main_next_row_columns()
    }

    fn preprocessed_next_row_columns(&self) -> Vec<usize> {
        self.0.preprocessed_next_row_columns()
    }

    fn num_constraints(&self) -> Option<usize> {
        self.0.num_constraints()
    }

    fn max_constraint_degree(&self) -> Option<usize> {
        self.0.max_constraint_degree()
    }
}

impl<AB: AirBuilder, A: Air<AB>> Air<AB> for Bare<'_, A> {
    fn eval(&self, builder: &mut AB) {
        self.0.eval(builder);
    }
}

//! Has the engine commit to the preprocessed columns of a circuit.
//!
//! These functions return `None` if upstream must make the set-up. That is silent unless the engine has
//! failed, because upstream or the later proof reports whatever is wrong with the circuit.

use p3::air::symbolic::{SymbolicAirBuilder, SymbolicExpressionExt};
use p3::air::{Air, AirBuilder, BaseAir};
use p3::batch_stark::ProverData;
use p3::batch_stark::common::{GlobalPreprocessed, PreprocessedInstanceMeta};
use p3::field::{Algebra, PrimeCharacteristicRing};
use p3::lookup::{InteractionSymbolicBuilder, Lookup};
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{PreprocessedProverData, PreprocessedVerifierKey, StarkGenericConfig, Val};

use super::commitment::{self, Committed, Restore};
use super::fields::words;
use super::symbolic::{IS_06, Periodic};
use super::table::{Arguments, Trace, matrix_checksum};
use super::{batch, config, p3, uni};
use crate::call::{checksum, guarded, return_freed_columns};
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
    let set_up = SetUp::new(config, std::slice::from_ref(air), &bits, Kind::Uni)?;
    let (commitment, prover_data) =
        set_up.commit(&[&[]], &|table| uni::export::<SC, A>(table, 0))?;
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
type Constructor<'a, SC, A> = dyn Fn(&[Bare<'_, A>]) -> Option<ProverData<SC>> + 'a;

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
    let set_up = SetUp::new(config, airs, degree_bits, Kind::Batch)?;
    let mut data = upstream(&Vec::from_iter(airs.iter().map(Bare)))?;
    let lookups = Vec::from_iter(data.common.lookups.iter().map(|lookups| &lookups[..]));
    let (commitment, tree) = set_up.commit(&lookups, &|table| batch::export::<SC, A>(table, 0))?;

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
    data.common.preprocessed = Some(global);
    data.prover_only.preprocessed_prover_data = Some(tree);
    Some(data)
}

/// Evaluates an AIR symbolically, as the call for its proof does.
type Export<'a, F, A> = dyn Fn(&Arguments<'_, F, A>) -> Result<Table, Error> + 'a;

/// A set-up that the engine is expected to make.
struct SetUp<'a, SC: StarkGenericConfig, A> {
    config: &'a SC,
    airs: &'a [A],
    degree_bits: &'a [usize],
    parameters: Parameters,
    reading: Reading,
    restore: Restore<SC>,
    threads: usize,
    /// These stand in for the public values, of which a definition has only the number.
    zeros: Vec<Val<SC>>,
}

impl<'a, SC: StarkGenericConfig, A: BaseAir<Val<SC>>> SetUp<'a, SC, A> {
    /// Decides who commits, without evaluating an AIR.
    ///
    /// A hiding configuration has no `Restore`. Its salts must come from its own generator, or a verifier
    /// that repeats the set-up with the same seed would get another key.
    fn new(config: &'a SC, airs: &'a [A], degree_bits: &'a [usize], kind: Kind) -> Option<Self> {
        let restore = commitment::restorer::<SC>()?;
        if !settings::engine_is_on()
            || airs.len() != degree_bits.len()
            || degree_bits.iter().any(|&bits| bits >= 32)
            || airs.iter().all(|air| air.preprocessed_width() == 0)
        {
            return None;
        }
        // No verifier would notice a stale reading.
        let (reading, pool) = (Reading::default(), config::pool_size());
        reading.require(Accuracy::Exact);
        let set_up = Self {
            config,
            airs,
            degree_bits,
            parameters: config::parameters(config, &reading, kind).ok()?,
            reading,
            restore,
            threads: pool.unwrap_or_else(settings::default_threads),
            zeros: Val::<SC>::zero_vec(airs.iter().map(A::num_public_values).max()?),
        };
        let build = Build::current(pool.unwrap_or(1), set_up.threads, IS_06);
        set_up::wants_engine(&set_up.outline()?, &build).then_some(set_up)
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
            trace: Trace::absent(air.width(), 1 << bits),
            public_values: &self.zeros[..air.num_public_values()],
            preprocessed: (width > 0).then_some((width, bits)),
            lookups,
        }
    }

    fn outline(&self) -> Option<Outline<'_>> {
        let shapes = (0..self.airs.len()).map(|i| self.table(i, &[]).shape(&self.parameters).ok());
        Some(Outline {
            parameters: self.parameters.clone(),
            shapes: shapes.collect::<Option<_>>()?,
        })
    }

    /// Returns the preprocessed matrices, if each has the shape that its AIR and its height declare.
    fn values(&self) -> Option<Vec<RowMajorMatrix<Val<SC>>>> {
        let mut values = Vec::new();
        for (air, bits) in self.airs.iter().zip(self.degree_bits) {
            let matrix = air.preprocessed_trace().filter(|matrix| matrix.width > 0);
            match (matrix, air.preprocessed_width()) {
                (None, 0) => {}
                (Some(matrix), width) if (matrix.width, matrix.height()) == (width, 1 << bits) => {
                    values.push(matrix);
                }
                _ => return None,
            }
        }
        Some(values)
    }

    /// Sends the definition that the first proof will send, apart from its commitment.
    #[track_caller]
    fn commit(
        &self,
        lookups: &[&[Lookup<Val<SC>>]],
        export: &Export<'_, Val<SC>, A>,
    ) -> Option<Committed<SC>> {
        let _span = tracing::info_span!("set up with rpp-node").entered();
        let (outline, values) = (self.outline()?, self.values()?);
        let tables = (lookups.iter().enumerate()).map(|(i, list)| export(&self.table(i, list)));
        let tables: Result<Vec<_>, _> =
            (tracing::info_span!("export").in_scope(|| guarded(|| tables.collect()))).ok()?;
        let circuit = Circuit {
            hashing: config::hashing(self.config, &self.reading).ok()?,
            commitment: Vec::new(),
        };
        let checksums = Vec::from_iter(values.iter().map(matrix_checksum));
        let encoded = encode(&outline, &circuit, &tables.ok()?, checksum(&checksums));

        let layout = commitment::Layout {
            log_blowup: self.parameters.log_blowup as usize,
            cap_height: circuit.hashing.cap_heights[0] as usize,
            suite: self.parameters.suite,
            node_constants: circuit.hashing.permutations.get(1),
        };
        let rows = || values.iter().map(|matrix| words(&matrix.values)).collect();
        let result = (self.restore)(self.config, layout, &values, &|parts| {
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
pub(crate) struct Bare<'a, A>(&'a A);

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

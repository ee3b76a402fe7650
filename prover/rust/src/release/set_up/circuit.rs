//! The arguments of a set-up, and what follows from them without a commitment.

use p3::air::BaseAir;
use p3::batch_stark::common::{GlobalPreprocessed, PreprocessedInstanceMeta};
use p3::field::{Field, PrimeCharacteristicRing};
use p3::lookup::Lookup;
use p3::matrix::dense::RowMajorMatrix;
use p3::uni_stark::{StarkGenericConfig, Val};

use super::export::config;
use super::export::pcs_types::Commitment;
use super::export::table::{Arguments, Trace};
use super::export::threads::{pool_size, threads};
use super::p3;
use super::symbolic::IS_06;
use crate::Error;
use crate::base::panics::{air_panicked, guarded};
use crate::estimate::threshold::Build;
use crate::export::reading::Reading;
use crate::format::definition::{Circuit, Outline, Table};
use crate::format::scheme::{Kind, Parameters};

/// Returns the verifier's description of a batch's preprocessed columns.
pub(crate) fn global<SC: StarkGenericConfig, A: BaseAir<Val<SC>>>(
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
pub(crate) fn values<F: Field, A: BaseAir<F>>(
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
pub(crate) type Export<'a, F, A> = dyn Fn(&Arguments<'_, F, A>) -> Result<Table, Error> + 'a;

/// The arguments of a set-up, and the parameters of its configuration.
pub(crate) struct SetUp<'a, SC: StarkGenericConfig, A> {
    pub config: &'a SC,
    airs: &'a [A],
    /// These include the doubling by a hiding configuration.
    pub degree_bits: &'a [usize],
    pub parameters: Parameters,
    reading: Reading,
    pub threads: usize,
    /// These stand in for the public values, of which a definition has only the number.
    zeros: Vec<Val<SC>>,
}

impl<'a, SC: StarkGenericConfig, A: BaseAir<Val<SC>>> SetUp<'a, SC, A> {
    /// Reads the configuration, without evaluating an AIR.
    pub(crate) fn new(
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
        Ok(Self {
            config,
            airs,
            degree_bits,
            parameters: config::parameters(config, &reading, kind)?,
            reading,
            threads: threads(),
            zeros: Val::<SC>::zero_vec(airs.iter().map(A::num_public_values).fold(0, usize::max)),
        })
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

    pub(crate) fn outline(&self) -> Result<Outline<'_>, Error> {
        let shapes = (0..self.airs.len()).map(|i| self.table(i, &[]).shape(&self.parameters));
        Ok(Outline {
            parameters: self.parameters.clone(),
            shapes: shapes.collect::<Result<_, _>>()?,
        })
    }

    /// Returns the properties of this program that decide who commits faster.
    pub(crate) fn build(&self) -> Build {
        Build::current(pool_size().unwrap_or(1), self.threads, IS_06)
    }

    pub(crate) fn values(&self) -> Result<Vec<RowMajorMatrix<Val<SC>>>, Error> {
        values(self.airs, self.degree_bits, self.config.is_zk())
    }

    /// Returns the parts of the definition that the first proof will send, apart from its commitment.
    pub(crate) fn export(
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
        self.outline()?.check_format(&circuit.hashing)?;
        Ok((circuit, tables.map_err(air_panicked)??))
    }
}

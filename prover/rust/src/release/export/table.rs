//! Checks and exports one table. Both provers share this.

use std::any::type_name;
use std::array::from_fn;

use p3::air::BaseAir;
use p3::air::symbolic::AirLayout;
use p3::field::{ExtensionField, Field};
use p3::lookup::Lookup;
use p3::matrix::Matrix;
use p3::matrix::dense::RowMajorMatrix;
use serde::Serialize;

use super::constraints::{Constraints, Replay};
use super::expressions::Walker;
use super::facts::has_boundary_io;
use super::fields::{in_memory, words};
use super::p3;
use super::symbolic::IS_06;
use super::threads::threads;
use crate::Error;
use crate::base::checksum::checksum;
use crate::base::type_names;
use crate::format::definition::{Shape, Table};
use crate::format::graph::Operation;
use crate::format::prime::Prime;
use crate::format::scheme::Parameters;

/// The dimensions of a trace, and its cells unless it does not exist yet.
pub(crate) struct Trace<'a, F> {
    pub width: usize,
    pub height: usize,
    cells: &'a [F],
}

impl<'a, F: Field> Trace<'a, F> {
    pub(crate) fn of(matrix: &'a RowMajorMatrix<F>) -> Self {
        let (width, height) = (matrix.width(), matrix.height());
        Self {
            width,
            height,
            cells: &matrix.values[..width * height],
        }
    }

    pub(crate) fn absent(width: usize, height: usize) -> Self {
        Self {
            width,
            height,
            cells: &[],
        }
    }
}

/// The arguments that describe one table.
pub(crate) struct Arguments<'a, F: Field, A> {
    pub position: usize,
    pub air: &'a A,
    pub trace: Trace<'a, F>,
    pub public_values: &'a [F],
    /// The width and the logarithm of the height of the committed preprocessed columns.
    pub preprocessed: Option<(usize, usize)>,
    pub lookups: &'a [Lookup<F>],
}

impl<'a, F: Field, A: BaseAir<F>> Arguments<'a, F, A> {
    /// Checks that the arguments fit together. If they do not, upstream gets to say so as well.
    pub(crate) fn shape(&self, parameters: &Parameters) -> Result<Shape<'a>, Error> {
        let (air, width, height) = (self.air, self.trace.width, self.trace.height);
        if !height.is_power_of_two() {
            return self.invalid(format!("has {height} rows, which is not a power of two"));
        }
        if width != air.width() {
            return self.invalid(format!(
                "has {width} columns, but its AIR has {}",
                air.width()
            ));
        }
        let (given, declared) = (self.public_values.len(), air.num_public_values());
        if given != declared {
            return self.invalid(format!(
                "has {given} public values, but its AIR has {declared}"
            ));
        }
        if has_boundary_io(air) {
            return self.invalid("has boundary public values, which this prover does not bind");
        }
        let log_height = height.ilog2();
        let log_committed = log_height + parameters.log_masking();
        if parameters.log_final_poly_len > 0 && log_committed <= parameters.log_final_poly_len {
            return self.invalid("has no more rows than FRI's final polynomial has coefficients");
        }
        let preprocessed_width = match self.preprocessed {
            None if air.preprocessed_width() == 0 => 0,
            Some((width, bits)) if width > 0 && bits == log_committed as usize => width,
            None => return self.invalid("has preprocessed columns, but no data for them"),
            Some(_) => return self.invalid("does not have the shape of its preprocessed data"),
        };
        Ok(Shape {
            log_height,
            width,
            preprocessed_width,
            messages: self
                .lookups
                .iter()
                .map(|lookup| lookup.elements.len())
                .sum(),
            opens_next: self.opens_next(),
            rows: in_memory(self.trace.cells)?,
            public_values: words(self.public_values)?,
        })
    }

    fn opens_next(&self) -> bool {
        let air = self.air;
        !self.lookups.is_empty()
            || !air.main_next_row_columns().is_empty()
            || (self.preprocessed.is_some() && !air.preprocessed_next_row_columns().is_empty())
    }

    /// Returns the table with only its lookups and their nodes. It omits a lookup that the engine does not support.
    pub(crate) fn only_lookups(&self) -> Table {
        let mut walker = Walker::default();
        let lookups = self.lookups.iter().flat_map(|lookup| walker.lookup(lookup));
        Table {
            lookups: lookups.collect(),
            nodes: walker.into_nodes(),
            ..Table::default()
        }
    }

    /// Describes upstream's defect with a lookup that reads a periodic column, if the table has such a lookup.
    pub(crate) fn lookup_defect(&self) -> Option<String> {
        if self.air.num_periodic_columns() == 0 {
            return None;
        }
        let nodes = self.only_lookups().nodes;
        (nodes.iter().any(|node| node.0 == Operation::Periodic)).then(|| {
            let table = self.position;
            format!("Plonky3 panics, because a lookup of table {table} reads a periodic column")
        })
    }

    /// Returns the variables that upstream's prover offers to the AIR.
    pub(crate) fn layout(&self) -> AirLayout {
        let preprocessed_width = self.preprocessed.map_or(0, |(width, _)| width);
        AirLayout {
            preprocessed_width,
            ..AirLayout::from_air(self.air)
        }
    }

    /// Exports the table. `log_chunks` is the prover's own rule for the size of the quotient.
    pub(crate) fn export<EF: ExtensionField<F>>(
        &self,
        constraints: Constraints<F, EF>,
        log_chunks: impl FnOnce(&Replay<'_, F, EF>) -> usize,
    ) -> Result<Table, Error> {
        let air = self.air;
        let periodic = air.periodic_columns();
        if periodic.len() != air.num_periodic_columns() {
            return self.invalid("does not have as many periodic columns as its AIR declares");
        }
        let fits = |period: usize| period.is_power_of_two() && period <= self.trace.height;
        if let Some(column) = periodic.iter().position(|column| !fits(column.len())) {
            return self.invalid(format!(
                "has a period that is not a power of two up to its height: periodic column {column} \
                 has {} values, and the table has {} rows",
                periodic[column].len(),
                self.trace.height
            ));
        }
        if cfg!(debug_assertions)
            && air
                .num_constraints()
                .is_some_and(|n| n != constraints.base.len())
        {
            return self.invalid("does not have as many constraints as its AIR declares");
        }

        let locate = |error| self.locate(error);
        let mut walker = Walker::default();
        let Constraints {
            base,
            extension,
            order,
        } = &constraints;
        let mut ids = vec![0; order.total_constraints()];
        let roots = walker.bases(base, threads).map_err(locate)?;
        for (root, &position) in roots.into_iter().zip(&order.base_indices) {
            ids[position] = root;
        }
        for (constraint, &position) in extension.iter().zip(&order.ext_indices) {
            ids[position] = walker.lifted(constraint).map_err(locate)?;
        }
        let lookups = self.lookups.iter().map(|lookup| walker.lookup(lookup));
        let lookups = lookups.collect::<Result<_, _>>().map_err(locate)?;

        let nodes = walker.into_nodes();
        let log_chunks = log_chunks(&Replay {
            layout: self.layout(),
            degree_hint: air.max_constraint_degree(),
            periodic: &periodic,
            base: &constraints.representatives(&ids, &nodes, &periodic),
            extension,
        });
        constraints.release(nodes.len());
        let columns = periodic.iter().map(|column| words(column));
        Ok(Table {
            name: type_names::air(type_name::<A>()),
            opens_next_main: !air.main_next_row_columns().is_empty(),
            opens_next_preprocessed: !air.preprocessed_next_row_columns().is_empty(),
            log_chunks,
            nodes,
            constraints: ids,
            lookups,
            periodic: columns.collect::<Result<_, _>>()?,
        })
    }

    /// Has the AIR compute its preprocessed columns, and returns their width and rows.
    pub(crate) fn preprocessed_values(&self) -> Result<Option<(usize, Vec<u32>)>, Error> {
        let convert = |matrix: RowMajorMatrix<F>| Ok((matrix.width, words(&matrix.values)?));
        self.air.preprocessed_trace().map(convert).transpose()
    }

    /// Has the AIR compute its preprocessed columns, and returns their checksum.
    pub(crate) fn preprocessed_checksum(&self) -> Option<u64> {
        matrix_checksum(&self.air.preprocessed_trace()?)
    }

    /// Adds the table's index to an error about an expression or a lookup.
    fn locate(&self, mut error: Error) -> Error {
        if let Error::Unsupported { reason, .. } | Error::Invalid { reason, .. } = &mut error {
            *reason = format!("table {}: {reason}", self.position);
        }
        error
    }

    fn invalid<T>(&self, problem: impl AsRef<str>) -> Result<T, Error> {
        Err(Error::invalid(format!(
            "table {} {}",
            self.position,
            problem.as_ref()
        )))
    }
}

/// Returns the checksum of a table's preprocessed columns.
pub(crate) fn matrix_checksum<F>(matrix: &RowMajorMatrix<F>) -> Option<u64> {
    Some(checksum(&(matrix.width, in_memory(&matrix.values).ok()?)))
}

/// Encodes the commitment to the preprocessed columns as a definition has it, if there is one.
pub(crate) fn encode_commitment(
    commitment: Option<&impl Serialize>,
    parameters: impl FnOnce() -> Result<Parameters, Error>,
) -> Result<Vec<u8>, Error> {
    let Some(commitment) = commitment else {
        return Ok(Vec::new());
    };
    let mut encoded = postcard::to_vec(commitment).map_err(Box::from);
    if IS_06 {
        let parameters = parameters()?;
        if parameters.suite.is_poseidon2() {
            encoded = encoded.and_then(|bytes| with_fixed_widths(&bytes, parameters.prime));
        }
    }
    encoded.map_err(|error| {
        Error::invalid(format!(
            "the preprocessed commitment cannot be encoded: {error:?}"
        ))
    })
}

/// Converts a cap of field elements. Plonky3 0.6 writes an element as a varint, and later releases
/// as four or eight bytes.
fn with_fixed_widths(cap: &[u8], prime: Prime) -> Result<Vec<u8>, Box<dyn std::error::Error>> {
    let digests: Vec<[u8; 32]> = if prime == Prime::Goldilocks {
        let cap: Vec<[u64; 4]> = postcard::from_bytes(cap)?;
        let bytes = |digest: &[u64; 4]| from_fn(|i| digest[i / 8].to_le_bytes()[i % 8]);
        cap.iter().map(bytes).collect()
    } else {
        let cap: Vec<[u32; 8]> = postcard::from_bytes(cap)?;
        let bytes = |digest: &[u32; 8]| from_fn(|i| digest[i / 4].to_le_bytes()[i % 4]);
        cap.iter().map(bytes).collect()
    };
    Ok(postcard::to_vec(&digests)?)
}

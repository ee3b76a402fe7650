//! One call of a prove function, as the code that knows no release of Plonky3 sees it.

use crate::Error;
use crate::base::checksum::checksum;
use crate::base::host;
use crate::base::panics::{air_panicked, guarded};
use crate::export::key::{stale, words_checksum};
use crate::export::quotient::Quotient;
use crate::export::reading::Reading;
use crate::format::definition::{Circuit, Encoded, Outline, Shape, Table, encode, encode_unfixed};
use crate::format::scheme::Hashing;

/// The arguments of a call. The driver uses them as a trait object, so it is compiled only once.
pub(crate) trait Call {
    /// Recognises the configuration and checks the dimensions. This is cheap.
    fn outline(&self) -> Result<Outline<'_>, Error>;

    /// Evaluates the AIRs symbolically.
    fn tables(&self) -> Result<Vec<Table>, Error>;

    /// Reads the rest of the configuration.
    fn hashing(&self) -> Result<Hashing, Error>;

    /// Returns the encoded commitment to the preprocessed columns, or nothing.
    fn commitment(&self) -> Result<Vec<u8>, Error>;

    /// Reports whether the configuration hides, even if the engine does not support it.
    fn hides(&self) -> bool;

    /// Returns the tables with only their lookups and the nodes of those. This evaluates no AIR.
    fn lookups(&self) -> Vec<Table>;

    /// Says why upstream's prover makes no valid proof of this circuit, if only the engine does.
    fn upstream_defect(&self) -> Option<String>;

    /// Reports whether the AIR of a table returns the preprocessed columns of the prover's data.
    /// The table must have such columns.
    fn is_committed(&self, table: usize) -> bool;

    /// Has the AIR of a table compute its preprocessed columns, and returns their width and rows.
    fn preprocessed(&self, table: usize) -> Result<Option<(usize, Vec<u32>)>, Error>;

    /// Is like `preprocessed`, but returns only a checksum, and copies nothing.
    fn preprocessed_checksum(&self, table: usize) -> Option<u64>;

    /// Returns the salts of each preprocessed matrix. The Merkle trees must have salts.
    fn preprocessed_salts(&self) -> Result<Vec<Vec<u32>>, Error>;

    /// Returns the level of the preprocessed Merkle tree at this distance from the root, if it can be read.
    fn preprocessed_nodes(&self, depth: usize) -> Option<Vec<u32>>;

    /// Reports whether the engine's proof must be converted to the encoding of Plonky3 0.6.
    fn converts(&self) -> bool;

    /// Returns the reading of the PCS that the other methods share.
    fn reading(&self) -> &Reading;

    /// Names the types of the configuration and of the AIRs.
    fn types(&self) -> &'static str;

    /// Returns the size of the current rayon pool, if Plonky3 was built to use one.
    fn pool_size(&self) -> Option<usize>;
}

/// Returns the body of the definition and the statement.
pub(crate) fn export(call: &dyn Call, outline: &Outline<'_>) -> Result<Encoded, Error> {
    export_assuming(call, outline, None)
}

/// Is `export` for a call whose preprocessed values are assumed to have the given checksum, if there is one.
pub(crate) fn export_assuming(
    call: &dyn Call,
    outline: &Outline<'_>,
    assumed: Option<u64>,
) -> Result<Encoded, Error> {
    let _span = tracing::info_span!("export").entered();
    guarded(|| {
        let circuit = Circuit {
            hashing: call.hashing()?,
            commitment: call.commitment()?,
        };
        Ok(match (call.reading().key(), &call.reading().periodic) {
            (Some(key), None) => encode(outline, &circuit, &key.tables, key.record.values),
            (Some(key), Some(periodic)) => {
                encode_unfixed(outline, &circuit, &key.tables, periodic, key.record.values)
            }
            (None, _) => {
                let values_checksum = assumed.unwrap_or_else(|| values_checksum(call, outline));
                let tables = call.tables()?;
                *call.reading().quotients.borrow_mut() = Quotient::of_tables(outline, &tables);
                encode(outline, &circuit, &tables, values_checksum)
            }
        })
    })
    .map_err(air_panicked)?
}

pub(crate) fn values_checksum(call: &dyn Call, outline: &Outline<'_>) -> u64 {
    let tables = outline.preprocessed_shapes().map(|(table, _)| table);
    let checksums = Vec::from_iter(tables.map(|table| call.preprocessed_checksum(table)));
    return_freed_columns(outline);
    checksum(&checksums)
}

/// Returns freed copies of the preprocessed columns to the system, so that the engine can use the memory.
///
/// The allocator walks the caller's whole heap for this, so small columns stay with the allocator.
pub(crate) fn return_freed_columns(outline: &Outline<'_>) {
    const LARGE_BYTES: u64 = 16 << 20;
    let element_bytes = (outline.parameters.prime.words() * size_of::<u32>()) as u64;
    let cells = (outline.preprocessed_shapes())
        .map(|(_, shape)| (shape.preprocessed_width as u64) << shape.log_height);
    if cells.sum::<u64>() * element_bytes >= LARGE_BYTES {
        host::return_free_memory();
    }
}

/// Refuses preprocessed columns that differ from those of the prover's data.
///
/// A cluster that already has the circuit gets no values, so it could not notice the difference.
pub(crate) fn check_committed(call: &dyn Call, outline: &Outline<'_>) -> Result<(), Error> {
    let mut tables = outline.preprocessed_shapes().map(|(table, _)| table);
    match tables.find(|&table| guarded(|| call.is_committed(table)) != Ok(true)) {
        None => Ok(()),
        Some(table) => Err(Error::Invalid {
            reason: format!(
                "the preprocessed values of table {table} do not match the preprocessed commitment"
            ),
            remedy: "Make the prover data again from this AIR and this configuration.".into(),
        }),
    }
}

/// Returns the rows of every table that has preprocessed columns.
pub(crate) fn preprocessed_rows(
    call: &dyn Call,
    outline: &Outline<'_>,
) -> Result<Vec<Vec<u32>>, Error> {
    let words = outline.parameters.prime.words();
    let rows = |(table, shape): (usize, &Shape<'_>)| match call.preprocessed(table)? {
        Some((width, rows))
            if width == shape.preprocessed_width
                && rows.len() == (words * width) << shape.log_height =>
        {
            Ok(rows)
        }
        _ if call.reading().key().is_some() => Err(stale(format!(
            "the preprocessed columns of table {table} have another size"
        ))),
        _ => Err(Error::unsupported(format!(
            "the AIR of table {table} does not return the preprocessed columns \
             of the prover's data"
        ))),
    };
    outline.preprocessed_shapes().map(rows).collect()
}

/// Returns the rows of every table that has preprocessed columns, and then their salts, if any.
///
/// The engine remembers them under the commitment and their checksum, so it asks only at the first call.
pub(crate) fn preprocessed_values(
    call: &dyn Call,
    outline: &Outline<'_>,
) -> Result<Vec<Vec<u32>>, Error> {
    let parameters = &outline.parameters;
    let (words, shapes) = (parameters.prime.words(), outline.preprocessed_shapes());
    let mut values = preprocessed_rows(call, outline)?;
    if let Some(key) = call.reading().key() {
        key.check_values(words_checksum(&values))?;
        values.extend(key.spec.draw_salts());
    } else if parameters.salt() > 0 {
        // Upstream panics unless the parameters are those of the prover's data.
        let salts = guarded(|| call.preprocessed_salts()).unwrap_or(Ok(Vec::new()))?;
        let expected = shapes.map(|(_, shape)| {
            let log_rows = parameters.log_blowup.saturating_add(shape.log_height + 1);
            (words * parameters.salt() as usize).checked_shl(log_rows)
        });
        if !salts.iter().map(|salts| Some(salts.len())).eq(expected) {
            return Err(Error::invalid(
                "the preprocessed salts in the prover's data do not fit this configuration",
            ));
        }
        values.extend(salts);
    }
    Ok(values)
}

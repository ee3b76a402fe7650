//! One call of a prove function, as the code that knows no release of Plonky3 sees it.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::format::definition::{Circuit, Encoded, Outline, Shape, Table, encode};
use crate::format::scheme::Hashing;
use crate::handle::{stale, words_checksum};
use crate::masking::Masking;
use crate::prepared::Export;
use crate::reading::{Accuracy, Reading};
use crate::weakness::LookupWidths;
use crate::{Error, engine};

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

    /// Describes the call if it hides, whatever its configuration is.
    fn masking(&self) -> Option<Masking>;

    /// Describes the lookups, whatever the configuration is.
    fn lookups(&self) -> Vec<LookupWidths<'_>>;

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

    /// Returns the size of the current rayon pool, if Plonky3 was built to use one.
    fn pool_size(&self) -> Option<usize>;
}

/// A call whose proof upstream's verifier can check.
pub(crate) trait Verified: Call {
    type Proof: Serialize + DeserializeOwned;

    /// Reports whether the configuration hides, even if the engine does not support it.
    fn hides(&self) -> bool;

    /// Reports whether this is a hiding call of `prove_batch`, which never goes to upstream for speed.
    /// The module `deadlock` explains why.
    fn is_hiding_batch(&self) -> bool {
        false
    }

    /// Runs upstream's verifier with the caller's configuration and AIRs.
    fn verify(&self, proof: &Self::Proof) -> Result<(), String>;
}

/// Upstream's verifier, together with the caller's configuration, AIRs and public values.
pub(crate) type Verifier<'a, P> = dyn Fn(&P) -> Result<(), String> + 'a;

/// Runs an attempt that ends with upstream's verifier. If the attempt fails and has used a stale
/// reading of the PCS, it is repeated once.
pub(crate) fn retry_if_stale<P>(
    call: &dyn Call,
    attempt: &mut dyn FnMut() -> Result<P, Error>,
) -> Result<P, Error> {
    let read = |accuracy| {
        call.reading().require(accuracy);
        // The attempt reports any error.
        let _ = call.outline();
        call.reading().latest()
    };
    let used = read(Accuracy::Verifiable);
    match attempt() {
        Err(
            error @ (Error::Unavailable { .. } | Error::Cancelled { .. } | Error::TimedOut { .. }),
        ) => Err(error),
        Err(_) if read(Accuracy::Exact) != used => attempt(),
        result => result,
    }
}

/// Returns the body of the definition and the statement.
pub(crate) fn export(call: &dyn Call, outline: &Outline<'_>) -> Result<Encoded, Error> {
    let _span = tracing::info_span!("export").entered();
    guarded(|| {
        let circuit = Circuit {
            hashing: call.hashing()?,
            commitment: call.commitment()?,
        };
        let evaluate = || {
            let values_checksum = match call.reading().handle() {
                Some(handle) => handle.record.values,
                None => values_checksum(call, outline),
            };
            Ok(Export {
                tables: call.tables()?,
                values_checksum,
            })
        };
        let export = match &call.reading().prepared {
            Some(prepared) => prepared.get(outline, evaluate)?,
            None => evaluate()?.into(),
        };
        Ok(encode(
            outline,
            &circuit,
            &export.tables,
            export.values_checksum,
        ))
    })
    .map_err(air_panicked)?
}

pub(crate) fn air_panicked(panic: String) -> Error {
    Error::invalid(format!("evaluating the AIR panicked: {panic}"))
}

fn values_checksum(call: &dyn Call, outline: &Outline<'_>) -> u64 {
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
        engine::return_free_memory();
    }
}

/// Returns a number that tells values apart within this process, unless an adversary chose them.
pub(crate) fn checksum(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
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
        _ if call.reading().handle().is_some() => Err(stale(format!(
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
    if let Some(handle) = call.reading().handle() {
        handle.check_values(words_checksum(&values))?;
        values.extend(handle.key.draw_salts());
    } else if parameters.salt() > 0 {
        // Upstream panics unless the parameters are those of the prover's data.
        call.reading().require(Accuracy::Exact);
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

/// Decodes the engine's proof, and returns it if upstream's verifier accepts it.
pub(crate) fn accept<P: DeserializeOwned>(
    bytes: &[u8],
    verify: &Verifier<'_, P>,
) -> Result<P, Error> {
    let proof = tracing::info_span!("decode")
        .in_scope(|| postcard::from_bytes(bytes))
        .map_err(|error| {
            Error::rejected(format!("the engine's proof cannot be decoded: {error}"))
        })?;
    let verdict = tracing::info_span!("verify").in_scope(|| guarded(|| verify(&proof)));
    match verdict {
        Ok(Ok(())) => Ok(proof),
        Ok(Err(complaint)) | Err(complaint) => Err(Error::rejected(format!(
            "Plonky3's verifier refused the engine's proof: {complaint}"
        ))),
    }
}

/// Turns a panic into its message, so that upstream's prover still gets its turn.
pub(crate) fn guarded<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|payload| {
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| payload.downcast_ref::<&str>().copied());
        text.unwrap_or("a panic without a message").to_owned()
    })
}

/// Frees a trace that the caller gave away. The caller need not wait for a large one.
pub(crate) fn release<T: Send + 'static>(values: Vec<T>) {
    const LARGE_BYTES: usize = 32 << 20;
    if size_of_val(&values[..]) >= LARGE_BYTES {
        drop_elsewhere(values);
    }
}

/// Drops a value on a new thread, or here if no thread can be started.
pub(crate) fn drop_elsewhere(value: impl Send + 'static) {
    let _ = std::thread::Builder::new().spawn(move || drop(value));
}

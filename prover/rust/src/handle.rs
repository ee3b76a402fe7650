//! What a circuit with a light set-up has instead of upstream's prover data.
//!
//! Loading compares the preprocessed values with the handle, which then borrows its AIRs. A call therefore trusts the
//! handle, and computes the values only for a prover that lacks them. It compares them again before they are used.

use std::fmt::Display;

use crate::Error;
use crate::call::{Call, guarded, preprocessed_rows};
use crate::format::as_bytes;
use crate::format::handle::{Record, lasting_checksum};
use crate::format::scheme::{Hashing, Parameters};

const STALE: &str = "the handle is stale: ";

/// Starts the user's generator again, and returns the words of so many elements for each matrix.
pub(crate) type Salts = Box<dyn Fn(&[usize]) -> Vec<Vec<u32>> + Send + Sync>;

/// The width and the height of a table's preprocessed values.
#[derive(Clone, Copy)]
pub(crate) struct Size {
    pub width: usize,
    pub rows: usize,
}

/// The parameters and the matrices of a commitment, without their values.
pub(crate) struct Key {
    pub parameters: Parameters,
    pub hashing: Hashing,
    pub sizes: Vec<Size>,
    /// This is `None` unless the commitment has salts.
    pub salts: Option<Salts>,
}

impl Key {
    /// Returns the salts of each matrix, or no list if the commitment has no salts.
    pub(crate) fn draw_salts(&self) -> Vec<Vec<u32>> {
        let parameters = &self.parameters;
        let per_row = (parameters.salt() as usize) << parameters.log_cosets();
        let counts = Vec::from_iter(self.sizes.iter().map(|size| size.rows * per_row));
        self.salts.as_ref().map_or(Vec::new(), |draw| draw(&counts))
    }

    /// Identifies the generator of the salts by its first elements.
    pub(crate) fn salts_checksum(&self) -> u64 {
        const ELEMENTS: usize = 16;
        (self.salts.as_ref()).map_or(0, |draw| words_checksum(&draw(&[ELEMENTS])))
    }
}

/// The result of a light set-up.
pub(crate) struct Handle {
    pub key: Key,
    pub record: Record,
}

impl Handle {
    /// Refuses preprocessed values that differ from those of the set-up.
    pub(crate) fn check_values(&self, checksum: u64) -> Result<(), Error> {
        if checksum != self.record.values {
            return Err(stale("the preprocessed values have changed"));
        }
        Ok(())
    }
}

pub(crate) fn words_checksum(lists: &[Vec<u32>]) -> u64 {
    lasting_checksum(lists.iter().map(|words| as_bytes(words)))
}

/// Says that a handle belongs to another circuit.
pub(crate) fn stale(difference: impl Display) -> Error {
    Error::Invalid {
        reason: format!("{STALE}{difference}"),
        remedy: "Make the light set-up again, and give verifiers its key.".into(),
    }
}

pub(crate) fn is_stale(error: &Error) -> bool {
    matches!(error, Error::Invalid { reason, .. } if reason.starts_with(STALE))
}

/// Returns the error of a call, unless a stale handle explains it.
///
/// A prover that has the old values finds a correct trace of the new circuit invalid.
pub(crate) fn explain(call: &dyn Call, error: Error) -> Error {
    let (Some(handle), Error::Unsatisfied { .. }) = (call.reading().handle(), &error) else {
        return error;
    };
    let check = || handle.check_values(words_checksum(&preprocessed_rows(call, &call.outline()?)?));
    match guarded(check) {
        Ok(Err(cause)) if is_stale(&cause) => cause,
        _ => error,
    }
}

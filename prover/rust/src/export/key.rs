//! What a key has instead of upstream's prover data.
//!
//! Loading compares the preprocessed values with the saved key, and a key owns its AIRs, so they cannot change afterwards.
//! A call therefore trusts the key, and computes the values only for a prover that lacks them. It compares them again
//! before they are used.

use std::fmt::Display;
use std::panic::RefUnwindSafe;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

use crate::Error;
use crate::export::quotient::Quotient;
use crate::format::as_bytes;
use crate::format::definition::Table;
use crate::format::handle::{Record, lasting_checksum};
use crate::format::scheme::{Hashing, Parameters};

/// The generator of a key's salts. Each call starts it again.
pub(crate) trait Salts: Send + Sync {
    /// Returns the words of so many elements for each matrix.
    fn draw(&self, counts: &[usize]) -> Vec<Vec<u32>>;
}

/// The width and the height of a table's preprocessed values.
#[derive(Clone, Copy)]
pub(crate) struct Size {
    pub width: usize,
    pub rows: usize,
}

/// The parameters and the matrices of a commitment, without their values.
pub(crate) struct KeySpec {
    pub parameters: Parameters,
    pub hashing: Hashing,
    pub sizes: Vec<Size>,
    /// This is `None` unless the commitment has salts.
    pub salts: Option<Box<dyn Salts>>,
}

impl KeySpec {
    /// Returns the salts of each matrix, or no list if the commitment has no salts.
    pub(crate) fn draw_salts(&self) -> Vec<Vec<u32>> {
        let parameters = &self.parameters;
        let per_row = (parameters.salt() as usize) << parameters.log_cosets();
        let counts = Vec::from_iter(self.sizes.iter().map(|size| size.rows * per_row));
        self.salts
            .as_ref()
            .map_or(Vec::new(), |salts| salts.draw(&counts))
    }

    /// Identifies the generator of the salts by its first elements.
    pub(crate) fn salts_checksum(&self) -> u64 {
        const ELEMENTS: usize = 16;
        (self.salts.as_ref()).map_or(0, |salts| words_checksum(&salts.draw(&[ELEMENTS])))
    }
}

/// The result of a light set-up.
pub(crate) struct KeyState {
    /// No other key of this process has this number.
    pub serial: u64,
    pub spec: KeySpec,
    pub record: Record,
    /// The AIRs are exported only once.
    pub tables: Vec<Table>,
    pub quotients: Vec<Quotient>,
    /// Whether the cluster is expected to have the right preprocessed values, so that a job is first submitted without them.
    pub is_registered: AtomicBool,
}

// The user's generator starts anew for each use, so a panic cannot leave it in a broken state.
impl RefUnwindSafe for KeyState {}

impl KeyState {
    pub(crate) fn next_serial() -> u64 {
        static KEYS: AtomicU64 = AtomicU64::new(0);
        KEYS.fetch_add(1, Relaxed)
    }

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

/// Says that a saved key belongs to another circuit.
pub(crate) fn stale(difference: impl Display) -> Error {
    let reason = format!("the key is stale: {difference}");
    Error::StaleKey { reason }
}

/// Says that the commitment of a key is not the commitment to its values and salts.
pub(crate) fn another_commitment() -> Error {
    stale("the configuration gives another commitment to the preprocessed values")
}

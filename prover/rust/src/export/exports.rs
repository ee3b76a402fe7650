//! Circuits whose AIRs are exported once for many proofs.
//!
//! An AIR can hold constants of one instance, so the crate never remembers an export under the type
//! or the address of an AIR. A key owns its AIRs, and a prepared circuit borrows them, so they cannot change.

use std::fmt;
use std::panic::AssertUnwindSafe;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

use crate::Error;
use crate::export::handle::Handle;
use crate::format::definition::{Outline, Table};

/// A circuit remembers its export for this many combinations of heights.
const MAX_ENTRIES: usize = 8;

/// What the evaluation of a call's AIRs gives.
pub(crate) struct Export {
    pub tables: Vec<Table>,
    /// The checksum of the preprocessed values.
    pub values_checksum: u64,
}

/// The logarithms of the heights, on which the size of a quotient can depend, and their export.
type Entry = (Vec<u32>, Arc<Export>);

/// The exported tables of one prepared circuit.
#[derive(Default)]
pub(crate) struct Exports {
    entries: Mutex<Vec<Entry>>,
    /// Whether the cluster is expected to have the right preprocessed values, so that a job is first submitted without them.
    registered: AtomicBool,
    /// A handle never changes, and the user's generator starts anew for each use.
    handle: Option<AssertUnwindSafe<Handle>>,
}

impl fmt::Debug for Exports {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Exports")
    }
}

fn heights(outline: &Outline<'_>) -> Vec<u32> {
    Vec::from_iter(outline.shapes.iter().map(|shape| shape.log_height))
}

impl Exports {
    /// Returns the exports of a circuit with a light set-up, beginning with the export of that set-up.
    pub(crate) fn of(handle: Handle, outline: &Outline<'_>, tables: Vec<Table>) -> Self {
        let values_checksum = handle.record.values;
        let export = Arc::new(Export {
            tables,
            values_checksum,
        });
        Self {
            entries: Mutex::new(vec![(heights(outline), export)]),
            registered: AtomicBool::new(true),
            handle: Some(AssertUnwindSafe(handle)),
        }
    }

    pub(crate) fn handle(&self) -> Option<&Handle> {
        self.handle.as_deref()
    }

    /// Returns the saved form of the handle, or nothing if there is no handle.
    pub(crate) fn saved(&self) -> Vec<u8> {
        (self.handle()).map_or(Vec::new(), |handle| handle.record.encode())
    }

    #[allow(dead_code, reason = "not every platform has an engine")]
    pub(crate) fn is_registered(&self) -> bool {
        self.registered.load(Relaxed)
    }

    #[allow(dead_code, reason = "not every platform has an engine")]
    pub(crate) fn set_registered(&self, registered: bool) {
        self.registered.store(registered, Relaxed);
    }

    /// Returns the export for the heights of a call. The lock is not held while an AIR runs.
    pub(crate) fn get(
        &self,
        outline: &Outline<'_>,
        evaluate: impl FnOnce() -> Result<Export, Error>,
    ) -> Result<Arc<Export>, Error> {
        let entries = || self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        let heights = heights(outline);
        if let Some((_, export)) = entries().iter().find(|entry| entry.0 == heights) {
            return Ok(export.clone());
        }
        let export = Arc::new(evaluate()?);
        let mut entries = entries();
        entries.retain(|entry| entry.0 != heights);
        entries.truncate(MAX_ENTRIES - 1);
        entries.insert(0, (heights, export.clone()));
        Ok(export)
    }
}

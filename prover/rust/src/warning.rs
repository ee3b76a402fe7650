//! Prints each warning once in the life of a process.

use std::collections::BTreeSet;
use std::io::Write;
use std::sync::{Mutex, PoisonError};

/// A test suite can produce any number of distinct causes, such as one for each broken row.
const MAX_WARNINGS: usize = 100;

static SEEN: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// Writes a warning to standard error and to `tracing`, unless it was written before.
pub(crate) fn once(message: &str) {
    once_for(message, message);
}

/// Writes a warning, unless one with the same key was written before.
pub(crate) fn once_for(key: &str, message: &str) {
    let mut seen = SEEN.lock().unwrap_or_else(PoisonError::into_inner);
    if seen.len() > MAX_WARNINGS || seen.contains(key) {
        return;
    }
    seen.insert(key.to_owned());
    let message = if seen.len() > MAX_WARNINGS {
        "Further warnings are not shown. Set RPP_REPORT=FILE to record every fallback."
    } else {
        message
    };
    drop(seen);

    tracing::warn!(target: "rpp_p3", "{message}");
    // Unlike `eprintln!`, this does not panic if standard error is closed.
    let _ = std::io::stderr().write_all(format!("rpp-p3: warning: {message}\n").as_bytes());
}

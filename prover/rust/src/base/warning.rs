//! Prints each warning once in the life of a process.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::sync::{Mutex, PoisonError};

use super::checksum::checksum;

/// A test suite can produce any number of distinct causes, such as one for each broken row.
/// The limit applies to each topic, so that such a flood hides no warning about another topic.
const MAX_WARNINGS: usize = 100;

/// The keys of the warnings that were written, by their topics.
static SEEN: Mutex<BTreeMap<&str, BTreeSet<String>>> = Mutex::new(BTreeMap::new());

/// Writes a warning to standard error and to `tracing`, unless it was written before.
pub(crate) fn once(message: &str) {
    once_for("general", message, message);
}

/// Returns a key for a message whose numbers, such as the free memory, change from call to call.
pub(crate) fn without_numbers(message: &str) -> String {
    message.replace(|character: char| character.is_ascii_digit(), "")
}

/// Writes a warning, unless one with the same topic and key was written before.
pub(crate) fn once_for(topic: &'static str, key: &str, message: &str) {
    let mut topics = SEEN.lock().unwrap_or_else(PoisonError::into_inner);
    let seen = topics.entry(topic).or_default();
    if seen.len() > MAX_WARNINGS || !seen.insert(key.to_owned()) {
        return;
    }
    let message = if seen.len() > MAX_WARNINGS {
        &format!(
            "Further warnings of the kind \"{topic}\" are not shown. \
             Set RPP_REPORT=FILE to record every fallback."
        )
    } else {
        message
    };
    drop(topics);
    write(message);
}

/// Writes a warning about the security of a proof, unless it was written before for the same circuit.
/// No limit applies, because the warning about one circuit says nothing about another circuit.
pub(crate) fn once_for_circuit(circuit: u64, message: &str) {
    static WRITTEN: Mutex<BTreeSet<u64>> = Mutex::new(BTreeSet::new());
    let key = checksum(&(circuit, message));
    let is_new = (WRITTEN.lock().unwrap_or_else(PoisonError::into_inner)).insert(key);
    if is_new {
        write(message);
    }
}

fn write(message: &str) {
    tracing::warn!(target: "rpp_p3", "{message}");
    // Unlike `eprintln!`, this does not panic if standard error is closed.
    let _ = std::io::stderr().write_all(format!("rpp-p3: warning: {message}\n").as_bytes());
}

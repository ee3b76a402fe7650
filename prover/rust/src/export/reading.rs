//! Reads the parameters of a PCS at most once for each call, and remembers the readings that were slow.
//!
//! Plonky3 keeps these parameters private, so they are parsed from the `Debug` output of the PCS,
//! which this module calls its text.
//!
//! The text begins with the DFT's cached twiddle factors, which cannot be skipped and can be
//! millions of numbers. The fields of such a PCS are remembered under its type and address. Another
//! PCS can later have the same address, so each use of a reading states the accuracy that it needs.

use std::any::TypeId;
use std::cell::{Cell, RefCell};
use std::fmt::Debug;
use std::process;
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};
use std::sync::{Arc, Mutex, MutexGuard};

use crate::Error;
use crate::base::debug_text::Fields;
use crate::export::key::KeyState;
use crate::export::quotient::Quotient;
use crate::export::stand_in::StandIn;

/// A PCS with at most this many cached numbers is read at every call.
const QUICK_NUMBERS: usize = 1 << 13;

const MAX_ENTRIES: usize = 64;

/// A remembered reading is renewed after this many uses, so that a stale estimate does not last.
const MAX_USES: u32 = 64;

/// How far a reading can be trusted, in ascending order.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
pub(crate) enum Accuracy {
    /// The reading may be stale. That suffices for choosing the faster prover.
    #[default]
    Estimate,
    /// The reading is unlikely to be stale, and upstream's verifier would then refuse the proof.
    Verifiable,
    /// The reading was made during this call.
    Exact,
}

/// A PCS and the fields to read from it.
pub(crate) struct Source<'a> {
    pub text: &'a dyn Debug,
    pub place: (TypeId, usize),
    pub wanted: &'static [&'static str],
    /// The accuracy of a remembered reading, which depends on the verifier.
    pub remembered: Accuracy,
}

#[derive(Clone)]
struct Entry {
    place: (TypeId, usize),
    fields: Arc<Fields>,
    accuracy: Accuracy,
    uses: u32,
}

/// What one call has learned about its configuration and its circuit: the fields of the PCS, or the
/// stand-in or key that replaces them, and the quotient of each table.
#[derive(Default)]
pub(crate) struct Reading {
    needed: Cell<Accuracy>,
    held: RefCell<Option<Entry>>,
    /// If there is a stand-in, the call's own configuration is not read. The error says why the
    /// stand-in cannot serve the call.
    pub stand_in: Option<Result<Arc<StandIn>, Error>>,
    /// Why the stand-in may serve the call only on this machine.
    pub not_for_cluster: Option<Error>,
    /// The call of a key takes its parameters and its tables from here.
    key: Option<Arc<KeyState>>,
    /// The quotient of each table, once the export or upstream's prover has found it. A key keeps its own.
    pub quotients: RefCell<Vec<Quotient>>,
}

impl Reading {
    pub(crate) fn like(stand_in: Result<Arc<StandIn>, Error>) -> Self {
        Self {
            stand_in: Some(stand_in),
            ..Self::default()
        }
    }

    /// Returns the reading for a call of a key.
    pub(crate) fn of(key: &Arc<KeyState>) -> Self {
        Self {
            key: Some(key.clone()),
            ..Self::default()
        }
    }

    /// Returns the key that makes the call, if there is one.
    pub(crate) fn key(&self) -> Option<&KeyState> {
        self.key.as_deref()
    }

    /// Raises the accuracy of the fields that this call gets from now on.
    pub(crate) fn require(&self, accuracy: Accuracy) {
        if accuracy > self.needed.get() {
            self.needed.set(accuracy);
        }
    }

    /// Returns the fields that this call got last.
    pub(crate) fn latest(&self) -> Option<Arc<Fields>> {
        self.held.borrow().as_ref().map(|held| held.fields.clone())
    }

    /// Returns the fields of the call's PCS with the required accuracy.
    pub(crate) fn fields(&self, source: &Source<'_>) -> Arc<Fields> {
        let (mut held, needed) = (self.held.borrow_mut(), self.needed.get());
        held.take_if(|held| held.accuracy < needed);
        let held = held.get_or_insert_with(|| read(source, needed));
        held.fields.clone()
    }
}

/// Returns `None` in a forked child if a thread of its parent may have held the lock.
fn slow_readings() -> Option<MutexGuard<'static, Vec<Entry>>> {
    static ENTRIES: Mutex<Vec<Entry>> = Mutex::new(Vec::new());
    static FIRST_USER: AtomicU32 = AtomicU32::new(0);
    match FIRST_USER.compare_exchange(0, process::id(), SeqCst, SeqCst) {
        Err(first) if first != process::id() => ENTRIES.try_lock().ok(),
        _ => ENTRIES.lock().ok(),
    }
}

fn read(source: &Source<'_>, needed: Accuracy) -> Entry {
    let place = source.place;
    let exact = |fields| Entry {
        place,
        fields: Arc::new(fields),
        accuracy: Accuracy::Exact,
        uses: 0,
    };
    if let Some(fields) = Fields::read_within(source.text, source.wanted, QUICK_NUMBERS) {
        if let Some(mut entries) = slow_readings() {
            entries.retain(|entry| entry.place != place);
        }
        return exact(fields);
    }
    let earlier = slow_readings().and_then(|mut entries| {
        let entry = entries.iter_mut().find(|entry| entry.place == place)?;
        entry.uses += 1;
        Some(entry.clone())
    });
    let usable = |entry: &Entry| entry.accuracy >= needed && entry.uses <= MAX_USES;
    if let Some(entry) = earlier.clone().filter(usable) {
        return entry;
    }

    let current = exact(Fields::read(source.text, source.wanted));
    let accuracy = match earlier {
        None => source.remembered,
        Some(entry) if entry.fields == current.fields => entry.accuracy,
        // A loop over configurations reuses one address, and must not waste a proof in each round.
        Some(_) => Accuracy::Estimate,
    };
    let Some(mut entries) = slow_readings() else {
        return current;
    };
    entries.retain(|entry| entry.place != place);
    if entries.len() == MAX_ENTRIES {
        entries.remove(0);
    }
    entries.push(Entry {
        accuracy,
        ..current.clone()
    });
    current
}

#[cfg(test)]
mod tests {
    use std::fmt;

    use super::Accuracy::{Estimate, Exact, Verifiable};
    use super::*;

    /// A text with cached numbers before its field. It counts how often it is read to its end.
    struct Text {
        cached: usize,
        size: u32,
        ends: Cell<u32>,
    }

    impl Debug for Text {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(f, "cache: {:?}, size: {}", vec![1; self.cached], self.size)?;
            self.ends.set(self.ends.get() + 1);
            Ok(())
        }
    }

    #[test]
    fn only_slow_readings_are_remembered() {
        const SLOW: usize = QUICK_NUMBERS + 1;
        // Makes a call at one place, and returns the size that it got and its complete readings.
        let call = |cached, size, needed| {
            let ends = Cell::new(0);
            let text = Text { cached, size, ends };
            let source = Source {
                text: &text,
                place: (TypeId::of::<Text>(), 0),
                wanted: &["size"],
                remembered: Verifiable,
            };
            let reading = Reading::default();
            reading.fields(&source);
            reading.require(needed);
            let size = reading.fields(&source).number("size").unwrap();
            (size, text.ends.get())
        };
        assert_eq!(call(SLOW, 1, Exact), (1, 1));
        assert_eq!(call(SLOW, 1, Verifiable), (1, 0));
        assert_eq!(call(SLOW, 2, Exact), (2, 1));
        // After one change, the place serves only for estimates.
        assert_eq!(call(SLOW, 3, Verifiable), (3, 1));
        assert_eq!(call(SLOW, 3, Estimate), (3, 0));
        assert_eq!(call(QUICK_NUMBERS, 4, Estimate), (4, 1));
        assert_eq!(call(SLOW, 5, Estimate), (5, 1));
        for _ in 0..MAX_USES {
            assert_eq!(call(SLOW, 6, Estimate), (5, 0));
        }
        assert_eq!(call(SLOW, 6, Estimate), (6, 1));
    }
}

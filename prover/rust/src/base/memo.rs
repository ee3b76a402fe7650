//! What a process remembers about the circuits of its earlier calls.

use std::collections::BTreeMap;
use std::sync::RwLock;

const MAX_ENTRIES: usize = 1024;

/// A bounded map that may forget any entry. Nobody waits for its lock, which may have been held at a fork.
pub(crate) struct Memo<V>(RwLock<BTreeMap<u64, V>>);

impl<V: Clone> Memo<V> {
    pub(crate) const fn new() -> Self {
        Self(RwLock::new(BTreeMap::new()))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.try_read().is_ok_and(|entries| entries.is_empty())
    }

    pub(crate) fn get(&self, key: u64) -> Option<V> {
        self.0.try_read().ok()?.get(&key).cloned()
    }

    pub(crate) fn insert(&self, key: u64, value: V) {
        if let Ok(mut entries) = self.0.try_write() {
            if entries.len() == MAX_ENTRIES {
                entries.pop_first();
            }
            entries.insert(key, value);
        }
    }
}

//! Writes definitions, statements and traces, as `docs/formats/definition.md` of rpp-node
//! specifies them. Nothing here depends on a release of Plonky3.

pub(crate) mod definition;
pub(crate) mod graph;
pub(crate) mod handle;
pub(crate) mod parts;
pub(crate) mod prime;
pub(crate) mod scheme;
pub(crate) mod traces;

use prime::Prime;

/// Appends the primitive types of the formats to a buffer.
pub(crate) trait Put {
    /// Appends a `u32`.
    fn word(&mut self, word: u32);

    /// Appends a `bytes` or a `string`.
    fn bytes(&mut self, bytes: &[u8]);

    /// Appends a size as a `u32`. A size that saturates exceeds every limit of the engine.
    fn size(&mut self, size: usize) {
        self.word(saturate(size));
    }

    /// Appends a `list<elem>`, which is given as the words of its elements.
    fn elements(&mut self, prime: Prime, words: &[u32]) {
        self.size(words.len() / prime.words());
        words.iter().for_each(|&word| self.word(word));
    }

    /// Appends a `list<u32>`.
    fn words(&mut self, words: &[u32]) {
        self.list(words, |out, &word| out.word(word));
    }

    /// Appends a list.
    fn list<T>(&mut self, items: &[T], mut put: impl FnMut(&mut Self, &T)) {
        self.size(items.len());
        items.iter().for_each(|item| put(self, item));
    }
}

impl Put for Vec<u8> {
    fn word(&mut self, word: u32) {
        self.extend_from_slice(&word.to_le_bytes());
    }

    fn bytes(&mut self, bytes: &[u8]) {
        self.size(bytes.len());
        self.extend_from_slice(bytes);
    }
}

/// The unread part of a file or a frame.
pub(crate) struct Cursor<'a>(pub &'a [u8]);

impl<'a> Cursor<'a> {
    fn take<const N: usize>(&mut self) -> Option<[u8; N]> {
        self.0.split_off(..N)?.try_into().ok()
    }

    /// Reads a `u32`.
    pub(crate) fn word(&mut self) -> Option<u32> {
        self.take().map(u32::from_le_bytes)
    }

    /// Reads a `u64`.
    pub(crate) fn long(&mut self) -> Option<u64> {
        self.take().map(u64::from_le_bytes)
    }

    /// Reads a `bytes` or a `string`.
    pub(crate) fn bytes(&mut self) -> Option<&'a [u8]> {
        let len = self.word()? as usize;
        self.0.split_off(..len)
    }
}

/// Converts a size to a `u32`, or to the largest one.
pub(crate) fn saturate(size: usize) -> u32 {
    size.try_into().unwrap_or(u32::MAX)
}

/// Returns words as the bytes that hold them, which are little-endian wherever the engine runs.
pub(crate) fn as_bytes(words: &[u32]) -> &[u8] {
    // SAFETY: A `u32` has no padding, and bytes need no alignment.
    unsafe { std::slice::from_raw_parts(words.as_ptr().cast(), size_of_val(words)) }
}

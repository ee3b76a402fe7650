//! Reads numbers out of derived `Debug` text while that text is written.
//!
//! Plonky3 keeps FRI parameters, cap heights and round constants in private fields without
//! accessors, so their `Debug` text is the only way to them. A misreading cannot give an invalid
//! proof, because upstream's verifier checks the first proof of each reading with the real configuration.
//!
//! Only the wanted numbers are kept, and no error quotes the text, which includes the generators.

use std::fmt::{self, Debug, Write};

use crate::Error;

/// The numbers of the wanted fields, in the order of the text.
#[derive(Default)]
pub(crate) struct Fields(Vec<(&'static str, Vec<u64>)>);

impl Fields {
    /// Collects the numbers that stand between the name of a wanted field and the next name.
    pub(crate) fn read(value: &dyn Debug, wanted: &[&'static str]) -> Self {
        let mut reader = Reader {
            wanted,
            word: Vec::new(),
            keeping: false,
            kept: Vec::new(),
        };
        // If the value's own formatting fails, the caller notices that fields are missing.
        write!(reader, "{value:?} ").map_or_else(|_| Self::default(), |()| Self(reader.kept))
    }

    /// Returns the numbers of a field that must occur `N` times.
    pub(crate) fn lists<const N: usize>(&self, name: &str) -> Result<[&[u64]; N], Error> {
        let found = self.0.iter().filter(|(field, _)| *field == name);
        let lists: Vec<_> = found.map(|(_, numbers)| numbers.as_slice()).collect();
        lists.try_into().map_err(|_| unreadable(name))
    }

    /// Returns the values of a numeric field that must occur `N` times.
    pub(crate) fn numbers<const N: usize>(&self, name: &str) -> Result<[u32; N], Error> {
        let lists = self.lists::<N>(name)?;
        if lists.iter().any(|list| list.len() != 1) {
            return Err(unreadable(name));
        }
        // A number that saturates exceeds every limit of the engine.
        Ok(lists.map(|list| list[0].try_into().unwrap_or(u32::MAX)))
    }

    /// Returns the value of a numeric field that must occur once.
    pub(crate) fn number(&self, name: &str) -> Result<u32, Error> {
        self.numbers(name).map(|[number]| number)
    }
}

fn unreadable(name: &str) -> Error {
    Error::unsupported(format!(
        "this revision of Plonky3 does not show `{name}` as the released one does"
    ))
}

struct Reader<'a> {
    wanted: &'a [&'static str],
    /// The name or number that is being read. It can arrive in several pieces.
    word: Vec<u8>,
    keeping: bool,
    kept: Vec<(&'static str, Vec<u64>)>,
}

impl Reader<'_> {
    fn end_word(&mut self, separator: u8) {
        if separator == b':' {
            let name = self.wanted.iter().find(|name| name.as_bytes() == self.word);
            self.keeping = name.is_some();
            self.kept.extend(name.map(|&name| (name, Vec::new())));
        } else if self.keeping
            && self.word.iter().all(u8::is_ascii_digit)
            && let Some((_, numbers)) = self.kept.last_mut()
        {
            numbers.push(self.word.iter().fold(0u64, |number, digit| {
                number
                    .saturating_mul(10)
                    .saturating_add(u64::from(digit - b'0'))
            }));
        }
        self.word.clear();
    }
}

impl Write for Reader<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for byte in text.bytes() {
            if byte.is_ascii_alphanumeric() || byte == b'_' {
                self.word.push(byte);
            } else if !self.word.is_empty() {
                self.end_word(byte);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::marker::PhantomData;

    use super::*;

    #[derive(Debug)]
    #[expect(dead_code, reason = "the fields are read through their text")]
    struct Sample {
        cache: [u32; 0],
        rows: [[u32; 2]; 2],
        marker: PhantomData<[u8; 32]>,
        skipped: u32,
        size: u64,
    }

    fn sample(size: u64) -> Sample {
        Sample {
            cache: [],
            rows: [[1, 20], [0, 4]],
            marker: PhantomData,
            skipped: 5,
            size,
        }
    }

    const WANTED: &[&str] = &["cache", "rows", "size"];

    #[test]
    fn wanted_fields_are_read() {
        let fields = Fields::read(&(sample(7), sample(1 << 40)), WANTED);
        assert_eq!(fields.lists("rows"), Ok([&[1, 20, 0, 4][..]; 2]));
        assert_eq!(fields.lists("cache"), Ok([&[][..]; 2]));
        assert_eq!(fields.numbers("size"), Ok([7, u32::MAX]));
        assert!(fields.number("size").is_err());
        assert!(fields.number("skipped").is_err());
    }
}

//! Lays out the traces file.

use std::ops::Range;

use super::definition::Shape;
use super::{Put, as_bytes};

/// The engine extends a table in place if the table has whole blocks of this size to itself.
const BLOCK: usize = 1 << 16;

/// Smaller tables are packed without padding, and the engine copies them.
const MIN_ALIGNED_BYTES: usize = 1 << 20;

/// A traces file whose rows are still in the caller's matrices.
pub(crate) struct Traces<'a> {
    header: Vec<u8>,
    /// The offset and the rows of each table.
    tables: Vec<(usize, &'a [u8])>,
    len: usize,
}

impl<'a> Traces<'a> {
    pub(crate) fn new(shapes: &[Shape<'a>]) -> Self {
        let mut header = b"RPPTRCS\x01".to_vec();
        let mut tables = Vec::with_capacity(shapes.len());
        let mut len = header.len() + 4 + 16 * shapes.len();
        header.list(shapes, |out, shape| {
            let rows = as_bytes(shape.rows);
            let alignment = if rows.len() >= MIN_ALIGNED_BYTES {
                BLOCK
            } else {
                4
            };
            let offset = len.next_multiple_of(alignment);
            len = (offset + rows.len()).next_multiple_of(alignment);
            tables.push((offset, rows));
            out.word(shape.log_height);
            out.size(shape.width);
            out.extend_from_slice(&(offset as u64).to_le_bytes());
        });
        Self {
            header,
            tables,
            len,
        }
    }

    /// Returns the length of the file.
    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// Returns the contents of a range of the file, as offsets and bytes. The rest is padding.
    pub(crate) fn pieces(&self, range: Range<usize>) -> impl Iterator<Item = (usize, &[u8])> {
        let parts = std::iter::once((0, &self.header[..])).chain(self.tables.iter().copied());
        parts.filter_map(move |(offset, bytes)| {
            let start = range.start.max(offset);
            let end = range.end.min(offset + bytes.len());
            (start < end).then(|| (start, &bytes[start - offset..end - offset]))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_tables_have_their_blocks_to_themselves() {
        let (small, large) = (vec![1; 3], vec![2; MIN_ALIGNED_BYTES / 4 + 1]);
        let shapes = [&small, &large, &small].map(|rows| Shape {
            log_height: 0,
            width: rows.len(),
            preprocessed_width: 0,
            messages: 0,
            rows,
            public_values: &[],
        });
        let traces = Traces::new(&shapes);
        let places = |range| -> Vec<_> {
            traces
                .pieces(range)
                .map(|(offset, bytes)| (offset, bytes.len()))
                .collect()
        };
        assert_eq!(
            places(0..traces.len()),
            [(0, 60), (60, 12), (BLOCK, 16 * BLOCK + 4), (18 * BLOCK, 12)]
        );
        assert_eq!(places(64..BLOCK + 8), [(64, 8), (BLOCK, 8)]);
    }
}

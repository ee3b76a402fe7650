//! Lays out the traces file.

use std::borrow::Cow;
use std::ops::Range;

use super::definition::Shape;
use super::prime::Prime;
use super::{Put, as_bytes};

/// The engine extends a table in place if the table has whole blocks of this size to itself.
const BLOCK: usize = 1 << 16;

/// Smaller tables are packed without padding, and the engine copies them.
const MIN_ALIGNED_BYTES: usize = 1 << 20;

/// A piece of Goldilocks cells is searched and then copied, so it must fit into the cache.
const PIECE_BYTES: usize = 128 << 10;

/// A traces file whose rows are still in the caller's matrices.
pub(crate) struct Traces<'a> {
    prime: Prime,
    header: Vec<u8>,
    /// The offset and the rows of each table.
    tables: Vec<(usize, &'a [u8])>,
    len: usize,
}

impl<'a> Traces<'a> {
    pub(crate) fn new(prime: Prime, shapes: &[Shape<'a>]) -> Self {
        let mut header = b"RPPTRCS".to_vec();
        header.push(if prime == Prime::Goldilocks { 2 } else { 1 });
        let mut tables = Vec::with_capacity(shapes.len());
        let mut len = header.len() + 4 + 16 * shapes.len();
        header.list(shapes, |out, shape| {
            let rows = as_bytes(shape.rows);
            let alignment = if rows.len() >= MIN_ALIGNED_BYTES {
                BLOCK
            } else {
                4 * prime.words()
            };
            let offset = len.next_multiple_of(alignment);
            len = (offset + rows.len()).next_multiple_of(alignment);
            tables.push((offset, rows));
            out.word(shape.log_height);
            out.size(shape.width);
            out.extend_from_slice(&(offset as u64).to_le_bytes());
        });
        Self {
            prime,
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
    ///
    /// The range must not divide a cell. Every cell is reduced.
    pub(crate) fn pieces(
        &self,
        range: Range<usize>,
    ) -> impl Iterator<Item = (usize, Cow<'_, [u8]>)> {
        let clip = move |(offset, bytes): (usize, &'_ [u8])| {
            let (start, end) = (range.start.max(offset), range.end.min(offset + bytes.len()));
            (start < end).then(|| (start, start - offset..end - offset))
        };
        let header = clip((0, &self.header)).map(|(start, part)| (start, self.header[part].into()));
        let step = match self.prime {
            Prime::Goldilocks => PIECE_BYTES,
            _ => usize::MAX,
        };
        let tables = self.tables.iter().filter_map(move |&(offset, rows)| {
            let (start, part) = clip((offset, rows))?;
            let pieces = rows[part].chunks(step).enumerate();
            Some(pieces.map(move |(i, piece)| (start + i * step, self.prime.reduced(piece))))
        });
        header.into_iter().chain(tables.flatten())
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
            opens_next: false,
            rows,
            public_values: Vec::new(),
        });
        let traces = Traces::new(Prime::BabyBear, &shapes);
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

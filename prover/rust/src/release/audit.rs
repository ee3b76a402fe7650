//! Checks the engine's commitment while it arrives, without keeping its rows.
//!
//! The checks are those of `commitment`: every row is compared with the values, every node above the leaves is hashed
//! again, including the rows of shorter tables, and so is a random sample of the leaves. The engine learns
//! neither the weights of the comparison nor the sample.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind, Read};

use p3::field::{Packable, TwoAdicField};
use p3::matrix::dense::RowMajorMatrix;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::commitment::{combine, extend, parents, random_numbers, sample_leaves};
use super::nodes::Leaf;
use super::rebuilt::{Columns, Rebuilt, Rows};
use super::{fields, p3};
use crate::parts::{DIGEST_BYTES, Value, place, read_place};

/// The matrices of one height are checked in blocks of about so many cells, which stay in the CPU's cache.
const BLOCK_CELLS: usize = if cfg!(test) { 256 } else { 1 << 16 };

/// The check of one commitment.
pub(super) trait Audit {
    /// Reads the contents of a piece frame, which have `len` bytes.
    fn receive(&mut self, stream: &mut dyn Read, len: usize) -> io::Result<()>;

    /// Returns upstream's encoding of the commitment, if all pieces have arrived and have passed.
    fn finish(self: Box<Self>) -> Option<Vec<u8>>;
}

/// What is known of a matrix's extension beforehand.
struct Expected<F> {
    /// One random weight for each column.
    weights: Vec<F>,
    /// The weighted sum of each row. The extension is linear, so these follow from the values.
    sums: Vec<F>,
}

/// The height of some matrices, and the first row of one of their blocks.
type BlockId = (usize, usize);

/// A block that has partly arrived.
struct Block<F> {
    /// The cells by the position of their matrix in the commitment.
    cells: BTreeMap<usize, Vec<F>>,
    missing_bytes: usize,
}

pub(super) struct Auditor<'a, F, W, const DIGEST: usize> {
    scheme: &'a Rebuilt<F, W, DIGEST>,
    salts: &'a [Vec<u32>],
    matrices: Vec<Expected<F>>,
    /// The rows in a block, by the height of its matrices.
    block_rows: BTreeMap<usize, usize>,
    /// The leaves that are hashed again, in ascending order.
    sample: Vec<usize>,
    arriving: BTreeMap<BlockId, Block<F>>,
    /// For each block that has passed, the digests of its sampled leaves, or of all its rows if they are not leaves.
    digests: BTreeMap<BlockId, Vec<[W; DIGEST]>>,
    has_wrong_rows: bool,
    /// The engine's levels, from the leaves to the root.
    levels: Vec<Vec<u8>>,
}

impl<'a, F, W, const DIGEST: usize> Auditor<'a, F, W, DIGEST>
where
    F: TwoAdicField + Ord,
    W: Packable,
    [W; DIGEST]: Leaf<F> + Serialize + DeserializeOwned,
{
    pub(super) fn new(scheme: &'a Rebuilt<F, W, DIGEST>, columns: Columns<'_, 'a>) -> Self {
        let (parameters, mut random) = (&scheme.parameters, random_numbers());
        let (mut matrices, mut widths) = (Vec::new(), BTreeMap::new());
        for (size, words) in columns.sizes.iter().zip(columns.values) {
            let weights = Vec::from_iter((&mut random).take(size.width).map(F::from_u64));
            let step = BLOCK_CELLS.next_multiple_of(size.width) * parameters.prime.words();
            let rows = |words| RowMajorMatrix::new(fields::elements(words), size.width);
            let sums = words
                .chunks(step)
                .flat_map(|words| combine(&rows(words), &weights));
            let sums = scheme.padded(sums.collect(), 1);
            let sums = extend(sums, parameters.log_blowup as usize, F::GENERATOR).values;
            *widths.entry(sums.len()).or_insert(0) += size.width;
            matrices.push(Expected { weights, sums });
        }
        let leaves = widths.keys().copied().fold(1, usize::max);
        let block_rows = |(height, width): (usize, usize)| {
            (
                height,
                (BLOCK_CELLS / width).next_power_of_two().min(height),
            )
        };
        Self {
            scheme,
            salts: columns.salts,
            matrices,
            block_rows: widths.into_iter().map(block_rows).collect(),
            sample: sample_leaves(leaves, 1),
            arriving: BTreeMap::new(),
            digests: BTreeMap::new(),
            has_wrong_rows: false,
            levels: Vec::from_iter(
                (0..=leaves.ilog2()).map(|level| vec![0; DIGEST_BYTES * (leaves >> level)]),
            ),
        }
    }

    fn leaves(&self) -> usize {
        self.levels[0].len() / DIGEST_BYTES
    }

    fn blank_block(&self, height: usize) -> Block<F> {
        let members =
            (self.matrices.iter().enumerate()).filter(|(_, matrix)| matrix.sums.len() == height);
        let blank =
            |matrix: &Expected<F>| F::zero_vec(self.block_rows[&height] * matrix.weights.len());
        let cells = BTreeMap::from_iter(members.map(|(i, matrix)| (i, blank(matrix))));
        let missing_bytes = cells.values().map(|cells| size_of_val(&cells[..])).sum();
        Block {
            cells,
            missing_bytes,
        }
    }

    /// Reads at most `len` bytes of a matrix, up to the end of their block. Returns their number.
    fn receive_rows(
        &mut self,
        stream: &mut dyn Read,
        matrix: usize,
        offset: usize,
        len: usize,
    ) -> io::Result<usize> {
        let Expected { weights, sums } = &self.matrices[matrix];
        let (height, row_bytes) = (sums.len(), size_of_val(&weights[..]));
        if offset / row_bytes >= height {
            return Err(ErrorKind::InvalidData.into());
        }
        let rows = self.block_rows[&height];
        let id = (height, offset / row_bytes / rows * rows);
        let mut block = (self.arriving.remove(&id)).unwrap_or_else(|| self.blank_block(height));
        let cells = block.cells.entry(matrix).or_default();
        let rest =
            &mut fields::bytes_mut(cells).map_err(io::Error::other)?[offset - id.1 * row_bytes..];
        let len = len.min(rest.len());
        stream.read_exact(&mut rest[..len])?;
        block.missing_bytes = block.missing_bytes.saturating_sub(len);
        if block.missing_bytes > 0 {
            self.arriving.insert(id, block);
        } else if let Some(digests) = self.check_block(id, block) {
            self.digests.insert(id, digests);
        } else {
            self.has_wrong_rows = true;
        }
        Ok(len)
    }

    /// Returns the digests that the tree must have, unless the block has a wrong row.
    fn check_block(&self, (height, first): BlockId, block: Block<F>) -> Option<Vec<[W; DIGEST]>> {
        let (count, mut matrices) = (self.block_rows[&height], Vec::new());
        for (i, cells) in block.cells {
            let Expected { weights, sums } = &self.matrices[i];
            let cells = RowMajorMatrix::new(cells, weights.len());
            fields::are_reduced(&cells.values).then_some(())?;
            (combine(&cells, weights) == sums[first..][..count]).then_some(())?;
            matrices.push(self.scheme.salted(cells, self.salts.get(i), first));
        }
        let wanted = if height == self.leaves() {
            let position = |row| self.sample.partition_point(|&leaf| leaf < row);
            let sample = &self.sample[position(first)..position(first + count)];
            Vec::from_iter(sample.iter().map(|leaf| leaf - first))
        } else {
            Vec::from_iter(0..count)
        };
        let matrices: Vec<&Rows<F>> = matrices.iter().collect();
        Some(self.scheme.hash_rows(&matrices, &wanted))
    }

    /// Returns the digests of the matrices of one height, unless one of their blocks is missing.
    fn digests_at(&self, height: usize) -> Option<Vec<[W; DIGEST]>> {
        let mut digests = Vec::new();
        if let Some(&rows) = self.block_rows.get(&height) {
            for first in (0..height).step_by(rows) {
                digests.extend_from_slice(self.digests.get(&(height, first))?);
            }
        }
        Some(digests)
    }
}

impl<F, W, const DIGEST: usize> Audit for Auditor<'_, F, W, DIGEST>
where
    F: TwoAdicField + Ord,
    W: Packable,
    [W; DIGEST]: Leaf<F> + Serialize + DeserializeOwned,
{
    fn receive(&mut self, stream: &mut dyn Read, len: usize) -> io::Result<()> {
        let (part, offset, len) = read_place(stream, len)?;
        if let Some(level) = part.checked_sub(self.matrices.len()) {
            let level = self.levels.get_mut(level).map(|level| &mut level[..]);
            return stream.read_exact(place(level, offset, len)?);
        }
        let mut done = 0;
        while done < len {
            done += self.receive_rows(stream, part, offset + done, len - done)?;
        }
        Ok(())
    }

    fn finish(mut self: Box<Self>) -> Option<Vec<u8>> {
        (!self.has_wrong_rows && self.arriving.is_empty()).then_some(())?;
        self.matrices.clear();
        let cap_len = 1 << self.scheme.cap_height.min(self.levels.len() - 1);
        let mut levels = (std::mem::take(&mut self.levels).into_iter())
            .map(|bytes| Vec::<[W; DIGEST]>::deserialize(Value::Digests(bytes)).ok());

        let mut children = levels.next()??;
        let sampled = self.sample.iter().map(|&leaf| children[leaf]);
        sampled.eq(self.digests_at(children.len())?).then_some(())?;
        let mut cap = (children.len() == cap_len).then(|| children.clone());
        for level in levels {
            children = parents(
                &self.scheme.compress,
                &children,
                &self.digests_at(children.len() / 2)?,
            );
            (children == level?).then_some(())?;
            cap = cap.or_else(|| (children.len() == cap_len).then(|| children.clone()));
        }
        Rebuilt::<F, W, DIGEST>::encode_cap(cap?)
    }
}

#[cfg(test)]
mod tests {
    use p3::koala_bear::KoalaBear as F;

    use super::super::rebuilt::Commitments;
    use super::*;
    use crate::format::as_bytes;
    use crate::format::prime::Prime;
    use crate::format::scheme::{
        Challenger, Grinding, Hashing, Hiding, Kind, Parameters, Suite, Transcript,
    };
    use crate::handle::{Key, Size};

    const SALT: usize = 4;

    /// Two matrices have 128 rows, and one matrix has 32 rows.
    fn key() -> Key {
        let parameters = Parameters {
            format: 8,
            kind: Kind::Batch,
            prime: Prime::KoalaBear,
            degree: 4,
            suite: Suite::KeccakBytes,
            challenger: Challenger::Keccak,
            log_blowup: 2,
            log_final_poly_len: 0,
            max_log_arity: 1,
            queries: 2,
            grinding: Grinding::default(),
            hiding: Some(Hiding {
                random_codewords: 4,
                salt: SALT as u32,
            }),
        };
        let start = Transcript {
            state: Vec::new(),
            input: Vec::new(),
            output: Vec::new(),
        };
        let hashing = Hashing {
            cap_heights: [1, 0],
            permutations: Vec::new(),
            weakness: None,
            start,
        };
        let sizes = [(5, 16), (19, 4), (3, 16)].map(|(width, rows)| Size { width, rows });
        Key {
            parameters,
            hashing,
            sizes: sizes.into(),
            salts: None,
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn only_the_whole_commitment_to_these_values_and_salts_passes() {
        let key = key();
        let (scheme, sizes) = (Rebuilt::<F, u8, 32>::new(&key).unwrap(), &key.sizes[..]);
        let words = |per_row: &dyn Fn(&Size) -> usize, first: u32| {
            Vec::from_iter(
                sizes
                    .iter()
                    .map(|size| Vec::from_iter((first..).take(size.rows * per_row(size)))),
            )
        };
        let (values, salts) = (&words(&|size| size.width, 0), &words(&|_| 8 * SALT, 0));
        let columns = Columns {
            sizes,
            values,
            salts,
        };
        let parts = |columns| {
            let matrices = scheme.block(columns, 0, 0);
            let rows = matrices
                .iter()
                .map(|rows| as_bytes(&fields::words(&rows.cells.values).unwrap()).to_vec());
            Vec::from_iter(
                rows.chain(
                    scheme
                        .levels(&matrices)
                        .into_iter()
                        .map(Vec::into_flattened),
                ),
            )
        };
        // The pieces end inside cells, and come from the last piece to the first piece.
        let check = |parts: &[Vec<u8>]| {
            const PIECE_BYTES: usize = 333;
            let mut audit = scheme.audit(columns);
            for (part, bytes) in parts.iter().enumerate() {
                for (i, piece) in bytes.chunks(PIECE_BYTES).enumerate().rev() {
                    let offset = (i * PIECE_BYTES) as u64;
                    let frame = [
                        &(part as u32).to_le_bytes()[..],
                        &offset.to_le_bytes(),
                        piece,
                    ]
                    .concat();
                    audit.receive(&mut &frame[..], frame.len()).ok()?;
                }
            }
            audit.finish()
        };

        let right = parts(columns);
        assert_eq!(check(&right), Some(scheme.cap(columns).unwrap()));
        let (other_values, other_salts) = (&words(&|size| size.width, 1), &words(&|_| 8 * SALT, 1));
        assert_eq!(
            check(&parts(Columns {
                values: other_values,
                ..columns
            })),
            None
        );
        assert_eq!(
            check(&parts(Columns {
                salts: other_salts,
                ..columns
            })),
            None
        );
        let damages: [fn(&mut Vec<u8>); 5] = [
            |bytes| bytes[0] ^= 1,
            |bytes| *bytes.last_mut().unwrap() ^= 0x80,
            |bytes| bytes.truncate(bytes.len() - 4),
            |bytes| bytes.push(0),
            Vec::clear,
        ];
        for part in 0..right.len() {
            for (kind, damage) in damages.iter().enumerate() {
                let mut sent = right.clone();
                damage(&mut sent[part]);
                assert_eq!(check(&sent), None, "part {part}, damage {kind}");
            }
        }
    }
}

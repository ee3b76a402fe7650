//! Checks the engine's commitment while it arrives, without keeping its rows.
//!
//! The checks are those of `commitment`, but the tallest extensions would be too much for one socket. The engine sends
//! a weighted sum of each of their rows instead, which shows any miscalculated cell. It learns the sample of a coset's
//! leaves when it can no longer change them, and then sends the sampled rows. Those rows, and all rows of shorter tables,
//! are compared with the values by secret weights, and are hashed again. So is every node above the leaves.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, ErrorKind, Read};

use p3::field::{Packable, TwoAdicField};
use p3::matrix::dense::RowMajorMatrix;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::commitment::{combine, extend, parents, random_numbers, sample_leaves};
use super::export::fields;
use super::nodes::Leaf;
use super::p3;
use super::rebuilt::{Columns, Rebuilt};
use crate::format::as_bytes;
use crate::format::parts::{DIGEST_BYTES, Question, Value, place, read_place};

/// The matrices of one height are checked in blocks of about so many cells, which stay in the CPU's cache.
const BLOCK_CELLS: usize = if cfg!(test) { 256 } else { 1 << 16 };

/// The check of one commitment.
pub(crate) trait Audit {
    /// Reads the contents of a piece frame, which have `len` bytes.
    fn receive(&mut self, stream: &mut dyn Read, len: usize) -> io::Result<()>;

    /// Returns the contents of the frame that answers the engine, unless its question is invalid.
    fn answer(&mut self, question: Question) -> Option<Vec<u8>>;

    /// Returns upstream's encoding of the commitment, if all pieces have arrived and have passed.
    fn finish(self: Box<Self>) -> Option<Vec<u8>>;
}

/// What is known beforehand of the rows that arrive for a matrix's extension.
struct Expected<'a, F> {
    /// The height of the whole extension.
    height: usize,
    /// One secret weight for each column.
    weights: Vec<F>,
    /// The weighted sum of each row. The extension is linear, so these follow from the values.
    sums: Vec<F>,
    salts: Option<Cow<'a, [u32]>>,
}

/// The weighted sums of the tallest extensions' rows, which the engine computes.
struct EngineSums<F> {
    weights: Vec<F>,
    expected: Vec<u32>,
    missing_bytes: usize,
}

/// The height of some matrices, and the position of one of their blocks among the rows that arrive.
type BlockId = (usize, usize);

/// A block that has partly arrived.
struct Block<F> {
    /// The cells by the position of their matrix in the commitment.
    cells: BTreeMap<usize, Vec<F>>,
    missing_bytes: usize,
}

pub(crate) struct Auditor<'a, F, W, const DIGEST: usize> {
    scheme: &'a Rebuilt<F, W, DIGEST>,
    matrices: Vec<Expected<'a, F>>,
    engine_sums: EngineSums<F>,
    /// The rows in a block, by the height of its matrices.
    block_rows: BTreeMap<usize, usize>,
    /// The leaves that are hashed again, in ascending order.
    sample: Vec<usize>,
    /// The engine knows the sample from this leaf on, so it must not change those leaves.
    revealed_from: usize,
    arriving: BTreeMap<BlockId, Block<F>>,
    /// The digests of the rows of each block that has passed.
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
    pub(crate) fn new(scheme: &'a Rebuilt<F, W, DIGEST>, columns: Columns<'_, 'a>) -> Self {
        let (log_cosets, mut random) = (scheme.parameters.log_cosets(), random_numbers());
        let mut draw = |width| Vec::from_iter((&mut random).take(width).map(F::from_u64));
        let heights = columns.sizes.iter().map(|size| size.rows << log_cosets);
        let leaves = heights.fold(1, usize::max);
        let sample = sample_leaves(leaves, 1 << log_cosets);

        let (mut matrices, mut widths) = (Vec::new(), BTreeMap::new());
        let (mut engine_weights, mut totals) = (Vec::new(), F::zero_vec(leaves >> log_cosets));
        for (i, (size, words)) in columns.sizes.iter().zip(columns.values).enumerate() {
            let (height, weights) = (size.rows << log_cosets, draw(size.width));
            let mut sums = Self::extended(scheme, Self::combined(scheme, words, &weights));
            let mut salts = columns.salts.get(i).map(|salts| Cow::Borrowed(&salts[..]));
            if height == leaves {
                sums = select(&sums, height, &sample);
                salts = salts.map(|salts| select(&salts, height, &sample).into());
                let weights = draw(size.width);
                let terms = Self::combined(scheme, words, &weights);
                (totals.iter_mut().zip(terms)).for_each(|(total, term)| *total += term);
                engine_weights.extend(weights);
            }
            widths.entry(height).or_insert((0, sums.len())).0 += size.width;
            matrices.push(Expected {
                height,
                weights,
                sums,
                salts,
            });
        }
        let block_rows = |(height, (width, rows)): (usize, (usize, usize))| {
            (height, (BLOCK_CELLS / width).next_power_of_two().min(rows))
        };
        let expected = fields::words(&Self::extended(scheme, totals)).unwrap_or_default();
        Self {
            scheme,
            matrices,
            engine_sums: EngineSums {
                weights: engine_weights,
                missing_bytes: leaves * size_of::<F>(),
                expected,
            },
            block_rows: widths.into_iter().map(block_rows).collect(),
            sample,
            revealed_from: leaves,
            arriving: BTreeMap::new(),
            digests: BTreeMap::new(),
            has_wrong_rows: false,
            levels: Vec::from_iter(
                (0..=leaves.ilog2()).map(|level| vec![0; DIGEST_BYTES * (leaves >> level)]),
            ),
        }
    }

    /// Returns the weighted sum of each row of the values.
    fn combined(scheme: &Rebuilt<F, W, DIGEST>, words: &[u32], weights: &[F]) -> Vec<F> {
        let step = BLOCK_CELLS.next_multiple_of(weights.len()) * scheme.parameters.prime.words();
        let rows = |words| RowMajorMatrix::new(fields::elements(words), weights.len());
        let sums = words
            .chunks(step)
            .flat_map(|words| combine(&rows(words), weights));
        sums.collect()
    }

    /// Returns the extension of one column, in the order of the committed rows.
    fn extended(scheme: &Rebuilt<F, W, DIGEST>, column: Vec<F>) -> Vec<F> {
        let log_blowup = scheme.parameters.log_blowup as usize;
        extend(scheme.padded(column, 1), log_blowup, F::GENERATOR).values
    }

    fn blank_block(&self, height: usize) -> Block<F> {
        let members =
            (self.matrices.iter().enumerate()).filter(|(_, matrix)| matrix.height == height);
        let blank =
            |matrix: &Expected<'_, F>| F::zero_vec(self.block_rows[&height] * matrix.weights.len());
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
        let expected = &self.matrices[matrix];
        let (height, row_bytes) = (expected.height, size_of_val(&expected.weights[..]));
        if offset / row_bytes >= expected.sums.len() {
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

    /// Reads `len` bytes of the engine's sums, and compares them.
    fn receive_sums(&mut self, stream: &mut dyn Read, offset: usize, len: usize) -> io::Result<()> {
        let sums = &mut self.engine_sums;
        let expected = as_bytes(&sums.expected).get(offset..);
        let expected = expected.and_then(|rest| rest.get(..len));
        let expected = expected.ok_or(ErrorKind::InvalidData)?;
        let mut sent = vec![0; len];
        stream.read_exact(&mut sent)?;
        self.has_wrong_rows |= sent != expected;
        sums.missing_bytes = sums.missing_bytes.saturating_sub(len);
        Ok(())
    }

    /// Returns the number of sampled leaves before the leaf `first`, and the later ones that the engine does not know yet.
    ///
    /// Each stride of leaves has one sampled leaf, so an answer about a part of a stride would show that the rest is
    /// safe to forge. The leaf must therefore begin a coset, which consists of whole strides.
    fn reveal(&mut self, first: usize) -> Option<Vec<u8>> {
        let leaves = self.levels[0].len() / DIGEST_BYTES;
        let coset = leaves >> self.scheme.parameters.log_cosets();
        (first < self.revealed_from && first.is_multiple_of(coset)).then_some(())?;
        let position = |end| self.sample.partition_point(|&leaf| leaf < end);
        let leaves = &self.sample[position(first)..position(self.revealed_from)];
        let numbers = std::iter::once(position(first)).chain(leaves.iter().copied());
        let frame = Vec::from_iter(numbers.flat_map(|number| (number as u64).to_le_bytes()));
        self.revealed_from = first;
        Some(frame)
    }

    /// Returns the digests that the tree must have, unless the block has a wrong row.
    fn check_block(&self, (height, first): BlockId, block: Block<F>) -> Option<Vec<[W; DIGEST]>> {
        let (count, mut matrices) = (self.block_rows[&height], Vec::new());
        for (i, cells) in block.cells {
            let expected = &self.matrices[i];
            let cells = RowMajorMatrix::new(cells, expected.weights.len());
            fields::are_reduced(&cells.values).then_some(())?;
            (combine(&cells, &expected.weights) == expected.sums[first..][..count]).then_some(())?;
            matrices.push(self.scheme.salted(cells, expected.salts.as_deref(), first));
        }
        Some(self.scheme.hash_rows(&matrices, count, 0..count))
    }

    /// Returns the digests of the matrices of one height, unless one of their blocks is missing.
    fn digests_at(&self, height: usize) -> Option<Vec<[W; DIGEST]>> {
        let mut digests = Vec::new();
        if let Some(matrix) = self.matrices.iter().find(|matrix| matrix.height == height) {
            for first in (0..matrix.sums.len()).step_by(self.block_rows[&height]) {
                digests.extend_from_slice(self.digests.get(&(height, first))?);
            }
        }
        Some(digests)
    }
}

/// Copies some rows of a matrix with the given height.
fn select<T: Copy>(cells: &[T], height: usize, rows: &[usize]) -> Vec<T> {
    let width = cells.len() / height;
    let selected = rows.iter().flat_map(|row| &cells[row * width..][..width]);
    selected.copied().collect()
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
            if level == self.levels.len() {
                return self.receive_sums(stream, offset, len);
            }
            let open = self.levels.get_mut(level).map(|nodes| match level {
                0 => &mut nodes[..DIGEST_BYTES * self.revealed_from],
                _ => &mut nodes[..],
            });
            return stream.read_exact(place(open, offset, len)?);
        }
        let mut done = 0;
        while done < len {
            done += self.receive_rows(stream, part, offset + done, len - done)?;
        }
        Ok(())
    }

    fn answer(&mut self, question: Question) -> Option<Vec<u8>> {
        match question {
            Question::Weights => {
                Some(as_bytes(&fields::words(&self.engine_sums.weights).ok()?).to_vec())
            }
            Question::Sample { first } => self.reveal(first),
        }
    }

    fn finish(mut self: Box<Self>) -> Option<Vec<u8>> {
        let is_whole = self.arriving.is_empty() && self.engine_sums.missing_bytes == 0;
        (is_whole && !self.has_wrong_rows).then_some(())?;
        self.engine_sums.expected = Vec::new();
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
    use p3::field::PrimeCharacteristicRing;
    use p3::koala_bear::KoalaBear as F;

    use super::super::commitments::Commitments;
    use super::super::rebuilt::Rows;
    use super::*;
    use crate::base::limits::{Cancellation, Deadline, Limits};
    use crate::export::key::{KeySpec, Size};
    use crate::format::prime::Prime;
    use crate::format::scheme::{
        Challenger, Grinding, Hashing, Hiding, Kind, Parameters, Suite, Transcript,
    };

    const SALT: usize = 4;
    const LEAVES: usize = 128;
    /// There are three matrices, eight levels and the sums.
    const PARTS: usize = 12;

    /// Two matrices have 128 rows, and one matrix has 32 rows.
    fn key() -> KeySpec {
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
            lowers_cap: false,
            permutations: Vec::new(),
            weakness: None,
            start,
        };
        let sizes = [(5, 16), (19, 4), (3, 16)].map(|(width, rows)| Size { width, rows });
        KeySpec {
            parameters,
            hashing,
            sizes: sizes.into(),
            salts: None,
        }
    }

    /// The values and the salts of `key`.
    struct Words {
        values: Vec<Vec<u32>>,
        salts: Vec<Vec<u32>>,
    }

    impl Words {
        fn new(first_value: u32, first_salt: u32) -> Self {
            let words = |first: u32, per_row: fn(&Size) -> usize| {
                let table = |size: &Size| Vec::from_iter((first..).take(size.rows * per_row(size)));
                Vec::from_iter(key().sizes.iter().map(table))
            };
            Self {
                values: words(first_value, |size| size.width),
                salts: words(first_salt, |_| 8 * SALT),
            }
        }

        fn matrices(&self) -> Box<dyn std::any::Any> {
            let matrix = |(words, size): (&Vec<u32>, Size)| {
                RowMajorMatrix::<F>::new(fields::elements(words), size.width)
            };
            Box::new(Vec::from_iter(
                self.values.iter().zip(key().sizes).map(matrix),
            ))
        }

        fn columns<'a>(&'a self, key: &'a KeySpec) -> Columns<'a, 'a> {
            Columns {
                sizes: &key.sizes,
                values: &self.values,
                salts: &self.salts,
            }
        }
    }

    /// The steps at which an engine of the tests can be wrong.
    #[derive(Default)]
    struct Faults<'a> {
        /// Changes the extensions before they are summed and hashed. It also gets the engine's weights.
        cells: Option<&'a ChangeCells<'a>>,
        /// Changes one part before it is sent.
        part: Option<(usize, Damage)>,
        /// The engine asks for the sample before it sends the leaves.
        peeks: bool,
    }

    type ChangeCells<'a> = dyn Fn(&mut [Rows<F>], &[F]) + 'a;
    type Damage = fn(&mut Vec<u8>);

    fn bytes(cells: &[F]) -> Vec<u8> {
        as_bytes(&fields::words(cells).unwrap()).to_vec()
    }

    /// The pieces end inside cells, and come from the last piece to the first piece.
    fn send(
        audit: &mut dyn Audit,
        part: usize,
        mut bytes: Vec<u8>,
        faults: &Faults<'_>,
    ) -> Option<()> {
        const PIECE_BYTES: usize = 333;
        if let Some((_, damage)) = faults.part.filter(|&(damaged, _)| damaged == part) {
            damage(&mut bytes);
        }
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
        Some(())
    }

    /// Returns the result of checking `Words::new(0, 0)` with an engine that commits to the given words.
    fn check(committed: &Words, faults: &Faults<'_>) -> Option<Vec<u8>> {
        let (key, right) = (key(), Words::new(0, 0));
        let scheme = Rebuilt::<F, u8, 32>::new(&key).unwrap();
        let mut audit = scheme.audit(right.columns(&key));
        let weights = audit.answer(Question::Weights)?;
        let weights = weights
            .as_chunks()
            .0
            .iter()
            .map(|&word| u32::from_le_bytes(word));
        let weights: Vec<F> = fields::elements(&Vec::from_iter(weights));

        let mut matrices = scheme.extensions(committed.columns(&key));
        if let Some(change) = faults.cells {
            change(&mut matrices, &weights);
        }
        let ask = |audit: &mut dyn Audit| audit.answer(Question::Sample { first: 0 });
        let early = faults.peeks.then(|| ask(&mut *audit)).flatten();
        for (level, nodes) in scheme.levels(&matrices).into_iter().enumerate() {
            send(&mut *audit, 3 + level, nodes.into_flattened(), faults)?;
        }
        let (first, last) = (&matrices[0].cells, &matrices[2].cells);
        let sums = combine(first, &weights[..5])
            .into_iter()
            .zip(combine(last, &weights[5..]));
        let sums = Vec::from_iter(sums.map(|(a, b)| a + b));
        send(&mut *audit, PARTS - 1, bytes(&sums), faults)?;
        send(&mut *audit, 1, bytes(&matrices[1].cells.values), faults)?;

        let sample = early.or_else(|| ask(&mut *audit))?;
        let sample = sample.as_chunks().0[1..].iter();
        let sample = Vec::from_iter(sample.map(|&leaf| u64::from_le_bytes(leaf) as usize));
        for (part, matrix) in [(0, first), (2, last)] {
            let rows = select(&matrix.values, LEAVES, &sample);
            send(&mut *audit, part, bytes(&rows), faults)?;
        }
        audit.finish()
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn only_the_commitment_to_these_values_and_salts_passes() {
        let (key, right, faults) = (key(), Words::new(0, 0), &Faults::default());
        let scheme = Rebuilt::<F, u8, 32>::new(&key).unwrap();
        let cap = (scheme.cap(right.matrices(), &right.salts, &Deadline::unlimited())).unwrap();
        assert_eq!(check(&right, faults), Some(cap));
        assert_eq!(check(&Words::new(1, 0), faults), None);
        assert_eq!(check(&Words::new(0, 1), faults), None);
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn the_cap_by_cosets_is_a_level_of_the_whole_tree_unless_the_call_is_cancelled() {
        let (mut key, words) = (key(), Words::new(0, 0));
        let cancellation = Cancellation::new();
        cancellation.cancel();
        let cancelled = Limits {
            cancellation: Some(cancellation),
            ..Limits::default()
        };
        for cap_height in 0..9 {
            key.hashing.cap_heights[0] = cap_height;
            let scheme = Rebuilt::<F, u8, 32>::new(&key).unwrap();
            let mut levels = scheme.levels(&scheme.extensions(words.columns(&key)));
            let level = levels.remove(LEAVES.ilog2().saturating_sub(cap_height) as usize);
            let cap = |deadline| scheme.cap(words.matrices(), &words.salts, &deadline);
            let expected = Rebuilt::<F, u8, 32>::encode_cap(level);
            assert_eq!(cap(Deadline::unlimited()), expected, "{cap_height}");
            assert_eq!(cap(cancelled.begin()), None);
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn damage_to_any_part_is_noticed() {
        let damages: [Damage; 5] = [
            |bytes| bytes[0] ^= 1,
            |bytes| *bytes.last_mut().unwrap() ^= 0x80,
            |bytes| bytes.truncate(bytes.len() - 4),
            |bytes| bytes.push(0),
            Vec::clear,
        ];
        for part in 0..PARTS {
            for (kind, damage) in damages.into_iter().enumerate() {
                let faults = Faults {
                    part: Some((part, damage)),
                    ..Faults::default()
                };
                assert_eq!(
                    check(&Words::new(0, 0), &faults),
                    None,
                    "part {part}, damage {kind}"
                );
            }
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn a_miscalculated_cell_is_noticed_outside_the_sample() {
        for row in 0..LEAVES {
            let change = |matrices: &mut [Rows<F>], _: &[F]| {
                matrices[2].cells.row_mut(row)[row % 3] += F::ONE;
            };
            let faults = Faults {
                cells: Some(&change),
                ..Faults::default()
            };
            assert_eq!(check(&Words::new(0, 0), &faults), None, "row {row}");
        }
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn the_engine_gains_nothing_from_its_weights_or_from_an_early_sample() {
        let keep_the_sums = |matrices: &mut [Rows<F>], weights: &[F]| {
            for row in matrices[0].cells.rows_mut() {
                row[0] += weights[1];
                row[1] -= weights[0];
            }
        };
        let forging = Faults {
            cells: Some(&keep_the_sums),
            ..Faults::default()
        };
        assert_eq!(check(&Words::new(0, 0), &forging), None);
        let peeking = Faults {
            peeks: true,
            ..Faults::default()
        };
        assert_eq!(check(&Words::new(0, 0), &peeking), None);
    }

    #[test]
    #[cfg_attr(miri, ignore = "hashing is too slow")]
    fn the_sample_is_revealed_only_for_whole_cosets() {
        const COSET: usize = 16;
        let (key, right) = (key(), Words::new(0, 0));
        let scheme = Rebuilt::<F, u8, 32>::new(&key).unwrap();
        let mut audit = scheme.audit(right.columns(&key));
        for first in (0..=LEAVES).rev() {
            let answer = audit.answer(Question::Sample { first });
            let begins_coset = first < LEAVES && first % COSET == 0;
            assert_eq!(answer.is_some(), begins_coset, "leaf {first}");
        }
    }
}

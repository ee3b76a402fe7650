//! Derives the engine's masks from their specification, and orders them as Plonky3 0.8.0 draws them.
//!
//! This file shares no code with the engine or the crate.

use aes::Aes256;
use aes::cipher::{BlockCipherEncrypt, KeyInit};
use rpp_p3_conformance::case::Case;
use rpp_p3_conformance::replay::Draws;

use crate::coverage::log_extended_height;
use crate::layout::{self, Part};

const BLOCK_ELEMENTS: usize = 4096;

#[derive(Clone, Copy)]
enum Purpose {
    Rows = 0,
    Columns = 1,
    Salts = 2,
    QuotientMasks = 3,
    Polynomial = 4,
}

#[derive(Clone, Copy)]
enum Commitment {
    Main = 0,
    Quotient = 1,
    Permutation = 3,
    Random = 4,
    Folding = 5,
}

/// A committed matrix: its commitment and its position there, or its round of folding.
type Matrix = (Commitment, usize);

pub struct Masks<'a> {
    case: &'a Case,
    cipher: Aes256,
}

impl<'a> Masks<'a> {
    pub fn new(case: &'a Case, seed: &[u8; 32], body: &[u8], statement: &[u8]) -> Self {
        let field = case.types.field;
        let mut traces = Vec::new();
        for &cell in case.tables.iter().flat_map(|table| &table.trace) {
            if field.is_goldilocks() {
                traces.extend(cell.to_le_bytes());
            } else {
                traces.extend((((cell << 32) % field.modulus()) as u32).to_le_bytes());
            }
        }
        let mut key = blake3::Hasher::new_keyed(seed);
        key.update(b"rpp-node masks 1");
        for input in [body, statement, &traces] {
            key.update(blake3::hash(input).as_bytes());
        }
        let cipher = Aes256::new(key.finalize().as_bytes().into());
        Self { case, cipher }
    }

    /// Returns the first `count` elements of a stream, as Plonky3 stores them.
    fn stream(&self, purpose: Purpose, (commitment, index): Matrix, count: usize) -> Vec<u64> {
        let name = (purpose as u128) << 120 | (commitment as u128) << 112 | (index as u128) << 80;
        let bits = 8 * self.case.types.field.element_bytes();
        let block = |number: u128| {
            let key_stream = (name | number << 32..).flat_map(move |counter| {
                let mut bytes = counter.to_be_bytes().into();
                self.cipher.encrypt_block(&mut bytes);
                let words = u128::from_le_bytes(bytes.into());
                (0..128).step_by(bits).map(move |shift| match bits {
                    32 => u64::from((words >> shift) as u32 >> 1),
                    _ => (words >> shift) as u64,
                })
            });
            let modulus = self.case.types.field.modulus();
            key_stream
                .filter(move |&word| word < modulus)
                .take(BLOCK_ELEMENTS)
        };
        (0..).flat_map(block).take(count).collect()
    }

    /// Returns all draws of a proof. Any proof of the case shows the shapes of its matrices.
    pub fn draws(&self, parts: &[Part<'_>]) -> Draws {
        let (case, mut draws) = (self.case, Draws::default());
        let heights = || case.tables.iter().map(|table| 1 << table.log_height);
        let columns = case.types.field.degree() + case.scheme.random_codewords;

        for (index, (height, table)) in heights().zip(&case.tables).enumerate() {
            self.trace(&mut draws, (Commitment::Main, index), height, table.width);
        }
        let permutations = heights().zip(layout::lengths(parts, "permutation row"));
        for (index, (height, width)) in permutations.filter(|&(_, width)| width > 0).enumerate() {
            self.trace(&mut draws, (Commitment::Permutation, index), height, width);
        }
        let mut first = 0;
        for (height, count) in heights().zip(layout::lengths(parts, "quotient chunks")) {
            let chunks: Vec<_> = (first..first + count)
                .map(|i| (Commitment::Quotient, i))
                .collect();
            for &chunk in &chunks {
                let count = height * case.scheme.random_codewords;
                draws
                    .masks
                    .extend(self.stream(Purpose::Columns, chunk, count));
                self.salt(&mut draws, chunk, height);
            }
            for &chunk in &chunks[..count - 1] {
                draws
                    .masks
                    .extend(self.stream(Purpose::QuotientMasks, chunk, height * columns));
            }
            first += count;
        }
        for (index, height) in heights().enumerate() {
            let matrix = (Commitment::Random, index);
            draws
                .masks
                .extend(self.stream(Purpose::Polynomial, matrix, 2 * height * columns));
            self.salt(&mut draws, matrix, height);
        }
        self.salt_folds(&mut draws, parts);
        draws
    }

    /// Adds the draws for a trace: for each row its random columns, and then the row after it.
    fn trace(&self, draws: &mut Draws, matrix: Matrix, height: usize, width: usize) {
        let random = self.case.scheme.random_codewords;
        let columns = self.stream(Purpose::Columns, matrix, height * random);
        let rows = self.stream(Purpose::Rows, matrix, height * (width + random));
        for (columns, row) in columns.chunks(random).zip(rows.chunks(width + random)) {
            draws.masks.extend(columns.iter().chain(row));
        }
        self.salt(draws, matrix, height);
    }

    /// Adds the salts of a matrix that belongs to a table of this height.
    fn salt(&self, draws: &mut Draws, matrix: Matrix, height: usize) {
        let rows = (2 * height) << self.case.scheme.log_blowup;
        draws.salts.extend(self.salts(matrix, rows));
    }

    fn salt_folds(&self, draws: &mut Draws, parts: &[Part<'_>]) {
        let heights = (self.case.tables.iter()).map(|table| log_extended_height(self.case, table));
        let mut rows = 1 << heights.max().unwrap_or(0);
        // Each query of a round opens a whole row but for the one value that the verifier knows.
        let (siblings, mut query) = (layout::lengths(parts, "round values"), 0);
        for (round, queries) in layout::lengths(parts, "round queries")
            .into_iter()
            .enumerate()
        {
            rows /= siblings[query] + 1;
            query += queries;
            draws
                .fold_salts
                .extend(self.salts((Commitment::Folding, round), rows));
        }
    }

    fn salts(&self, matrix: Matrix, rows: usize) -> Vec<u64> {
        self.stream(
            Purpose::Salts,
            matrix,
            rows * self.case.types.salt.unwrap_or(0),
        )
    }
}

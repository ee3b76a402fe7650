//! Keeps the size of a table's quotient from the prover's side, so that the verifier need not find it again.

use crate::format::definition::{Outline, Table};

/// The size of the quotient that upstream's rule has given for one table at one height.
#[derive(Clone, Copy)]
pub(crate) struct Quotient {
    pub log_height: usize,
    /// The logarithm of the number of chunks, before hiding doubles them.
    pub log_chunks: usize,
    pub is_zk: usize,
}

impl Quotient {
    /// Returns the quotient of each exported table.
    pub(crate) fn of_tables(outline: &Outline<'_>, tables: &[Table]) -> Vec<Self> {
        let is_zk = outline.parameters.log_masking() as usize;
        let quotients = outline
            .shapes
            .iter()
            .zip(tables)
            .map(|(shape, table)| Self {
                log_height: shape.log_height as usize,
                log_chunks: table.log_chunks - is_zk,
                is_zk,
            });
        quotients.collect()
    }

    /// Returns the quotient in a proof that upstream's prover has just made. No other proof may state its own quotient.
    pub(crate) fn of_proof(degree_bits: usize, chunks: usize, is_zk: usize) -> Option<Self> {
        Some(Self {
            log_height: degree_bits.checked_sub(is_zk)?,
            log_chunks: (chunks.checked_ilog2()? as usize).checked_sub(is_zk)?,
            is_zk,
        })
    }

    /// Returns the least degree of a constraint that needs this quotient, if a proof has this height.
    ///
    /// The least degree exceeds no valid hint of the AIR. With periodic columns, upstream's rule depends on the
    /// height, and it rounds degrees down in tables of one or two rows.
    pub(crate) fn least_degree(self, degree_bits: usize) -> Option<u64> {
        let degree = match self.log_chunks {
            0 => 0,
            log_chunks => (1 << (log_chunks - 1)) + 2 - self.is_zk as u64,
        };
        (self.log_height > 1 && degree_bits == self.log_height + self.is_zk).then_some(degree)
    }
}

//! The periodic values that a caller gives to a key in place of those of its AIRs.

use std::sync::Arc;

use p3::field::Field;

use super::export::fields::words;
use super::p3;
use crate::Error;
use crate::format::definition::{PeriodicWords, Table};

/// The columns of each table, as upstream's verifier and as the engine read them.
#[derive(Clone)]
pub(super) struct GivenColumns<F> {
    pub values: Arc<[Vec<Vec<F>>]>,
    pub words: Arc<PeriodicWords>,
}

impl<F: Field> GivenColumns<F> {
    /// Refuses other periods than those of the tables, because the size of a quotient depends on them.
    pub(super) fn new(values: Vec<Vec<Vec<F>>>, tables: &[Table]) -> Result<Self, Error> {
        let mismatch = |reason| {
            Error::Invalid {
            reason,
            remedy:
                "Give each table as many periodic columns and values as its AIR has, or set up another key."
                    .into(),
        }
        };
        if values.len() != tables.len() {
            let (given, own) = (values.len(), tables.len());
            return Err(mismatch(format!(
                "the periodic columns are for {given} tables, but the key has {own}"
            )));
        }
        let mut all_words = Vec::new();
        for (position, (columns, table)) in values.iter().zip(tables).enumerate() {
            let encoded: Vec<_> = columns
                .iter()
                .map(|column| words(column))
                .collect::<Result<_, _>>()?;
            if !encoded
                .iter()
                .map(Vec::len)
                .eq(table.periodic.iter().map(Vec::len))
            {
                return Err(mismatch(format!(
                    "the periodic columns of table {position} differ from its AIR's in their number or their periods"
                )));
            }
            all_words.push(encoded);
        }
        Ok(Self {
            values: values.into(),
            words: all_words.into(),
        })
    }
}

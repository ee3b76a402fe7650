//! What a call tells about its tables for the warnings, even if the engine does not support its configuration.

use std::collections::BTreeSet;

/// What is known of a hiding call, even if the engine does not support its configuration.
#[derive(Hash)]
pub(crate) struct Masking {
    /// The name of the PCS's type.
    pub pcs: &'static str,
    pub field_bits: u32,
    pub degree: usize,
    /// Whether this release of Plonky3 checks the rules itself.
    pub enforced: bool,
    pub tables: Vec<MaskedTable>,
}

#[derive(Hash)]
pub(crate) struct MaskedTable {
    /// The name of the AIR's type.
    pub air: &'static str,
    pub rows: usize,
    pub width: usize,
    /// Whether the proof opens the table at a second point, for its next row or its lookups.
    pub opens_next: bool,
}

/// The widths of the messages in one column of lookups.
#[derive(Hash)]
pub(crate) struct LookupWidths<'a> {
    pub table: usize,
    /// The name of the AIR's type.
    pub air: &'static str,
    /// The name of the bus, unless the lookup is local.
    pub bus: Option<&'a str>,
    pub widths: BTreeSet<usize>,
}

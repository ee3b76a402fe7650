//! Encodes the body of a definition and the statement.

use super::graph::{Node, NodeId, Operation};
use super::prime::Prime;
use super::scheme::{Hashing, Parameters, Transcript, put_scheme};
use super::{Put, saturate};
use crate::Error;

/// The most nodes of a table, and the most bytes of a body, that the engine reads.
const MAX_NODES: usize = 1 << 22;
const MAX_BODY_BYTES: usize = 64 << 20;

/// The dimensions and the trace of a table, which are known without evaluating its AIR.
pub(crate) struct Shape<'a> {
    pub log_height: u32,
    pub width: usize,
    pub preprocessed_width: usize,
    /// The number of lookup messages in each row.
    pub messages: usize,
    /// Whether a proof opens the table at a second point, for its next row or its lookups.
    pub opens_next: bool,
    /// The words of the caller's own trace, whose cells may exceed the modulus.
    pub rows: &'a [u32],
    pub public_values: Vec<u32>,
}

/// What is known of a call without evaluating an AIR.
pub(crate) struct Outline<'a> {
    pub parameters: Parameters,
    pub shapes: Vec<Shape<'a>>,
}

impl<'a> Outline<'a> {
    /// Returns the positions and the shapes of the tables that have preprocessed columns.
    pub(crate) fn preprocessed_shapes(&self) -> impl Iterator<Item = (usize, &Shape<'a>)> {
        let shapes = self.shapes.iter().enumerate();
        shapes.filter(|(_, shape)| shape.preprocessed_width > 0)
    }

    /// Returns the positions of the tables whose extension has fewer rows than the Merkle cap has digests.
    pub(crate) fn tables_below_cap(&self, cap_height: u32) -> impl Iterator<Item = usize> {
        let log_cosets = self.parameters.log_cosets();
        let tallest = self.shapes.iter().map(|shape| shape.log_height).max();
        let least = cap_height
            .saturating_sub(log_cosets)
            .min(tallest.unwrap_or(0));
        (0..self.shapes.len()).filter(move |&table| self.shapes[table].log_height < least)
    }

    /// Says how to bring every table up to the Merkle cap.
    pub(crate) fn cap_remedy(&self, cap_height: u32) -> String {
        let heights = || self.shapes.iter().map(|shape| shape.log_height);
        let log_cosets = self.parameters.log_cosets();
        let lower = heights().min().unwrap_or(0) + log_cosets;
        let log_rows = cap_height
            .saturating_sub(log_cosets)
            .min(heights().max().unwrap_or(0));
        format!(
            "Lower cap_height to {lower}, or pad every table to at least {} rows.",
            1u64 << log_rows
        )
    }

    /// Refuses a circuit whose proof has another format in this revision of Plonky3 than in the engine.
    pub(crate) fn check_format(&self, hashing: &Hashing) -> Result<(), Error> {
        let cap_height = hashing.cap_heights[0];
        match self.tables_below_cap(cap_height).next() {
            Some(table) if hashing.lowers_cap => Err(Error::Unsupported {
                reason: format!(
                    "table {table} is shorter than the Merkle cap with cap_height {cap_height}, \
                     and this revision of Plonky3 then lowers the cap, which the engine does not"
                ),
                remedy: self.cap_remedy(cap_height),
            }),
            _ => Ok(()),
        }
    }
}

/// The words of each periodic column of each table.
pub(crate) type PeriodicWords = [Vec<Vec<u32>>];

/// The circuit of a table.
#[derive(Default, Hash)]
pub(crate) struct Table {
    pub name: String,
    pub opens_next_main: bool,
    pub opens_next_preprocessed: bool,
    /// The logarithm of the number of committed quotient chunks, which hiding doubles.
    pub log_chunks: usize,
    pub nodes: Vec<Node>,
    pub constraints: Vec<NodeId>,
    pub lookups: Vec<LookupColumn>,
    pub periodic: Vec<Vec<u32>>,
}

#[derive(Clone, Copy, Hash)]
pub(crate) enum LookupKind {
    Local = 0,
    Global = 1,
    Exclusive = 2,
}

/// One column of the permutation trace.
#[derive(Hash)]
pub(crate) struct LookupColumn {
    pub kind: LookupKind,
    pub bus: String,
    pub weight: u32,
    pub messages: Vec<Message>,
}

#[derive(Hash)]
pub(crate) struct Message {
    pub flag: NodeId,
    pub count: NodeId,
    pub fields: Vec<NodeId>,
}

/// What the export adds to an outline, besides the tables.
pub(crate) struct Circuit {
    pub hashing: Hashing,
    /// The encoded commitment to the preprocessed columns, or nothing.
    pub commitment: Vec<u8>,
}

/// The public inputs of the engine.
pub(crate) struct Encoded {
    pub body: Vec<u8>,
    pub statement: Vec<u8>,
    /// The statement without its public values.
    pub setting: Vec<u8>,
    /// The checksum of the preprocessed values, under which the engine remembers them.
    pub values_checksum: u64,
}

/// Encodes a definition that fixes its periodic columns, so that a statement cannot replace them.
///
/// Columns that exceed the limits of a definition stay out of it. `rpp-node` then proves the circuit, but does not verify it by default.
pub(crate) fn encode(
    outline: &Outline<'_>,
    circuit: &Circuit,
    tables: &[Table],
    values_checksum: u64,
) -> Encoded {
    let mut body = encode_body(outline, circuit, tables, Periodic::Fixed);
    if body.len() > MAX_BODY_BYTES {
        body = encode_body(outline, circuit, tables, Periodic::Unfixed);
    }
    let periodic = Vec::from_iter(tables.iter().map(|table| &table.periodic[..]));
    with_statement(body, outline, circuit, &periodic, values_checksum)
}

/// Encodes a definition that serves any periodic values, and a statement with the given ones.
pub(crate) fn encode_unfixed(
    outline: &Outline<'_>,
    circuit: &Circuit,
    tables: &[Table],
    periodic: &PeriodicWords,
    values_checksum: u64,
) -> Encoded {
    let body = encode_body(outline, circuit, tables, Periodic::Unfixed);
    let periodic = Vec::from_iter(periodic.iter().map(Vec::as_slice));
    with_statement(body, outline, circuit, &periodic, values_checksum)
}

fn with_statement(
    body: Vec<u8>,
    outline: &Outline<'_>,
    circuit: &Circuit,
    periodic: &[&[Vec<u32>]],
    values_checksum: u64,
) -> Encoded {
    let start = &circuit.hashing.start;
    Encoded {
        body,
        statement: encode_statement(outline, start, periodic, |shape| &shape.public_values),
        setting: encode_statement(outline, start, periodic, |_| &[]),
        values_checksum,
    }
}

fn encode_statement(
    outline: &Outline<'_>,
    start: &Transcript,
    periodic: &[&[Vec<u32>]],
    public_values: for<'a> fn(&'a Shape<'_>) -> &'a [u32],
) -> Vec<u8> {
    let prime = outline.parameters.prime;
    let tables: Vec<_> = outline.shapes.iter().zip(periodic).collect();
    let mut statement = b"RPPSTMT".to_vec();
    statement.push(if prime == Prime::Goldilocks { 2 } else { 1 });
    statement.list(&tables, |out, (shape, columns)| {
        out.word(shape.log_height);
        out.elements(prime, public_values(shape));
        out.list(columns, |out, column| out.elements(prime, column));
    });
    statement.elements(prime, &start.state);
    statement.bytes(&start.input);
    statement.bytes(&start.output);
    statement
}

/// Whether a definition has the values of the periodic columns.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Periodic {
    Fixed,
    Unfixed,
}

/// Encodes the body of a definition.
pub(crate) fn encode_body(
    outline: &Outline<'_>,
    circuit: &Circuit,
    tables: &[Table],
    periodic: Periodic,
) -> Vec<u8> {
    let prime = outline.parameters.prime;
    let mut body = b"RPPCIRC".to_vec();
    body.push(match (prime, outline.parameters.hiding) {
        (Prime::Goldilocks, _) => 3,
        (_, Some(_)) => 2,
        (_, None) => 1,
    });
    put_scheme(&mut body, &outline.parameters, &circuit.hashing);
    let tables: Vec<_> = outline.shapes.iter().zip(tables).collect();
    body.list(&tables, |out, (shape, table)| {
        let groups = match periodic {
            Periodic::Fixed => periodic_groups(prime, table),
            Periodic::Unfixed => Vec::new(),
        };
        put_table(out, prime, shape, table, &groups)
    });
    body.bytes(&circuit.commitment);
    body
}

/// Returns the nodes that fix the periodic columns of a table: each column's node twice, and then its values.
fn periodic_groups(prime: Prime, table: &Table) -> Vec<Node> {
    let mut groups = Vec::new();
    for (index, column) in table.periodic.iter().enumerate() {
        let values = column.chunks(prime.words());
        if table.nodes.len() + groups.len() + 2 + values.len() > MAX_NODES {
            continue;
        }
        groups.extend([(Operation::Periodic, saturate(index), 0); 2]);
        groups.extend(values.map(|words| {
            let high = words.get(1).copied().unwrap_or(0);
            (Operation::Constant, words[0], high)
        }));
    }
    groups
}

/// Encodes the outline of a circuit, whose tables have their widths, but no constraints or preprocessed columns.
pub(crate) fn encode_outline(outline: &Outline<'_>, hashing: Hashing) -> Encoded {
    let bare_shape = |shape: &Shape<'_>| Shape {
        log_height: shape.log_height,
        width: shape.width,
        preprocessed_width: 0,
        messages: 0,
        opens_next: false,
        rows: &[],
        public_values: Vec::new(),
    };
    let bare = Outline {
        parameters: outline.parameters.clone(),
        shapes: outline.shapes.iter().map(bare_shape).collect(),
    };
    let circuit = Circuit {
        hashing,
        commitment: Vec::new(),
    };
    let tables = Vec::from_iter(bare.shapes.iter().map(|_| Table::default()));
    encode(&bare, &circuit, &tables, 0)
}

fn put_table(out: &mut Vec<u8>, prime: Prime, shape: &Shape<'_>, table: &Table, groups: &[Node]) {
    out.bytes(table.name.as_bytes());
    out.size(shape.width);
    out.size(shape.public_values.len() / prime.words());
    out.size(table.periodic.len());
    out.size(shape.preprocessed_width);
    out.word(if shape.preprocessed_width > 0 {
        shape.log_height
    } else {
        0
    });
    out.word(u32::from(table.opens_next_main) | u32::from(table.opens_next_preprocessed) << 1);
    out.size(table.log_chunks);
    out.size(table.nodes.len() + groups.len());
    for &(operation, a, b) in table.nodes.iter().chain(groups) {
        let words = [operation as u32, a, b].map(u32::to_le_bytes);
        out.extend_from_slice(words.as_flattened());
    }
    out.words(&table.constraints);
    out.list(&table.lookups, |out, column| {
        out.word(column.kind as u32);
        out.bytes(column.bus.as_bytes());
        out.word(column.weight);
        out.list(&column.messages, |out, message| {
            out.word(message.flag);
            out.word(message.count);
            out.words(&message.fields);
        });
    });
}

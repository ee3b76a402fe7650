//! Finds the parts of an encoded proof, so that they can be changed one at a time.

use std::ops::Range;

use rpp_p3_conformance::case::{Case, Kind, Release, Suite};

/// The encoding of a value. The names tell the parts of a proof apart in reports.
#[derive(Clone)]
pub enum Shape {
    /// A field element of so many bytes.
    Element(&'static str, usize),
    Number(&'static str),
    Bytes(&'static str, usize),
    List(&'static str, Box<Shape>),
    Optional(&'static str, Box<Shape>),
    Tuple(Vec<Shape>),
}

use Shape::{Bytes, Element, List, Number, Optional, Tuple};

impl Shape {
    /// Encodes zeros, with `length` items in every list.
    pub fn zeros(&self, length: u8) -> Vec<u8> {
        match self {
            Number(_) | Optional(..) => vec![0],
            Element(_, count) | Bytes(_, count) => vec![0; *count],
            List(_, item) => [vec![length], item.zeros(length).repeat(length.into())].concat(),
            Tuple(parts) => parts.iter().flat_map(|part| part.zeros(length)).collect(),
        }
    }
}

fn list(name: &'static str, item: Shape) -> Shape {
    List(name, Box::new(item))
}

fn optional(name: &'static str, value: Shape) -> Shape {
    Optional(name, Box::new(value))
}

/// Returns the shape of the proofs of a case. For release 0.6, it is the shape before the conversion.
pub fn proof_shape(case: &Case) -> Shape {
    let new = case.types.release >= Release::V08;
    let only = |present: bool, shape| if present { shape } else { Tuple(Vec::new()) };
    let element = |name| Element(name, case.types.field.element_bytes());
    let extension = |name| Tuple(vec![element(name); case.types.field.degree()]);
    let row = |name| list(name, extension(name));
    let digests = |name| {
        let digest = match case.types.suite {
            Suite::Poseidon2 | Suite::Poseidon2W16 => Tuple(vec![element(name); 8]),
            Suite::Poseidon2W8 | Suite::Poseidon2W12 | Suite::Poseidon2W12W8 => {
                Tuple(vec![element(name); 4])
            }
            Suite::Keccak => Tuple(vec![Number(name); 4]),
            Suite::KeccakBytes | Suite::Sha256 | Suite::Blake3 => Bytes(name, 32),
        };
        list(name, digest)
    };
    let salts = |name| {
        let salts = list(name, list(name, list(name, element(name))));
        only(case.types.salt.is_some_and(|salt| salt > 0), salts)
    };
    let optional_row = |name| optional(name, row(name));
    let optional_cap = |name| optional(name, digests(name));

    let opened = Tuple(vec![
        row("main row"),
        optional_row("next main row"),
        optional_row("preprocessed row"),
        optional_row("next preprocessed row"),
        list("quotient chunks", row("quotient chunk")),
        optional_row("random row"),
    ]);
    let queried_row = list("queried row", element("queried row"));
    let input = Tuple(vec![
        list("input queries", list("queried matrices", queried_row)),
        salts("input salts"),
        digests("input siblings"),
    ]);
    let round = Tuple(vec![
        only(!new, Number("log arity")),
        list("round queries", row("round values")),
        salts("round salts"),
        digests("round siblings"),
    ]);
    let codewords = list(
        "codeword matrices",
        list("codeword points", row("codeword values")),
    );
    let fri = Tuple(vec![
        only(case.types.hides(), list("codeword commitments", codewords)),
        only(new, element("batch witness")),
        list("fold caps", digests("fold cap")),
        list("fold witnesses", element("fold witness")),
        list("inputs", input),
        list("rounds", round),
        row("final polynomial"),
        element("query witness"),
    ]);
    let last_witness = only(new, element("out-of-domain witness"));
    Tuple(match case.kind {
        Kind::Uni => vec![
            digests("main cap"),
            digests("quotient cap"),
            optional_cap("random cap"),
            opened,
            fri,
            Number("degree bits"),
            last_witness,
        ],
        Kind::Batch => vec![
            digests("main cap"),
            optional_cap("permutation cap"),
            digests("quotient cap"),
            optional_cap("random cap"),
            list(
                "tables",
                Tuple(vec![
                    opened,
                    row("permutation row"),
                    row("next permutation row"),
                ]),
            ),
            fri,
            list("terminals", optional("terminal", extension("terminal"))),
            list("degree bits", Number("degree bits")),
            only(new, optional("lookup witness", element("lookup witness"))),
            last_witness,
        ],
    })
}

/// One value in an encoded proof. It is never a tuple.
pub struct Part<'a> {
    pub name: &'static str,
    pub shape: &'a Shape,
    pub bytes: Range<usize>,
    /// The items of a list, or the value of an option.
    pub items: Vec<Range<usize>>,
}

/// Returns all parts of a proof, or `None` if the proof does not have this shape.
pub fn parts<'a>(shape: &'a Shape, proof: &[u8]) -> Option<Vec<Part<'a>>> {
    let mut parts = Vec::new();
    (walk(shape, proof, 0, &mut parts)? == proof.len()).then_some(parts)
}

/// Returns the length of each list that has this name, in the order of the proof.
pub fn lengths(parts: &[Part<'_>], name: &str) -> Vec<usize> {
    let lists = (parts.iter()).filter(|part| part.name == name && matches!(part.shape, List(..)));
    lists.map(|part| part.items.len()).collect()
}

/// Records the value that begins at `start` and returns its end.
fn walk<'a>(
    shape: &'a Shape,
    proof: &[u8],
    start: usize,
    parts: &mut Vec<Part<'a>>,
) -> Option<usize> {
    let mut items = Vec::new();
    let (name, end) = match shape {
        Tuple(shapes) => {
            return shapes
                .iter()
                .try_fold(start, |at, s| walk(s, proof, at, parts));
        }
        Element(name, count) | Bytes(name, count) => (name, start + count),
        Number(name) => (name, read_number(proof, start)?.1),
        List(name, item) | Optional(name, item) => {
            let (count, mut at) = read_number(proof, start)?;
            for _ in 0..count {
                let end = walk(item, proof, at, parts)?;
                items.push(at..end);
                at = end;
            }
            (name, at)
        }
    };
    parts.push(Part {
        name,
        shape,
        bytes: start..end,
        items,
    });
    (end <= proof.len()).then_some(end)
}

/// Returns the variable-length integer that begins at `start`, and its end.
pub fn read_number(proof: &[u8], start: usize) -> Option<(u64, usize)> {
    let (value, rest) = postcard::take_from_bytes(proof.get(start..)?).ok()?;
    Some((value, proof.len() - rest.len()))
}

pub fn number(value: u64) -> Vec<u8> {
    postcard::to_vec(&value).expect("every integer has an encoding")
}

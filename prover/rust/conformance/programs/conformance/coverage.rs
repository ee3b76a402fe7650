//! Counts what the cases exercised.

use std::collections::{BTreeMap, BTreeSet};

use rpp_p3_conformance::case::{Case, Constants, Lookup, Node, Step, Table};

use crate::layout::{self, Part};

/// Counts by section and label.
#[derive(Default)]
pub struct Counts(BTreeMap<&'static str, BTreeMap<String, usize>>);

const FEATURES: &str = "Cases by feature";
const TYPES: &str = "Cases by types";

/// The releases, kinds, fields and hash suites of which every pair must occur in a plain case.
const PAIRED: [&[&str]; 4] = [
    &["V07", "V08"],
    &["Uni", "Batch"],
    &["KoalaBear4", "KoalaBear5", "BabyBear4"],
    &["Poseidon2", "Poseidon2W16", "Keccak", "KeccakBytes"],
];
/// The other fields, each of which must occur in a plain case.
const UNPAIRED: [&str; 3] = ["KoalaBear8", "BabyBear5", "BabyBear8"];

impl Counts {
    pub fn add(&mut self, section: &'static str, label: impl Into<String>, count: usize) {
        *self
            .0
            .entry(section)
            .or_default()
            .entry(label.into())
            .or_default() += count;
    }

    /// Counts the types and features of a case whose proof has the given parts.
    pub fn add_case(&mut self, case: &Case, parts: &[Part<'_>]) {
        let types = case.types;
        let salt = types
            .salt
            .map(|salt| format!(", salt {salt}"))
            .unwrap_or_default();
        let label = format!(
            "{:?} {:?} {:?} {:?}{salt}",
            types.release, case.kind, types.field, types.suite
        );
        self.add(TYPES, label, 1);
        for (label, present) in features(case, parts) {
            self.add(FEATURES, label, present.into());
        }
    }

    /// Returns the features that no case had.
    pub fn missing_features(&self) -> Vec<String> {
        let features = self.0.get(FEATURES).into_iter().flatten();
        features
            .filter(|(_, count)| **count == 0)
            .map(|(label, _)| label.clone())
            .collect()
    }

    /// Returns the pairs of `PAIRED` and the fields of `UNPAIRED` that no case had.
    pub fn missing_types(&self) -> Vec<String> {
        let mut missing = Vec::from(UNPAIRED.map(|field| vec![field]));
        for (index, names) in PAIRED.iter().enumerate() {
            for other in PAIRED[index + 1..].concat() {
                missing.extend(names.iter().map(|&name| vec![name, other]));
            }
        }
        for label in self.0.get(TYPES).into_iter().flat_map(BTreeMap::keys) {
            let present: Vec<_> = label.split(' ').collect();
            missing.retain(|names| !names.iter().all(|name| present.contains(name)));
        }
        missing.iter().map(|names| names.join(" with ")).collect()
    }

    pub fn print(&self) {
        for (section, counts) in &self.0 {
            println!("{section}:");
            for (label, count) in counts {
                println!("{count:8}  {label}");
            }
        }
    }
}

/// Returns every feature that a case of its type can have, and whether this one has it.
pub fn features(case: &Case, parts: &[Part<'_>]) -> Vec<(&'static str, bool)> {
    let (scheme, degree) = (&case.scheme, case.types.field.degree());
    let particular = if case.types.hides() {
        vec![
            (
                "hiding: as many queries as the budget allows",
                scheme.num_queries == case.query_budget(),
            ),
            (
                "hiding: fewest random codewords",
                scheme.random_codewords == degree,
            ),
            (
                "hiding: more random codewords",
                scheme.random_codewords > degree,
            ),
        ]
    } else {
        // Hiding tables are too tall to have these features often, or at all.
        vec![
            (
                "caps: table shorter than the cap",
                has_table_below_cap(case),
            ),
            ("FRI: no fold", layout::lengths(parts, "rounds") == [0]),
            (
                "heights: one row",
                case.tables.iter().any(|t| t.log_height == 0),
            ),
        ]
    };
    [
        scheme_features(case, parts),
        table_features(case),
        particular,
    ]
    .concat()
}

/// Returns the logarithm of the rows of a table's low-degree extension.
pub fn log_extended_height(case: &Case, table: &Table) -> usize {
    table.log_height + case.types.log_masking() + case.scheme.log_blowup
}

/// Reports whether a table's extension has fewer rows than the cap of its tree has digests.
///
/// The commitment does not bind such a table, so rpp-node's verifier refuses the proof.
pub fn has_table_below_cap(case: &Case) -> bool {
    tables_below_cap(case).next().is_some()
}

pub fn tables_below_cap(case: &Case) -> impl Iterator<Item = &Table> {
    let heights = case.tables.iter().map(|t| log_extended_height(case, t));
    let cap_height = case.scheme.cap_height.min(heights.max().unwrap_or(0));
    (case.tables.iter()).filter(move |t| log_extended_height(case, t) < cap_height)
}

fn scheme_features(case: &Case, parts: &[Part<'_>]) -> Vec<(&'static str, bool)> {
    let (scheme, grinding) = (&case.scheme, case.scheme.grinding);
    let longest = |name| layout::lengths(parts, name).into_iter().max().unwrap_or(0);
    let widths = case.types.suite.permutation_widths();
    let seeded = scheme.permutations.iter().flatten().count();
    let unusual = |(constants, &width): (&Option<Constants>, &usize)| {
        let partial = case.types.field.partial_rounds(width);
        constants
            .as_ref()
            .is_some_and(|c| c.initial.len() != 4 * width || c.internal.len() != partial)
    };
    let (steps, bytes) = (&scheme.start_steps, &scheme.start_bytes);
    let lookups = case.tables.iter().any(|t| !t.lookups.is_empty());
    let heights = case.tables.iter().map(|t| log_extended_height(case, t));
    vec![
        ("FRI: blow-up of 8 or more", scheme.log_blowup >= 3),
        (
            "FRI: more quotient chunks than the blow-up",
            longest("quotient chunks") > 1 << scheme.log_blowup,
        ),
        (
            "FRI: final polynomial that is not constant",
            scheme.log_final_poly_len > 0,
        ),
        (
            "FRI: fold of arity 32 or more",
            longest("round values") >= 31,
        ),
        (
            "caps: different heights",
            scheme.cap_height != scheme.fri_cap_height,
        ),
        (
            "caps: cap height above the tree",
            scheme.cap_height > heights.max().unwrap_or(0),
        ),
        (
            "grinding: lookup challenges",
            grinding.lookup > 0 && lookups,
        ),
        ("grinding: out-of-domain point", grinding.out_of_domain > 0),
        ("grinding: batching challenge", grinding.batch > 0),
        (
            "grinding: folds",
            grinding.fold > 0 && longest("rounds") > 0,
        ),
        ("grinding: queries", grinding.query > 0),
        ("constants: default", !widths.is_empty() && seeded == 0),
        ("constants: default and seeded", (1..5).contains(&seeded)),
        ("constants: five seeded permutations", seeded == 5),
        (
            "constants: other round counts",
            scheme.permutations.iter().zip(widths).any(unusual),
        ),
        ("start: nothing", steps.is_empty() && bytes.is_empty()),
        ("start: bytes", !bytes.is_empty()),
        (
            "start: ends with an observation",
            matches!(steps.last(), Some(Step::Observe(_))),
        ),
        (
            "start: ends with a sample",
            steps.last() == Some(&Step::Sample),
        ),
    ]
}

fn table_features(case: &Case) -> Vec<(&'static str, bool)> {
    let table = |test: &dyn Fn(&Table) -> bool| case.tables.iter().any(test);
    let node = |test: fn(&Node) -> bool| table(&|t| t.nodes.iter().any(test));
    let lookup = |test: fn(&Lookup) -> bool| table(&|t| t.lookups.iter().any(test));
    let period = |test: fn(usize, usize) -> bool| {
        table(&|t| t.periodic.iter().any(|c| test(c.len(), 1 << t.log_height)))
    };
    let buses: BTreeSet<_> = (case.tables.iter().flat_map(|t| &t.lookups))
        .filter_map(|lookup| match lookup {
            Lookup::Local(_) => None,
            Lookup::Global(bus, _) | Lookup::Exclusive(bus, _) => Some(bus),
        })
        .collect();
    vec![
        (
            "heights: mixed",
            table(&|t| t.log_height != case.tables[0].log_height),
        ),
        (
            "heights: extension above 2^13 rows",
            table(&|t| log_extended_height(case, t) > 13),
        ),
        (
            "main: next row read",
            node(|n| matches!(n, Node::Main { next: true, .. })),
        ),
        ("main: next row not opened", table(&|t| !t.main_next)),
        ("main: more than 64 columns", table(&|t| t.width > 64)),
        (
            "preprocessed: next row read",
            node(|n| matches!(n, Node::Preprocessed { next: true, .. })),
        ),
        (
            "preprocessed: next row not opened",
            table(&|t| t.preprocessed_width > 0 && !t.preprocessed_next),
        ),
        (
            "constraints: public values",
            node(|n| matches!(n, Node::Public(_))),
        ),
        ("constraints: first row", node(|n| matches!(n, Node::First))),
        ("constraints: last row", node(|n| matches!(n, Node::Last))),
        (
            "constraints: transitions",
            node(|n| matches!(n, Node::Transition)),
        ),
        ("constraints: none", table(&|t| t.constraints.is_empty())),
        (
            "constraints: degree hint",
            table(&|t| t.degree_hint.is_some()),
        ),
        (
            "periodic: column read",
            node(|n| matches!(n, Node::Periodic(_))),
        ),
        ("periodic: period of 1", period(|period, _| period == 1)),
        (
            "periodic: period between 1 and the height",
            period(|p, height| 1 < p && p < height),
        ),
        (
            "periodic: period of the height",
            period(|p, height| 1 < p && p == height),
        ),
        ("lookups: local", lookup(|l| matches!(l, Lookup::Local(_)))),
        (
            "lookups: global",
            lookup(|l| matches!(l, Lookup::Global(..))),
        ),
        (
            "lookups: exclusive",
            lookup(|l| matches!(l, Lookup::Exclusive(..))),
        ),
        ("lookups: selector as a count", table(&counts_by_selector)),
        ("lookups: several buses", buses.len() > 1),
        ("lookups: budget", table(&|t| t.lookup_budget > 0)),
    ]
}

fn counts_by_selector(table: &Table) -> bool {
    let selector = |node| {
        matches!(
            table.nodes[node],
            Node::First | Node::Last | Node::Transition
        )
    };
    table.lookups.iter().any(|lookup| match lookup {
        Lookup::Local(messages) => messages.iter().any(|message| selector(message.count)),
        Lookup::Global(..) | Lookup::Exclusive(..) => false,
    })
}

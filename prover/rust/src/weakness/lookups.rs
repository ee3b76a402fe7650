//! Finds the buses on which a message needs no counterpart.

use std::collections::BTreeMap;

use super::flaw::Flaw;
use crate::Weakness;
use crate::format::definition::{LookupColumn, LookupKind, Outline, Table};
use crate::format::graph::{Node, NodeId, Operation, QuickMap};
use crate::format::prime::Prime;

/// What is known about a node without a trace.
#[derive(Clone, Copy, Default)]
struct Static {
    /// The canonical value, if the node is constant.
    value: Option<u128>,
    /// Whether the node depends on the selector of the last row or of transitions. The verifier does not
    /// normalise selectors, so where these two are not zero, they are arbitrary field elements.
    unscaled: bool,
}

type Statics = QuickMap<NodeId, Static>;

/// Returns the nodes on which the counts and the flags of a table depend, in ascending order.
fn counted_nodes(table: &Table) -> impl Iterator<Item = NodeId> {
    let mut is_used = vec![false; table.nodes.len()];
    for column in &table.lookups {
        for message in &column.messages {
            is_used[message.count as usize] = true;
            is_used[message.flag as usize] |= matches!(column.kind, LookupKind::Exclusive);
        }
    }
    for (id, &(operation, a, b)) in table.nodes.iter().enumerate().rev() {
        match operation {
            _ if !is_used[id] => {}
            Operation::Sum | Operation::Difference | Operation::Product => {
                (is_used[a as usize], is_used[b as usize]) = (true, true);
            }
            Operation::Negation => is_used[a as usize] = true,
            _ => {}
        }
    }
    (0..)
        .zip(is_used)
        .filter_map(|(id, is_used)| is_used.then_some(id))
}

fn static_values(prime: Prime, table: &Table) -> Statics {
    let modulus = u128::from(prime as u64);
    let mut values = Statics::default();
    for id in counted_nodes(table) {
        let (operation, a, b) = table.nodes[id as usize];
        let combine = |apply: &dyn Fn(u128, u128) -> u128| {
            let (a, b) = (values[&a], values[&b]);
            Static {
                value: a.value.zip(b.value).map(|(a, b)| apply(a, b) % modulus),
                unscaled: a.unscaled || b.unscaled,
            }
        };
        let value = match operation {
            Operation::Constant => Static {
                value: Some(prime.decode(a, b).into()),
                unscaled: false,
            },
            Operation::LastRow | Operation::Transition => Static {
                value: None,
                unscaled: true,
            },
            Operation::Sum => combine(&|a, b| a + b),
            Operation::Difference => combine(&|a, b| a + modulus - b),
            Operation::Product => combine(&|a, b| a * b),
            Operation::Negation => Static {
                value: values[&a].value.map(|a| (modulus - a) % modulus),
                ..values[&a]
            },
            _ => Static::default(),
        };
        values.insert(id, value);
    }
    values
}

/// The messages of one named bus or of one local lookup.
#[derive(Default)]
struct Traffic {
    is_local: bool,
    /// The least and the greatest number of fields in a message.
    widths: Option<(usize, usize)>,
    /// A bound on the positive counts of all rows, as far as they are declared or constant.
    sent: u128,
    /// The magnitude of the negative constant counts of all rows.
    received: u128,
    has_weight: bool,
    has_unscaled_count: bool,
    variable_counts: usize,
    /// The variable counts of the form `-x`, which is how a table provides its entries.
    negated_counts: usize,
}

impl Traffic {
    fn add(
        &mut self,
        modulus: u128,
        column: &LookupColumn,
        nodes: &[Node],
        values: &Statics,
        log_height: u32,
    ) {
        let is_exclusive = matches!(column.kind, LookupKind::Exclusive);
        self.is_local = matches!(column.kind, LookupKind::Local);

        // These are the counts of one row. At most one branch of an exclusive lookup is active in it.
        let (mut sent, mut received) = (0, 0);
        for message in &column.messages {
            let width = message.fields.len();
            let (least, most) = self.widths.unwrap_or((width, width));
            self.widths = Some((least.min(width), most.max(width)));

            let count = values[&message.count];
            self.has_unscaled_count |=
                count.unscaled || (is_exclusive && values[&message.flag].unscaled);
            let Some(value) = count.value else {
                self.variable_counts += 1;
                self.negated_counts +=
                    usize::from(nodes[message.count as usize].0 == Operation::Negation);
                continue;
            };
            let (side, magnitude) = match value > modulus / 2 {
                true => (&mut received, modulus - value),
                false => (&mut sent, value),
            };
            *side = match is_exclusive {
                true => magnitude.max(*side),
                false => magnitude + *side,
            };
        }

        let mut weight = u128::from(column.weight);
        if column.weight == u32::MAX && !is_exclusive {
            // Plonky3 0.6 clamps the sum of the weights.
            weight *= column.messages.len() as u128;
        }
        self.has_weight |= weight > 0;
        let over_rows = |count: u128| count.saturating_mul(1 << log_height);
        self.sent = self.sent.saturating_add(over_rows(sent.max(weight)));
        self.received = self.received.saturating_add(over_rows(received));
    }

    /// Reports whether every query has a bound on its count.
    fn is_bounded(&self) -> bool {
        let has_one_provider = self.variable_counts == 1 && self.sent > 0 && self.received == 0;
        let only_provides = !self.is_local && self.negated_counts == self.variable_counts;
        self.has_weight || self.variable_counts == 0 || has_one_provider || only_provides
    }

    /// Returns the problem and its remedy.
    fn flaw(&self, modulus: u128) -> Option<(&'static str, &'static str)> {
        if self.widths.is_some_and(|(least, most)| least != most) {
            Some((
                "has messages of different widths, and a short message can cancel a longer one",
                "Pad all its messages to the same width.",
            ))
        } else if self.has_unscaled_count {
            Some((
                "has a count that depends on a row selector, which the verifier does not scale to 1",
                "Use a boolean column.",
            ))
        } else if !self.is_bounded() {
            Some((
                "has the weight 0, so nothing keeps its counts from adding up to the modulus",
                "Declare a bound for each query with Count::bounded.",
            ))
        } else if self.sent.max(self.received) >= modulus {
            Some((
                "has counts that can add up to the modulus",
                "Use smaller counts or shorter tables.",
            ))
        } else {
            None
        }
    }
}

/// Returns one flaw for each unsound bus or local lookup. A declared weight is trusted unless the circuit contradicts it.
pub(super) fn flaws(outline: &Outline<'_>, tables: &[Table]) -> Vec<Flaw> {
    let prime = outline.parameters.prime;
    let modulus = u128::from(prime as u64);
    let mut buses = BTreeMap::<String, Traffic>::new();
    for (position, (table, shape)) in tables.iter().zip(&outline.shapes).enumerate() {
        if table.lookups.is_empty() {
            continue;
        }
        let values = static_values(prime, table);
        for (index, column) in table.lookups.iter().enumerate() {
            let subject = match column.kind {
                LookupKind::Local => format!("lookup {index} of table {position}"),
                _ => format!("the bus {:?}", column.bus),
            };
            let traffic = buses.entry(subject).or_default();
            traffic.add(modulus, column, &table.nodes, &values, shape.log_height);
        }
    }
    let describe = |(subject, traffic): (String, Traffic)| {
        let (problem, remedy) = traffic.flaw(modulus)?;
        Some(Flaw {
            weakness: Weakness::UnsoundLookup,
            problem: format!("{subject} {problem}"),
            remedy: remedy.into(),
            obstacle: None,
        })
    };
    buses.into_iter().filter_map(describe).collect()
}

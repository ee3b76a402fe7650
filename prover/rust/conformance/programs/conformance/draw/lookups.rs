//! Adds balanced lookups: one table provides a tuple in each row, and queries ask for its rows.

use rpp_p3_conformance::case::{Lookup, Message, Node, Table};

use super::draft::Draft;
use crate::random::Random;

pub fn add(random: &mut Random, drafts: &mut [Draft], log_blowup: usize) {
    for bus in 0..random.pick(&[0, 1, 1, 2, 2, 3]) {
        // The names sort against their order of appearance.
        add_bus(random, drafts, &format!("bus {}", 9 - bus));
    }
    for draft in drafts {
        for _ in 0..random.sometimes(35, 1..=2) {
            add_local(random, draft);
        }
        if random.percent(8) {
            add_selected(random, draft);
        }
        if !draft.table.lookups.is_empty() {
            draft.table.lookup_budget = random.sometimes(40, 2..=(1 << log_blowup.min(3)) + 1);
        }
    }
}

/// Negates every second field of the messages on named buses, which keeps the buses balanced.
///
/// Adjacent plain columns could form a blinding message. The engine would renew it, and Plonky3
/// would not, so their proofs with the same masks would differ.
pub fn avoid_blinding(table: &mut Table) {
    for lookup in &mut table.lookups {
        let messages = match lookup {
            Lookup::Local(_) => Vec::new(),
            Lookup::Global(_, message) => vec![message],
            Lookup::Exclusive(_, branches) => branches.iter_mut().map(|b| &mut b.1).collect(),
        };
        for message in messages {
            for field in message.fields.iter_mut().skip(1).step_by(2) {
                table.nodes.push(Node::Neg(*field));
                *field = table.nodes.len() - 1;
            }
        }
    }
}

fn add_local(random: &mut Random, draft: &mut Draft) {
    let mut supply = Supply::new(random, draft);
    let mut messages: Vec<_> = (0..random.within(1..=3))
        .map(|_| supply.query(random, draft, None))
        .collect();
    messages.insert(random.within(0..=messages.len()), supply.provide(draft));
    draft.table.lookups.push(Lookup::Local(messages));
}

/// Adds a local lookup whose counts contain a selector.
///
/// Plonky3's selectors are not normalised, so each selected row must balance by itself.
fn add_selected(random: &mut Random, draft: &mut Draft) {
    let selector = draft.node(random.pick(&[Node::First, Node::Last, Node::Transition]));
    let asked = draft.expression(random, 1, false);
    let mut values = draft.random_column(random);
    for (row, value) in values.iter_mut().enumerate() {
        if draft.values(selector)[row] == 1 {
            *value = draft.values(asked)[row];
        }
    }
    let provided = draft.column(values, false);
    let negated = draft.node(Node::Neg(selector));
    let message = |field, count, weight| Message {
        fields: vec![field],
        count,
        weight,
    };
    let messages = vec![message(asked, selector, 1), message(provided, negated, 0)];
    insert(random, draft, Lookup::Local(messages));
}

fn add_bus(random: &mut Random, drafts: &mut [Draft], bus: &str) {
    let provider = random.below(drafts.len());
    let mut supply = Supply::new(random, &mut drafts[provider]);
    for _ in 0..random.pick(&[1, 2, 3, 5, 8]) {
        let draft = &mut drafts[random.below(drafts.len())];
        let lookup = if random.percent(25) {
            Lookup::Exclusive(bus.into(), branches(random, draft, &mut supply))
        } else {
            Lookup::Global(bus.into(), supply.query(random, draft, None))
        };
        insert(random, draft, lookup);
    }
    let message = supply.provide(&mut drafts[provider]);
    insert(
        random,
        &mut drafts[provider],
        Lookup::Global(bus.into(), message),
    );
}

/// Inserts a lookup at a random position, so that buses and kinds are interleaved.
fn insert(random: &mut Random, draft: &mut Draft, lookup: Lookup) {
    let lookups = &mut draft.table.lookups;
    lookups.insert(random.within(0..=lookups.len()), lookup);
}

/// Draws the branches of an exclusive lookup. Some rows select none of them.
fn branches(random: &mut Random, draft: &mut Draft, supply: &mut Supply) -> Vec<(usize, Message)> {
    let count = random.within(1..=4);
    let chosen: Vec<_> = (0..draft.height())
        .map(|_| random.within(0..=count))
        .collect();
    (0..count)
        .map(|branch| {
            let flags: Vec<_> = chosen.iter().map(|&c| u64::from(c == branch)).collect();
            let message = supply.query(random, draft, Some(&flags));
            (draft.column(flags, false), message)
        })
        .collect()
}

/// The tuples that one table provides, and how often each has been asked for.
struct Supply {
    fields: Vec<usize>,
    columns: Vec<Vec<u64>>,
    asked: Vec<u64>,
}

impl Supply {
    fn new(random: &mut Random, draft: &mut Draft) -> Self {
        let fields: Vec<_> = (0..random.pick(&[1, 1, 2, 3, 5, 9]))
            .map(|_| {
                let degree = random.pick(&[0, 1, 1, 1, 1, 1, 2]);
                draft.expression(random, degree, false)
            })
            .collect();
        let columns = fields.iter().map(|&f| draft.values(f).to_vec()).collect();
        Self {
            fields,
            columns,
            asked: vec![0; draft.height()],
        }
    }

    /// Adds the columns of a query. Rows without a count or a flag hold tuples that nobody provides.
    fn query(&mut self, random: &mut Random, draft: &mut Draft, flags: Option<&[u64]>) -> Message {
        let (count, weight) = multiplicity(random, draft);
        let mut columns: Vec<_> = self
            .fields
            .iter()
            .map(|_| draft.random_column(random))
            .collect();
        for row in 0..draft.height() {
            let times = draft.values(count)[row] * flags.map_or(1, |flags| flags[row]);
            if times > 0 {
                let source = random.below(self.asked.len());
                self.asked[source] += times;
                for (column, provided) in columns.iter_mut().zip(&self.columns) {
                    column[row] = provided[source];
                }
            }
        }
        let fields = columns
            .into_iter()
            .map(|c| field(random, draft, c))
            .collect();
        Message {
            fields,
            count,
            weight,
        }
    }

    fn provide(self, draft: &mut Draft) -> Message {
        let asked = draft.column(self.asked, false);
        Message {
            fields: self.fields,
            count: draft.node(Node::Neg(asked)),
            weight: 0,
        }
    }
}

/// Returns the node of a small count, of degree 0, 1 or 2, and its upper bound.
fn multiplicity(random: &mut Random, draft: &mut Draft) -> (usize, u32) {
    let bound = random.pick(&[1, 1, 1, 2, 3]);
    let mut column = |random: &mut Random, bound: u32| {
        let values = (0..draft.height()).map(|_| random.within(0..=bound as usize) as u64);
        draft.column(values.collect(), false)
    };
    let node = match random.below(10) {
        0..5 => Node::Constant(bound.into()),
        5..9 => return (column(random, bound), bound),
        _ => Node::Mul(column(random, bound), column(random, 1)),
    };
    (draft.node(node), bound)
}

/// Returns a node with these values: a new column, or the sum of one and an expression.
fn field(random: &mut Random, draft: &mut Draft, mut values: Vec<u64>) -> usize {
    let next = draft.table.main_next && random.percent(20);
    if random.percent(75) {
        return draft.column(values, next);
    }
    let degree = random.within(0..=2);
    let offset = draft.expression(random, degree, false);
    for (value, offset) in values.iter_mut().zip(draft.values(offset)) {
        *value = value
            .checked_sub(*offset)
            .unwrap_or_else(|| draft.modulus - offset + *value);
    }
    let column = draft.column(values, next);
    draft.node(Node::Add(column, offset))
}

//! Draws a table's columns and constraints. Each constraint defines a new column or public value.

use rpp_p3_conformance::case::{Node, Table};

use super::draft::Draft;
use crate::random::Random;

pub fn draw(random: &mut Random, modulus: u64, log_height: usize) -> Draft {
    let preprocessed = random.sometimes(45, 1..=5);
    let publics = random.sometimes(50, 1..=20);
    let periodic = (0..random.sometimes(40, 1..=4))
        .map(|_| {
            let any = random.within(0..=log_height);
            let log_period = random.pick(&[0, log_height, any, any]);
            random.elements(modulus, 1 << log_period)
        })
        .collect();
    let table = Table {
        log_height,
        publics: random.elements(modulus, publics),
        periodic,
        main_next: random.percent(65),
        preprocessed_next: preprocessed > 0 && random.percent(50),
        degree_hint: random.percent(20).then(|| random.within(1..=9)),
        ..Table::default()
    };
    let mut draft = Draft::new(table, modulus);
    for _ in 0..preprocessed {
        draft.add_preprocessed(draft.random_column(random));
    }
    // Wide tables cross the rates of the sponges and the widths of the vector kernels.
    let widest = random.pick(&[1, 3, 3, 8, 20, 75]);
    for _ in 0..random.within(widest / 2 + 1..=widest) {
        draft.column(draft.random_column(random), false);
    }
    let degree = random.pick(&[1, 2, 2, 3, 3, 3, 4, 5, 6, 9]);
    for _ in 0..random.pick(&[0, 1, 2, 3, 4, 6, 9, 20]) {
        let mut zero = constraint(random, &mut draft, degree);
        if random.percent(15) {
            let other = constraint(random, &mut draft, degree);
            zero = draft.node(random.pick(&[Node::Add(zero, other), Node::Sub(zero, other)]));
        }
        draft.table.constraints.push(zero);
        if random.percent(5) {
            let repeated = random.pick(&draft.table.constraints);
            draft.table.constraints.push(repeated);
        }
    }
    draft
}

/// Returns a node that is zero in every row.
fn constraint(random: &mut Random, draft: &mut Draft, max_degree: usize) -> usize {
    let degree = random.within(1..=max_degree);
    let selector = random
        .percent(55)
        .then(|| random.pick(&[Node::First, Node::Last, Node::Transition, Node::Transition]));
    let one_row = matches!(selector, Some(Node::First | Node::Last));
    let expression = draft.expression(random, degree - usize::from(one_row), true);
    let mut values = draft.values(expression).to_vec();
    let next = draft.table.main_next && random.percent(40);
    let Some(selector) = selector else {
        let column = draft.column(values, next);
        return draft.node(Node::Sub(column, expression));
    };

    let selected_row = if matches!(selector, Node::First) {
        0
    } else {
        draft.height() - 1
    };
    let selector = draft.node(selector);
    let defined = if one_row && random.percent(50) {
        draft.table.publics.push(values[selected_row]);
        draft.node(Node::Public(draft.table.publics.len() - 1))
    } else {
        // The equation is false in the other rows, so a wrong selector changes the result.
        for (value, &selected) in values.iter_mut().zip(draft.values(selector)) {
            if selected == 0 {
                *value = random.element(draft.modulus);
            }
        }
        draft.column(values, next)
    };
    let difference = draft.node(Node::Sub(expression, defined));
    draft.node(random.pick(&[
        Node::Mul(selector, difference),
        Node::Mul(difference, selector),
    ]))
}

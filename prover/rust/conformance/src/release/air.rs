//! A table as a Plonky3 AIR.

use super::lookups::{Periodic, push_exclusive};
use super::p3::air::{Air, AirBuilder, BaseAir, WindowAccess};
use super::p3::field::Field;
use super::p3::lookup::{Count, InteractionBuilder};
use super::p3::matrix::dense::RowMajorMatrix;
use crate::case::{GOLDILOCKS, Lookup, Message, Node, Table};

/// Returns an element. Over Goldilocks, every value that allows it exceeds the modulus in memory.
pub fn element<F: Field>(value: u64) -> F {
    let unreduced = value
        .checked_add(GOLDILOCKS)
        .filter(|_| size_of::<F>() == 8);
    F::from_u64(unreduced.unwrap_or(value))
}

pub fn elements<F: Field>(values: &[u64]) -> Vec<F> {
    values.iter().map(|&value| element(value)).collect()
}

/// `LOOKUPS` is false for uni-stark, whose builders cannot record lookups.
#[derive(Clone)]
pub struct TableAir<'a, F, const LOOKUPS: bool> {
    pub table: &'a Table,
    periodic: Vec<Vec<F>>,
}

impl<'a, F: Field, const LOOKUPS: bool> TableAir<'a, F, LOOKUPS> {
    pub fn new(table: &'a Table) -> Self {
        let periodic = table.periodic.iter().map(|c| elements(c)).collect();
        Self { table, periodic }
    }

    pub fn publics(&self) -> Vec<F> {
        elements(&self.table.publics)
    }
}

impl<F: Field, const LOOKUPS: bool> BaseAir<F> for TableAir<'_, F, LOOKUPS> {
    fn width(&self) -> usize {
        self.table.width
    }

    fn num_public_values(&self) -> usize {
        self.table.publics.len()
    }

    fn max_constraint_degree(&self) -> Option<usize> {
        self.table.degree_hint
    }

    fn preprocessed_width(&self) -> usize {
        self.table.preprocessed_width
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<F>> {
        let width = self.table.preprocessed_width;
        (width > 0).then(|| RowMajorMatrix::new(elements(&self.table.preprocessed), width))
    }

    fn num_periodic_columns(&self) -> usize {
        self.periodic.len()
    }

    fn periodic_columns(&self) -> Periodic<'_, F> {
        self.periodic.as_slice().into()
    }

    fn main_next_row_columns(&self) -> Vec<usize> {
        columns_if(self.table.main_next, self.table.width)
    }

    fn preprocessed_next_row_columns(&self) -> Vec<usize> {
        columns_if(self.table.preprocessed_next, self.table.preprocessed_width)
    }
}

fn columns_if(opened: bool, width: usize) -> Vec<usize> {
    (0..if opened { width } else { 0 }).collect()
}

/// Asserts the table's constraints in order and returns the value of every node.
fn assert_constraints<AB: AirBuilder<F: Field>>(table: &Table, builder: &mut AB) -> Vec<AB::Expr> {
    fn cell<T: Copy>(window: &impl WindowAccess<T>, next: bool, column: usize) -> T {
        if next {
            window.next_slice()[column]
        } else {
            window.current_slice()[column]
        }
    }

    let main = builder.main();
    let mut values: Vec<AB::Expr> = Vec::with_capacity(table.nodes.len());
    for node in &table.nodes {
        values.push(match *node {
            Node::Constant(value) => element::<AB::F>(value).into(),
            Node::Main { next, column } => cell(&main, next, column).into(),
            Node::Preprocessed { next, column } => {
                cell(builder.preprocessed(), next, column).into()
            }
            Node::Public(index) => builder.public_values()[index].into(),
            Node::Periodic(column) => builder.periodic_values()[column].into(),
            Node::First => builder.is_first_row(),
            Node::Last => builder.is_last_row(),
            Node::Transition => builder.is_transition(),
            Node::Add(a, b) => values[a].clone() + values[b].clone(),
            Node::Sub(a, b) => values[a].clone() - values[b].clone(),
            Node::Mul(a, b) => values[a].clone() * values[b].clone(),
            Node::Neg(a) => -values[a].clone(),
        });
    }
    for &node in &table.constraints {
        builder.assert_zero(values[node].clone());
    }
    values
}

impl<AB: AirBuilder<F: Field>> Air<AB> for TableAir<'_, AB::F, false> {
    fn eval(&self, builder: &mut AB) {
        assert_constraints(self.table, builder);
    }
}

fn evaluated<E: Clone>(values: &[E], message: &Message) -> (Vec<E>, Count<E>) {
    let fields = message.fields.iter().map(|&f| values[f].clone()).collect();
    (
        fields,
        Count::bounded(values[message.count].clone(), message.weight),
    )
}

impl<AB: InteractionBuilder<F: Field>> Air<AB> for TableAir<'_, AB::F, true> {
    fn eval(&self, builder: &mut AB) {
        let values = assert_constraints(self.table, builder);
        for lookup in &self.table.lookups {
            match lookup {
                Lookup::Local(messages) => {
                    builder.push_local_interaction(messages.iter().map(|m| evaluated(&values, m)));
                }
                Lookup::Global(bus, message) => {
                    let (fields, count) = evaluated(&values, message);
                    builder.push_interaction(bus, fields, count);
                }
                Lookup::Exclusive(bus, branches) => {
                    let branches = branches.iter().map(|(flag, message)| {
                        let (fields, count) = evaluated(&values, message);
                        (values[*flag].clone(), count, fields)
                    });
                    push_exclusive(builder, bus, branches);
                }
            }
        }
    }
}

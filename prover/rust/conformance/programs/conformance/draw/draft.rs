//! A table under construction, which knows the value of every node in every row.

use rpp_p3_conformance::case::{Node, Table};

use crate::random::Random;

pub struct Draft {
    pub table: Table,
    pub modulus: u64,
    main: Vec<Vec<u64>>,
    preprocessed: Vec<Vec<u64>>,
    values: Vec<Vec<u64>>,
}

impl Draft {
    pub fn new(table: Table, modulus: u64) -> Self {
        Self {
            table,
            modulus,
            main: Vec::new(),
            preprocessed: Vec::new(),
            values: Vec::new(),
        }
    }

    pub fn height(&self) -> usize {
        1 << self.table.log_height
    }

    pub fn values(&self, node: usize) -> &[u64] {
        &self.values[node]
    }

    pub fn random_column(&self, random: &mut Random) -> Vec<u64> {
        random.elements(self.modulus, self.height())
    }

    /// Adds a node. A selector has the value 1 in the rows that it selects.
    pub fn node(&mut self, node: Node) -> usize {
        let (height, p) = (self.height(), u128::from(self.modulus));
        let at = |node: usize, row: usize| u128::from(self.values[node][row]);
        let value = |row: usize| match node {
            Node::Constant(value) => value,
            Node::Main { next, column } => self.main[column][(row + usize::from(next)) % height],
            Node::Preprocessed { next, column } => {
                self.preprocessed[column][(row + usize::from(next)) % height]
            }
            Node::Public(index) => self.table.publics[index],
            Node::Periodic(column) => {
                let period = &self.table.periodic[column];
                period[row % period.len()]
            }
            Node::First => u64::from(row == 0),
            Node::Last => u64::from(row == height - 1),
            Node::Transition => u64::from(row != height - 1),
            Node::Add(a, b) => ((at(a, row) + at(b, row)) % p) as u64,
            Node::Sub(a, b) => ((at(a, row) + p - at(b, row)) % p) as u64,
            Node::Mul(a, b) => (at(a, row) * at(b, row) % p) as u64,
            Node::Neg(a) => ((p - at(a, row)) % p) as u64,
        };
        let values = (0..height).map(value).collect();
        self.values.push(values);
        self.table.nodes.push(node);
        self.values.len() - 1
    }

    /// Adds a main column and returns a node that reads these values from this row or the next.
    pub fn column(&mut self, mut values: Vec<u64>, next: bool) -> usize {
        values.rotate_right(usize::from(next));
        self.main.push(values);
        self.node(Node::Main {
            next,
            column: self.main.len() - 1,
        })
    }

    pub fn add_preprocessed(&mut self, values: Vec<u64>) {
        self.preprocessed.push(values);
    }

    /// Draws a cell that the table may read. Plonky3 allows no periodic cell in a lookup.
    fn cell(&mut self, random: &mut Random, periodic: bool) -> usize {
        let node = if periodic && !self.table.periodic.is_empty() && random.percent(30) {
            Node::Periodic(random.below(self.table.periodic.len()))
        } else if !self.preprocessed.is_empty() && random.percent(30) {
            Node::Preprocessed {
                next: self.table.preprocessed_next && random.percent(50),
                column: random.below(self.preprocessed.len()),
            }
        } else {
            Node::Main {
                next: self.table.main_next && random.percent(35),
                column: random.below(self.main.len()),
            }
        };
        self.node(node)
    }

    /// Draws an expression of at most the given degree.
    pub fn expression(&mut self, random: &mut Random, degree: usize, periodic: bool) -> usize {
        let term = match degree {
            0 if !self.table.publics.is_empty() && random.percent(50) => {
                self.node(Node::Public(random.below(self.table.publics.len())))
            }
            0 => self.node(Node::Constant(random.element(self.modulus))),
            1 => self.cell(random, periodic),
            _ if degree.is_multiple_of(2) && random.percent(25) => {
                let root = self.expression(random, degree / 2, periodic);
                self.node(Node::Mul(root, root))
            }
            _ => {
                let part = random.within(1..=degree - 1);
                let a = self.expression(random, part, periodic);
                let b = self.expression(random, degree - part, periodic);
                self.node(Node::Mul(a, b))
            }
        };
        if random.percent(60) {
            return term;
        }
        let lower = random.within(0..=degree.min(2));
        let other = self.expression(random, lower, periodic);
        let scale = self.node(Node::Constant(random.element(self.modulus)));
        self.node(random.pick(&[
            Node::Add(term, other),
            Node::Add(other, term),
            Node::Sub(term, other),
            Node::Sub(other, term),
            Node::Mul(scale, term),
            Node::Neg(term),
        ]))
    }

    pub fn finish(self) -> Table {
        let height = self.height();
        let rows = |columns: &[Vec<u64>]| {
            (0..height)
                .flat_map(|row| columns.iter().map(move |c| c[row]))
                .collect()
        };
        Table {
            width: self.main.len(),
            trace: rows(&self.main),
            preprocessed_width: self.preprocessed.len(),
            preprocessed: rows(&self.preprocessed),
            ..self.table
        }
    }
}

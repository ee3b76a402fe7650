//! The expression graph of a table.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

/// The position of a node in its graph.
pub(crate) type NodeId = u32;

/// The operation of a node, with its number in a definition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u32)]
pub(crate) enum Operation {
    Constant = 0,
    Main = 1,
    Preprocessed = 2,
    Public = 3,
    FirstRow = 4,
    LastRow = 5,
    Transition = 6,
    Sum = 7,
    Difference = 8,
    Product = 9,
    Negation = 10,
    Periodic = 11,
}

/// An operation and its two numbers.
pub(crate) type Node = (Operation, u32, u32);

/// Stands for no node in the indexes of a graph.
const ABSENT: NodeId = NodeId::MAX;

/// Later columns are not worth a place in an index, because a variable may name any column.
const INDEXED_COLUMNS: u32 = 1 << 20;

/// A list of distinct nodes, in which operands come before their uses.
///
/// A search in one large map would miss the cache for most nodes. A node is therefore found beside its later operand,
/// which is usually recent, or by its column. Only the nodes that find no place there are in the map.
#[derive(Default)]
pub(crate) struct Graph {
    nodes: Vec<Node>,
    /// For each node, the first two nodes whose later operand it is.
    users: Vec<[NodeId; 2]>,
    /// For each main column, its nodes in this row and in the next row.
    columns: Vec<[NodeId; 2]>,
    others: QuickMap<Node, NodeId>,
}

impl Graph {
    /// Returns the position of a node, and adds the node if it is new. Its operands must be nodes of this graph.
    #[inline]
    pub(crate) fn add(&mut self, node: Node) -> NodeId {
        let indexed = match node {
            (Operation::Main, row @ 0..2, column @ 0..INDEXED_COLUMNS) => {
                let len = self.columns.len().max(column as usize + 1);
                self.columns.resize(len, [ABSENT; 2]);
                Some(&mut self.columns[column as usize][row as usize])
            }
            (
                Operation::Sum | Operation::Difference | Operation::Product | Operation::Negation,
                a,
                b,
            ) => (self.users[a.max(b) as usize].iter_mut())
                .find(|user| **user == ABSENT || self.nodes[**user as usize] == node),
            _ => None,
        };
        let place = indexed.unwrap_or_else(|| self.others.entry(node).or_insert(ABSENT));
        if *place != ABSENT {
            return *place;
        }
        let id = super::saturate(self.nodes.len());
        *place = id;
        self.nodes.push(node);
        self.users.push([ABSENT; 2]);
        id
    }

    /// Adds the nodes of another graph in their order, and returns their positions in this one.
    pub(crate) fn append(&mut self, nodes: &[Node]) -> Vec<NodeId> {
        let mut positions = Vec::with_capacity(nodes.len());
        for &(operation, a, b) in nodes {
            let node = match operation {
                Operation::Sum | Operation::Difference | Operation::Product => {
                    (operation, positions[a as usize], positions[b as usize])
                }
                Operation::Negation => (operation, positions[a as usize], b),
                _ => (operation, a, b),
            };
            positions.push(self.add(node));
        }
        positions
    }

    pub(crate) fn into_nodes(self) -> Vec<Node> {
        self.nodes
    }
}

/// Returns a class for each node. The nodes of one class have the same degree under every rule that takes the larger
/// degree for a sum, and that tells leaves apart only by their kind and their period.
pub(crate) fn degree_classes(nodes: &[Node], periods: &[usize]) -> Vec<NodeId> {
    let mut graph = Graph::default();
    let mut classes: Vec<NodeId> = Vec::with_capacity(nodes.len());
    for &(operation, a, b) in nodes {
        let operands = || {
            let (a, b) = (classes[a as usize], classes[b as usize]);
            (a.min(b), a.max(b))
        };
        let class = match operation {
            Operation::Sum | Operation::Difference => match operands() {
                (a, b) if a == b => a,
                (a, b) => graph.add((Operation::Sum, a, b)),
            },
            Operation::Product => {
                let (a, b) = operands();
                graph.add((operation, a, b))
            }
            Operation::Negation => classes[a as usize],
            Operation::Periodic => {
                let period = periods.get(a as usize).copied().unwrap_or(0);
                graph.add((operation, super::saturate(period), 0))
            }
            _ => graph.add((operation, 0, 0)),
        };
        classes.push(class);
    }
    classes
}

/// A map for keys that are a few integers and that no adversary chooses.
pub(crate) type QuickMap<K, V> = HashMap<K, V, BuildHasherDefault<QuickHasher>>;

/// Mixes each integer with one multiplication.
#[derive(Default)]
pub(crate) struct QuickHasher(u64);

impl Hasher for QuickHasher {
    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|&byte| self.write_u64(byte.into()));
    }

    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.write_u64(word.into());
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    #[inline]
    fn write_u64(&mut self, word: u64) {
        // The rotation moves the well-mixed high bits to where the table takes its index.
        self.0 = (self.0 ^ word)
            .wrapping_mul(0x9e37_79b9_7f4a_7c15)
            .rotate_left(26);
    }

    #[inline]
    fn finish(&self) -> u64 {
        self.0
    }
}

#[cfg(test)]
mod tests {
    use super::Operation::{Constant, Difference, Main, Negation, Periodic, Product, Sum};
    use super::*;

    const NODES: [Node; 12] = [
        (Main, 0, 0),
        (Main, 1, 7),
        (Periodic, 0, 0),
        (Periodic, 1, 0),
        (Periodic, 2, 0),
        (Constant, 5, 0),
        (Product, 0, 2),
        (Product, 3, 1),
        (Product, 0, 4),
        (Difference, 6, 7),
        (Negation, 9, 0),
        (Sum, 10, 5),
    ];

    #[test]
    fn a_node_keeps_its_first_position_in_every_index() {
        let columns = [0, 5, 2, INDEXED_COLUMNS, u32::MAX].into_iter();
        let mut nodes = Vec::from_iter(columns.flat_map(|c| [0, 1, 2].map(|row| (Main, row, c))));
        nodes.extend([(Constant, 0, 0), (Periodic, 0, 0)]);
        for a in 0..20 {
            nodes.push((Negation, a, 0));
            for b in 0..=a {
                nodes.extend([(Sum, a, b), (Product, b, a), (Difference, a, b)]);
            }
        }
        let mut graph = Graph::default();
        for _ in 0..2 {
            let ids = nodes.iter().map(|&node| graph.add(node) as usize);
            assert!(ids.eq(0..nodes.len()));
        }
        assert_eq!(graph.into_nodes(), nodes);
    }

    #[test]
    fn a_class_ignores_columns_and_signs_but_not_periods() {
        let expected = [0, 0, 1, 1, 2, 3, 4, 4, 5, 4, 4, 6];
        assert_eq!(degree_classes(&NODES, &[4, 4, 8]), expected);
    }
}

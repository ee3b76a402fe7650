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

/// A list of distinct nodes, in which operands come before their uses.
#[derive(Default)]
pub(crate) struct Graph {
    nodes: Vec<Node>,
    ids: QuickMap<Node, NodeId>,
}

impl Graph {
    /// Returns the position of a node, and adds the node if it is new.
    pub(crate) fn add(&mut self, node: Node) -> NodeId {
        *self.ids.entry(node).or_insert_with(|| {
            self.nodes.push(node);
            super::saturate(self.nodes.len() - 1)
        })
    }

    pub(crate) fn into_nodes(self) -> Vec<Node> {
        self.nodes
    }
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

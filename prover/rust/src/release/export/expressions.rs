//! Turns upstream's symbolic expressions into the nodes of a graph, without recursion.

use std::marker::PhantomData;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread;

use p3::air::symbolic::{
    BaseEntry, BaseLeaf, ExtLeaf, SymbolicExpr, SymbolicExpression, SymbolicExpressionExt,
};
use p3::field::{ExtensionField, Field};
use p3::lookup::{Kind, Lookup};

use super::fields::element;
use super::{p3, symbolic};
use crate::Error;
use crate::format::definition::{LookupColumn, LookupKind, Message};
use crate::format::graph::{Graph, Node, NodeId, Operation, QuickMap};
use crate::format::saturate;

/// Fewer expressions are not worth a thread.
const LEAST_PART: usize = 4096;

/// Builds the graph of one table.
#[derive(Default)]
pub(crate) struct Walker<'a> {
    graph: Graph,
    /// The nodes of shared expressions, by address. Walking them as trees takes exponential time.
    shared: QuickMap<*const (), NodeId>,
    /// The expressions outlive the walker, so no address is used twice.
    expressions: PhantomData<fn(&'a ()) -> &'a ()>,
}

/// An expression whose operands do not all have a node yet.
struct Pending<'a, L> {
    operation: Operation,
    /// The address under which the node is remembered, if other expressions may share this one.
    address: Option<*const ()>,
    /// The node of the first operand, once the second operand is being visited.
    first: Option<NodeId>,
    /// The second operand, until it is visited.
    second: Option<&'a Arc<SymbolicExpr<L>>>,
}

impl<'a> Walker<'a> {
    pub(crate) fn into_nodes(self) -> Vec<Node> {
        self.graph.into_nodes()
    }

    /// Adds an expression over the base field.
    pub(crate) fn base<F: Field>(
        &mut self,
        root: &'a SymbolicExpression<F>,
    ) -> Result<NodeId, Error> {
        self.walk(root, |walker, leaf| Ok(walker.graph.add(leaf_node(leaf)?)))
    }

    /// Adds expressions over the base field as `base` would, in the same order. Long lists are walked by several threads.
    pub(crate) fn bases<F: Field>(
        &mut self,
        roots: &'a [SymbolicExpression<F>],
        threads: impl FnOnce() -> usize,
    ) -> Result<Vec<NodeId>, Error> {
        let count = match roots.len() / LEAST_PART {
            0 | 1 => return roots.iter().map(|root| self.base(root)).collect(),
            most => most.min(threads()),
        };
        let (first, rest) = roots.split_at(roots.len() / count);
        let walk = |part: &'a [SymbolicExpression<F>]| {
            let mut walker = Walker::default();
            let ids: Result<Vec<_>, _> = part.iter().map(|root| walker.base(root)).collect();
            (walker.into_nodes(), ids)
        };
        thread::scope(|scope| {
            let start = |part| {
                (
                    part,
                    thread::Builder::new().spawn_scoped(scope, move || walk(part)),
                )
            };
            let helpers = Vec::from_iter(rest.chunks(first.len() + 1).map(start));
            let mut ids = first
                .iter()
                .map(|root| self.base(root))
                .collect::<Result<Vec<_>, _>>()?;
            for (part, helper) in helpers {
                let (nodes, own_ids) = match helper {
                    Ok(helper) => helper.join().unwrap_or_else(|panic| resume_unwind(panic)),
                    Err(_) => walk(part),
                };
                let positions = self.graph.append(&nodes);
                ids.extend(own_ids?.into_iter().map(|id| positions[id as usize]));
            }
            Ok(ids)
        })
    }

    /// Adds an expression over the extension field whose leaves all lie in the base field.
    pub(crate) fn lifted<F: Field, EF: ExtensionField<F>>(
        &mut self,
        root: &'a SymbolicExpressionExt<F, EF>,
    ) -> Result<NodeId, Error> {
        self.walk(root, |walker, leaf| {
            let constant = match leaf {
                ExtLeaf::Base(expression) => return walker.base(expression),
                ExtLeaf::ExtConstant(value) => value.as_base(),
                ExtLeaf::ExtVariable(_) => None,
            };
            let constant = constant.ok_or_else(|| {
                Error::unsupported(
                    "an AIR's own constraints with constants, challenges or columns \
                 in the extension field are not supported",
                )
            })?;
            Ok(walker.graph.add(leaf_node(&BaseLeaf::Constant(constant))?))
        })
    }

    /// Adds the expressions of one column of the permutation trace.
    pub(crate) fn lookup<F: Field>(
        &mut self,
        lookup: &'a Lookup<F>,
    ) -> Result<LookupColumn, Error> {
        let flags = symbolic::flags(lookup);
        let (kind, bus) = match (&lookup.kind, flags) {
            (Kind::Local, None) => (LookupKind::Local, ""),
            (Kind::Global(bus), None) => (LookupKind::Global, bus.as_str()),
            (Kind::Global(bus), Some(_)) => (LookupKind::Exclusive, bus.as_str()),
            (Kind::Local, Some(_)) => {
                return Err(Error::unsupported(
                    "an exclusive lookup without a bus is not supported",
                ));
            }
        };
        let len = lookup.elements.len();
        if lookup.multiplicities.len() != len || flags.is_some_and(|flags| flags.len() != len) {
            return Err(Error::invalid(
                "a lookup has unequal numbers of tuples, counts and flags",
            ));
        }
        let mut messages = Vec::with_capacity(len);
        for (i, tuple) in lookup.elements.iter().enumerate() {
            messages.push(Message {
                flag: flags.map_or(Ok(0), |flags| self.base(&flags[i]))?,
                count: self.base(&lookup.multiplicities[i])?,
                fields: tuple
                    .iter()
                    .map(|field| self.base(field))
                    .collect::<Result<_, _>>()?,
            });
        }
        Ok(LookupColumn {
            kind,
            bus: bus.to_owned(),
            weight: lookup.count_weight,
            messages,
        })
    }

    fn walk<L>(
        &mut self,
        root: &'a SymbolicExpr<L>,
        add_leaf: impl Fn(&mut Self, &'a L) -> Result<NodeId, Error>,
    ) -> Result<NodeId, Error> {
        let mut stack: Vec<Pending<'a, L>> = Vec::with_capacity(16);
        let (mut expression, mut address) = (root, None);
        'visit: loop {
            let mut id = match address.and_then(|address| self.shared.get(&address)) {
                Some(&id) => id,
                None => 'leaf: {
                    let (operation, x, second) = match expression {
                        SymbolicExpr::Leaf(leaf) => break 'leaf add_leaf(self, leaf)?,
                        SymbolicExpr::Add { x, y, .. } => (Operation::Sum, x, Some(y)),
                        SymbolicExpr::Sub { x, y, .. } => (Operation::Difference, x, Some(y)),
                        SymbolicExpr::Mul { x, y, .. } => (Operation::Product, x, Some(y)),
                        SymbolicExpr::Neg { x, .. } => (Operation::Negation, x, None),
                    };
                    stack.push(Pending {
                        operation,
                        address,
                        first: None,
                        second,
                    });
                    (expression, address) = (x, shared_address(x));
                    continue 'visit;
                }
            };
            while let Some(pending) = stack.last_mut() {
                if let Some(y) = pending.second.take() {
                    pending.first = Some(id);
                    (expression, address) = (y, shared_address(y));
                    continue 'visit;
                }
                let (a, b) = pending.first.map_or((id, 0), |first| (first, id));
                id = self.graph.add((pending.operation, a, b));
                if let Some(address) = pending.address {
                    self.shared.insert(address, id);
                }
                stack.pop();
            }
            return Ok(id);
        }
    }
}

/// Returns the address of an operand, unless it has one owner and is reached only once, or is a leaf and cheap to repeat.
fn shared_address<L>(operand: &Arc<SymbolicExpr<L>>) -> Option<*const ()> {
    let is_shared = Arc::strong_count(operand) > 1 && !matches!(**operand, SymbolicExpr::Leaf(_));
    is_shared.then(|| Arc::as_ptr(operand).cast())
}

fn leaf_node<F>(leaf: &BaseLeaf<F>) -> Result<Node, Error> {
    Ok(match leaf {
        BaseLeaf::Constant(value) => {
            let [low, high] = element(value)?;
            (Operation::Constant, low, high)
        }
        BaseLeaf::IsFirstRow => (Operation::FirstRow, 0, 0),
        BaseLeaf::IsLastRow => (Operation::LastRow, 0, 0),
        BaseLeaf::IsTransition => (Operation::Transition, 0, 0),
        BaseLeaf::Variable(variable) => {
            let index = saturate(variable.index);
            match variable.entry {
                BaseEntry::Main { offset } => (Operation::Main, saturate(offset), index),
                BaseEntry::Preprocessed { offset } => {
                    (Operation::Preprocessed, saturate(offset), index)
                }
                BaseEntry::Periodic => (Operation::Periodic, index, 0),
                BaseEntry::Public => (Operation::Public, index, 0),
            }
        }
    })
}

#[cfg(test)]
mod tests {
    use p3::air::symbolic::SymbolicVariable;
    use p3::koala_bear::KoalaBear;

    use super::*;

    fn column(index: usize) -> SymbolicExpression<KoalaBear> {
        SymbolicVariable::<KoalaBear>::new(BaseEntry::Main { offset: 0 }, index).into()
    }

    #[test]
    fn equal_expressions_share_a_node_and_operands_keep_their_order() {
        let expression = -((column(3) - column(4)) * (column(3) - column(4)));
        let mut walker = Walker::default();
        assert_eq!(walker.base(&expression), Ok(4));
        let expected = [
            (Operation::Main, 0, 3),
            (Operation::Main, 0, 4),
            (Operation::Difference, 0, 1),
            (Operation::Product, 2, 2),
            (Operation::Negation, 3, 0),
        ];
        assert_eq!(walker.into_nodes(), expected);
    }

    #[test]
    #[cfg_attr(miri, ignore = "there are too many nodes")]
    fn the_graph_does_not_depend_on_the_threads() {
        let shared = -(column(1) * column(2));
        let root = |i| (shared.clone() + column(i % 5000)) * column(i % 7) - column(i);
        let roots = Vec::from_iter((0..3 * LEAST_PART + 2).map(root));
        let graph = |threads: usize| {
            let mut walker = Walker::default();
            let ids = walker.bases(&roots, || threads).unwrap();
            (ids, walker.into_nodes())
        };
        assert!([2, 3, 64].map(graph).iter().all(|other| *other == graph(1)));
    }

    #[test]
    fn a_deep_chain_of_shared_expressions_takes_linear_time_and_no_stack() {
        let chain = (0..100_000).fold(column(0), |x, _| x.clone() + x);
        assert_eq!(Walker::default().base(&chain), Ok(100_000));
        // Upstream's destructor is recursive.
        std::mem::forget(chain);
    }
}

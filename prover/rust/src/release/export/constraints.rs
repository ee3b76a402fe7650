//! Keeps the symbolic constraints of a table during its export, and shows them to upstream's rules for the degree.

use std::borrow::Cow;
use std::collections::HashSet;
use std::sync::Arc;

use p3::air::symbolic::{
    AirLayout, ConstraintLayout, ExtLeaf, SymbolicExpr, SymbolicExpression, SymbolicExpressionExt,
};
use p3::air::{Air, BaseAir, ExtensionBuilder};
use p3::field::{ExtensionField, Field, PrimeCharacteristicRing};

use super::expressions::Walker;
use super::p3;
use super::symbolic::Periodic;
use crate::base::freeing::drop_elsewhere;
use crate::format::graph::{Node, NodeId, degree_classes};

/// What an AIR asserted on a symbolic builder.
pub(crate) struct Constraints<F, EF> {
    pub base: Vec<SymbolicExpression<F>>,
    pub extension: Vec<SymbolicExpressionExt<F, EF>>,
    pub order: ConstraintLayout,
}

impl<F: Field, EF: ExtensionField<F>> Constraints<F, EF> {
    /// Returns the degree of each constraint.
    pub(crate) fn degrees(&self) -> Vec<usize> {
        let base = self.base.iter().map(|base| base.degree_multiple());
        let extension = self.extension.iter().map(|ext| ext.degree_multiple());
        base.chain(extension).collect()
    }

    /// Reports whether no constraint has a constant, a challenge or a column in the extension field.
    pub(crate) fn are_in_base_field(&self) -> bool {
        let mut walker = Walker::default();
        self.extension
            .iter()
            .all(|constraint| walker.lifted(constraint).is_ok())
    }

    /// Returns some constraints over the base field, among which is one of the highest degree. `ids` has the node of
    /// every constraint.
    ///
    /// With periodic columns, upstream walks all expressions to find their degree. The constraints of a wide table
    /// repeat a few patterns, so one constraint for each pattern saves most of that walk.
    pub(crate) fn representatives(
        &self,
        ids: &[NodeId],
        nodes: &[Node],
        periodic: &[Vec<F>],
    ) -> Cow<'_, [SymbolicExpression<F>]> {
        if periodic.is_empty() {
            return Cow::Borrowed(&self.base);
        }
        let classes = degree_classes(nodes, &Vec::from_iter(periodic.iter().map(Vec::len)));
        let mut seen = HashSet::new();
        (self.base.iter().zip(&self.order.base_indices))
            .filter(|&(_, &position)| seen.insert(classes[ids[position] as usize]))
            .map(|(constraint, _)| constraint.clone())
            .collect()
    }

    /// Frees the expressions, which have at least so many nodes. The call need not wait for those of a wide table.
    pub(crate) fn release(self, nodes: usize) {
        const MANY_NODES: usize = 1 << 14;
        if nodes.max(self.order.total_constraints()) >= MANY_NODES {
            self.discard();
        }
    }

    /// Frees the expressions on another thread.
    pub(crate) fn discard(self) {
        drop_elsewhere(Dismantled(self));
    }
}

/// Constraints that are dropped without recursion.
///
/// Upstream's destructor is recursive, and only the caller's thread is known to have the stack for it.
struct Dismantled<F, EF>(Constraints<F, EF>);

impl<F, EF> Drop for Dismantled<F, EF> {
    fn drop(&mut self) {
        let Self(Constraints {
            base, extension, ..
        }) = self;
        dismantle(extension, |leaf| {
            if let ExtLeaf::Base(expression) = leaf {
                base.push(expression);
            }
        });
        dismantle(base, drop);
    }
}

/// Empties a list of expressions, and passes on each leaf that no other expression shares.
fn dismantle<L>(stack: &mut Vec<SymbolicExpr<L>>, mut on_leaf: impl FnMut(L)) {
    while let Some(expression) = stack.pop() {
        match expression {
            SymbolicExpr::Leaf(leaf) => on_leaf(leaf),
            SymbolicExpr::Neg { x, .. } => stack.extend(Arc::into_inner(x)),
            SymbolicExpr::Add { x, y, .. }
            | SymbolicExpr::Sub { x, y, .. }
            | SymbolicExpr::Mul { x, y, .. } => {
                stack.extend(Arc::into_inner(x));
                stack.extend(Arc::into_inner(y));
            }
        }
    }
}

/// An AIR that asserts the sum of recorded constraints, which has the highest degree among them.
///
/// Upstream derives the size of the quotient from an AIR, by rules that differ between releases.
/// Giving it this one applies those rules without building every expression a second time. With
/// periodic columns, upstream walks each constraint, so one sum also visits shared expressions only once.
pub(crate) struct Replay<'a, F, EF> {
    pub layout: AirLayout,
    pub degree_hint: Option<usize>,
    pub periodic: &'a [Vec<F>],
    pub base: &'a [SymbolicExpression<F>],
    pub extension: &'a [SymbolicExpressionExt<F, EF>],
}

impl<F: Field, EF: ExtensionField<F>> BaseAir<F> for Replay<'_, F, EF> {
    fn width(&self) -> usize {
        self.layout.main_width
    }

    fn preprocessed_width(&self) -> usize {
        self.layout.preprocessed_width
    }

    fn num_public_values(&self) -> usize {
        self.layout.num_public_values
    }

    fn num_periodic_columns(&self) -> usize {
        self.layout.num_periodic_columns
    }

    fn periodic_columns(&self) -> Periodic<'_, F> {
        self.periodic.into()
    }

    fn max_constraint_degree(&self) -> Option<usize> {
        self.degree_hint
    }
}

impl<F: Field, EF: ExtensionField<F>, AB> Air<AB> for Replay<'_, F, EF>
where
    SymbolicExpressionExt<F, EF>: PrimeCharacteristicRing,
    AB: ExtensionBuilder<F = F, Expr = SymbolicExpression<F>, ExprEF = SymbolicExpressionExt<F, EF>>,
{
    fn eval(&self, builder: &mut AB) {
        assert_sums(builder, self.base, self.extension);
    }
}

/// Asserts the sum of each list of constraints, which has the highest degree among them.
pub(crate) fn assert_sums<AB: ExtensionBuilder>(
    builder: &mut AB,
    base: &[AB::Expr],
    extension: &[AB::ExprEF],
) {
    builder.assert_zero(balanced_sum(base));
    builder.assert_zero_ext(balanced_sum(extension));
}

/// Adds expressions as a balanced tree, because upstream walks and drops them recursively.
fn balanced_sum<E: PrimeCharacteristicRing>(terms: &[E]) -> E {
    match terms {
        [] => E::ZERO,
        [term] => term.clone(),
        _ => {
            let (left, right) = terms.split_at(terms.len() / 2);
            balanced_sum(left) + balanced_sum(right)
        }
    }
}

#[cfg(test)]
mod tests {
    use p3::air::symbolic::{BaseEntry, SymbolicVariable};
    use p3::field::extension::BinomialExtensionField;
    use p3::koala_bear::KoalaBear as F;

    use super::*;

    #[test]
    #[cfg_attr(miri, ignore = "there are too many nodes")]
    fn deep_expressions_are_freed_without_recursion() {
        let cell = SymbolicVariable::<F>::new(BaseEntry::Main { offset: 0 }, 0);
        let bottom = Arc::new(SymbolicExpression::from(cell));
        let chain = || {
            let start = SymbolicExpr::Neg {
                x: Arc::clone(&bottom),
                degree_multiple: 1,
            };
            (0..100_000).fold(start, |x, _| x.clone() + x)
        };
        let lifted = SymbolicExpressionExt::<F, BinomialExtensionField<F, 4>>::from(chain());
        drop(Dismantled(Constraints {
            base: vec![chain()],
            extension: vec![lifted],
            order: ConstraintLayout::default(),
        }));
        assert_eq!(Arc::strong_count(&bottom), 1);
    }
}

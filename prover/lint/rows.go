package lint

import (
	"slices"

	"rpp-node/prover/air"
)

const violationIsAccepted = "a trace that breaks it still has a valid proof"

var (
	alwaysTrue = mistake{
		AlwaysTrue, Warning, "{} is true for every trace, because its terms cancel",
		"it accepts any values of the cells that it was meant to compare", "compare the intended cells, or remove it",
	}
	onlyFixedValues = mistake{
		AlwaysTrue, Warning, "{} is true for every trace, because it reads only fixed values",
		"it accepts any values in the main columns", "read the intended main column, or remove it",
	}
	fixedGuard = mistake{
		NoRow, Warning, "{} applies to no row, because the fixed columns and the selectors make it zero on each of them",
		violationIsAccepted, "correct its guards; to constrain the last active row, mark that row in a column of its own",
	}
	excludedGuard = mistake{
		NoRow, Warning, "{} applies to no row, because other constraints make one of its guards zero on each of them",
		violationIsAccepted, "correct its guards",
	}
	silentMessage = mistake{
		NoRow, Warning, "in {}, a message has the count 0 on every row",
		"its fields can have values that no other table knows", "correct its count or its guards, or remove it",
	}
	unreadPublic = mistake{
		UnreadPublic, Error, "no constraint or message reads {} on any row", "any value can be proved",
		"constrain it, or mark it as intended if it only binds the proof to a context (in Go, with BindPublic)",
	}
	unreadMain = mistake{
		UnreadColumn, Warning, "no constraint or message reads {} on any row", "the prover can put any values there", "constrain it, or remove it",
	}
	unreadFixed = mistake{
		UnreadColumn, Warning, "no constraint or message reads {}", "the same traces are valid with any other values there", "use it, or remove it",
	}
)

// checkRows finds what applies to no row, and what no row reads. excluded marks the constraints that are already known to
// apply to no row. The result is false if the budget has left questions open, about which nothing is reported.
func (t *table) checkRows(r *reporter, excluded []bool) (complete bool) {
	s := newScan(t)
	constraints := make([]*root, len(t.Constraints))
	for k, id := range t.Constraints {
		constraints[k] = s.addRoot(node(id), !excluded[k] && !t.assertsFixedBit(node(id)))
	}
	counts := make([]*root, len(t.messages))
	for k, m := range t.messages {
		counts[k] = s.addRoot(m.count, !m.silent)
		for _, id := range m.fields {
			s.addRoot(t.add(air.OpMul, m.count, node(id)), !m.silent).applies = true
		}
	}
	complete = s.run()

	for k, c := range constraints {
		at := t.at(Constraint, k)
		switch {
		case t.reported[k]:
		case s.vanishes[c.node]:
			r.add(alwaysTrue, at)
		case excluded[k]:
			r.add(excludedGuard, at)
		case c.applies || !c.examined || !complete:
		case t.isFixed(c.node):
			r.add(onlyFixedValues, at)
		default:
			r.add(fixedGuard, at)
		}
	}
	for k, m := range t.messages {
		m.silent = m.silent || s.vanishes[m.count] || complete && !counts[k].applies
		if m.silent {
			r.add(silentMessage, t.at(Lookup, m.lookup))
		}
	}
	t.reportUnread(r, s, complete)
	return complete
}

func (t *table) reportUnread(r *reporter, s *scan, complete bool) {
	report := func(m mistake, part Part, op air.Op, count int, byRow bool) {
		for i := range count {
			c := column{op, int32(i)}
			if !s.mentioned[c] || byRow && complete && s.unread[c] {
				r.add(m, t.at(part, i))
			}
		}
	}
	report(unreadPublic, PublicValue, air.OpPublic, t.Publics, true)
	if t.Width > 1 { // A table that needs no main column must still have one.
		report(unreadMain, MainColumn, air.OpMain, t.Width, true)
	}
	report(unreadFixed, PreprocessedColumn, air.OpPrep, t.PrepWidth, false)
	report(unreadFixed, PeriodicColumn, air.OpPeriodic, t.Periodic, false)
}

// assertsFixedBit reports whether a constraint says, under any guards, that a fixed value is a bit. Builder.If and
// general gadgets assert that about each of their conditions, so it is no mistake.
func (t *table) assertsFixedBit(id node) bool {
	for range maxProductNodes {
		if t.isFixed(id) && t.isBitCheck(id) {
			return true
		}
		if t.Nodes[id].Op != air.OpMul {
			return false
		}
		id = t.Nodes[id].B // Both builders put a guard on the left.
	}
	return false
}

// isBitCheck reports whether a node has the form x·(x − 1) or x² − x, with any signs and order.
func (t *table) isBitCheck(id node) bool {
	n := t.Nodes[id]
	return slices.ContainsFunc([][2]node{{n.A, n.B}, {n.B, n.A}}, func(pair [2]node) bool {
		x, other := pair[0], pair[1]
		return n.Op == air.OpMul && t.isComplement(other, x) || n.Op == air.OpSub && t.isSquare(other, x)
	})
}

// isComplement reports whether a node is x − 1 or 1 − x.
func (t *table) isComplement(id, x node) bool {
	n, one := t.Nodes[id], air.Node{Op: air.OpConst, Value: t.f.One()}
	return n.Op == air.OpSub && (n.A == x && t.Nodes[n.B] == one || n.B == x && t.Nodes[n.A] == one)
}

func (t *table) isSquare(id, x node) bool { return t.Nodes[id] == air.Node{Op: air.OpMul, A: x, B: x} }

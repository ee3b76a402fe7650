package lint

import (
	"slices"
	"sync"

	"rpp-node/prover/air"
)

const violationIsAccepted = "a trace that breaks it still has a valid proof"

var (
	alwaysTrue = mistake{
		AlwaysTrue, Warning, "{} is true for every trace, because its terms cancel",
		"it accepts any values of the cells that it was meant to compare", "compare the intended cells, or remove it",
	}
	zeroFactor = mistake{
		AlwaysTrue, Warning, "{} is true for every trace, because it is the constant 0 or has that constant as a guard",
		violationIsAccepted, "correct the guard, or mark this as intended if a parameter of the table turns the constraint off",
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

// usage says which constraints, messages and columns the rows of a table use.
type usage struct {
	*scan
	constraints []*root
	guards      []verdict // by constraint: whether its guards are zero on every row
	counts      []*root   // by message
	// complete is false if the budget has left questions open, about which nothing is reported.
	complete bool
	// guardsComplete says that the budget has been enough for the proofs about guards and counts.
	guardsComplete bool
}

func (t *table) findUsage() *usage {
	t.grant()
	t.collectMessages()
	t.columnUses()
	complete := t.work.left >= 0

	// The first scan gives each constraint and count a row on which it is likely not to be zero.
	u := t.scanRows(make([]verdict, len(t.Constraints)))
	t.grant()
	u.guards = t.judgeGuards(u.constraints)
	hasSilentCounts := t.silenceCounts(u.counts)
	complete = complete && t.work.left >= 0
	if hasSilentCounts || slices.Contains(u.guards, proved) {
		u = t.scanRows(u.guards)
	}
	for k, m := range t.messages {
		m.silent = m.silent || u.vanishes[m.count] || u.complete && !u.counts[k].applies
	}
	u.guardsComplete = complete
	return u
}

func (t *table) scanRows(guards []verdict) *usage {
	t.grant()
	u := &usage{scan: newScan(t), guards: guards}
	for k, id := range t.Constraints {
		u.constraints = append(u.constraints, u.addRoot(node(id), guards[k] != proved && !t.assertsFixedBit(node(id))))
	}
	for _, m := range t.messages {
		u.counts = append(u.counts, u.addRoot(m.count, !m.silent))
		for _, id := range m.fields {
			u.addRoot(t.add(air.Node{Op: air.OpMul, A: m.count, B: node(id)}), !m.silent).applies = true
		}
	}
	u.complete = u.run()
	return u
}

// checkRows finds what applies to no row, and what no row reads. It reports whether the budget has been enough.
func (t *table) checkRows(r *reporter) (complete bool) {
	u := t.findUsage()
	otherPrograms := sync.OnceValue(t.usageOfOtherPrograms)
	// report adds a mistake, or its special case if only the preprocessed values cause it.
	report := func(m, special mistake, at Place, isUsed func(*usage) bool) {
		if other := otherPrograms(); other != nil && isUsed(other) {
			r.addInstead(special, m, at)
		} else {
			r.add(m, at)
		}
	}
	for k, c := range u.constraints {
		at := t.at(Constraint, k)
		isUsed := func(other *usage) bool { return other.constraints[k].applies }
		switch {
		case t.reported[k]:
		case slices.ContainsFunc(t.uses.factors[k], func(id node) bool { return t.leaves[id] == 0 && u.vanishes[id] }):
			r.add(zeroFactor, at)
		case u.vanishes[c.node]:
			r.add(alwaysTrue, at)
		case u.guards[k] == proved:
			report(excludedGuard, unusedConstraint, at, isUsed)
		case u.guards[k] == tooLarge:
			r.skip(unfinishedGuard, at)
		case c.applies || !c.examined || !u.complete:
		case t.isFixed(c.node):
			r.add(onlyFixedValues, at)
		default:
			report(fixedGuard, unusedConstraint, at, isUsed)
		}
	}
	for k, m := range t.messages {
		if m.silent {
			report(silentMessage, unusedMessage, m.place(), func(other *usage) bool { return other.counts[k].applies })
		}
	}

	// Any value of an unread public value can be proved, so that remains an error if the program is the cause.
	u.reportUnread(r, unreadPublic, PublicValue, air.OpPublic, t.Publics)
	for i := 0; i < t.Width && t.Width > 1; i++ { // A table that needs no main column must still have one.
		switch c := (column{air.OpMain, int32(i)}); {
		case !u.mentioned[c]:
			r.add(unreadMain, t.at(MainColumn, i))
		case u.isUnread(c):
			report(unreadMain, unusedColumn, t.at(MainColumn, i), func(other *usage) bool { return !other.isUnread(c) })
		}
	}
	u.reportUnread(r, unreadFixed, PreprocessedColumn, air.OpPrep, t.PrepWidth)
	u.reportUnread(r, unreadFixed, PeriodicColumn, air.OpPeriodic, t.Periodic)
	return u.complete && u.guardsComplete
}

// isUnread reports whether no row reads a main column or a public value. For a fixed column, the rows do not matter.
func (u *usage) isUnread(c column) bool { return !u.mentioned[c] || u.complete && u.unread[c] }

func (u *usage) reportUnread(r *reporter, m mistake, part Part, op air.Op, count int) {
	for i := range count {
		switch c := (column{op, int32(i)}); {
		case !u.mentioned[c]:
			r.add(m, u.t.at(part, i))
		case u.isUnread(c):
			r.add(m, u.t.at(part, i))
		}
	}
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

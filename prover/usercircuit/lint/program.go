package lint

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// A table may be a general machine whose preprocessed columns hold a program. The switch of an operation is a preprocessed
// column, or a linear combination such as 1 - isAdd. A switch is idle if it is zero on every row. A product of two switches
// that are never on together is not idle, because that is how guards exclude each other by mistake.

const allowForOtherPrograms = "if the table serves other programs too, mark this as intended; otherwise correct the preprocessed values"

var (
	unusedConstraint = mistake{
		UnusedByProgram, Warning, "{} applies to no row, because the preprocessed values never turn its guard on",
		"with these values, " + violationIsAccepted, allowForOtherPrograms,
	}
	unusedMessage = mistake{
		UnusedByProgram, Warning, "in {}, a message has the count 0, because the preprocessed values never turn it on",
		"with these values, its fields can have values that no other table knows", allowForOtherPrograms,
	}
	unusedColumn = mistake{
		UnusedByProgram, Warning, "the preprocessed values never turn on what reads {}",
		"with these values, the prover can put any values there", allowForOtherPrograms,
	}
)

// usageOfOtherPrograms returns what the rows would use if the idle switches could be on. It returns nil if there
// is no idle switch, or if the reserve is used up.
func (t *table) usageOfOtherPrograms() (u *usage) {
	if len(t.preprocessed) == 0 {
		return nil
	}
	general := t.withFreeSwitches()
	if general == nil {
		return nil
	}
	general.work = &budget{left: t.work.reserve.left, reserve: &budget{}}
	u = general.findUsage()
	t.work.reserve.spend(int(general.work.spent))
	if !u.complete {
		return nil
	}
	return u
}

// withFreeSwitches returns a copy of the table in which an unknown periodic column replaces each idle switch, or nil if there is none.
func (t *table) withFreeSwitches() *table {
	general := t.Table
	general.Nodes = slices.Clone(t.Nodes[:t.ownNodes])
	idle := t.idleSwitches()
	isFree := make([]bool, t.ownNodes)
	for id, n := range general.Nodes {
		if !n.Op.Leaf() {
			a, b := operands(n)
			isFree[id] = isFree[a] || isFree[b]
		}
		if idle[id] && !isFree[id] {
			general.Nodes[id], isFree[id] = air.Node{Op: air.OpPeriodic, A: int32(general.Periodic)}, true
			general.Periodic++
		}
	}
	if general.Periodic == t.Periodic {
		return nil
	}
	periodic := make([][]field.Elem, general.Periodic)
	copy(periodic, t.periodic)
	return newTable(&air.Circuit{Field: t.f, Tables: []air.Table{general}}, 0, t.preprocessed, periodic, nil)
}

// idleSwitches marks the linear combinations of preprocessed columns that are zero on every row, but not for all values.
// Such a combination is also zero on a random weighted mean of the rows, so one pass over the values serves all of them.
func (t *table) idleSwitches() []bool {
	idle := t.linearSwitches()
	canBeOn := make([]bool, t.ownNodes)
	onMean, onNoise := make([]field.Elem, t.ownNodes), make([]field.Elem, t.ownNodes)
	for trial := range trials {
		mean := t.meanRows(trial)
		for id, n := range t.Nodes[:t.ownNodes] {
			switch a, b := operands(n); {
			case n.Op == air.OpPrep:
				onMean[id], onNoise[id] = mean[n.A][n.B], t.noise(n, trial)
			case n.Op.Leaf():
				onMean[id], onNoise[id] = n.Value, n.Value
			default:
				onMean[id], onNoise[id] = t.apply(n.Op, onMean[a], onMean[b]), t.apply(n.Op, onNoise[a], onNoise[b])
			}
			idle[id] = idle[id] && onMean[id] == 0
			canBeOn[id] = canBeOn[id] || onNoise[id] != 0
		}
	}
	for id := range idle {
		idle[id] = idle[id] && canBeOn[id]
	}
	return idle
}

// linearSwitches marks the constants, the preprocessed columns and their linear combinations.
func (t *table) linearSwitches() []bool {
	linear := make([]bool, t.ownNodes)
	for id, n := range t.Nodes[:t.ownNodes] {
		if n.Op.Leaf() {
			linear[id] = n.Op == air.OpPrep || n.Op == air.OpConst
			continue
		}
		a, b := operands(n)
		raisesDegree := n.Op == air.OpMul && t.leaves[a] != 0 && t.leaves[b] != 0
		linear[id] = linear[a] && linear[b] && !raisesDegree
	}
	return linear
}

// meanRows returns a mean of the preprocessed rows, and the same mean of their next rows. Its random weights add up to 1.
func (t *table) meanRows(trial int) (mean [2][]field.Elem) {
	f := t.f
	mean = [2][]field.Elem{make([]field.Elem, t.PrepWidth), make([]field.Elem, t.PrepWidth)}
	rest := f.One()
	for row := range t.rows {
		weight := t.noise(air.Node{A: int32(row)}, trial)
		if row == t.rows-1 {
			weight = rest
		}
		rest = f.Sub(rest, weight)
		for next, sums := range mean {
			for c := range sums {
				sums[c] = f.Add(sums[c], f.Mul(weight, t.preprocessedValue((row+next)&(t.rows-1), c)))
			}
		}
	}
	return mean
}

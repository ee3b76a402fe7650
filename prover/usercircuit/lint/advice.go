package lint

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

var unfinishedAdvice = mistake{
	NotChecked, Warning, "the search for free columns and padding entries reached its limit of work", mistakeMayHide, checkSmaller,
}

// advise adds the warnings that concern what a prover can choose freely. It has a budget of its own, so that it
// cannot leave another check unfinished.
func advise(r *reporter, tables []*table, o *Options) {
	work := &budget{left: sharedWork}
	surveys := make([]*survey, len(tables))
	for i, t := range tables {
		surveys[i] = newSurvey(t)
	}
	markReported(r, tables)
	blinding := blindingBuses(r.circuit, o)
	queries := map[*message]bool{}
	for _, b := range collectBuses(tables) {
		sides := newSides(b, surveys)
		sides.checkFields(r, b.local || !blinding[b.name])
		for _, m := range sides.queries() {
			queries[m] = true
		}
	}
	for _, s := range surveys {
		s.checkDuplicates(r)
		s.checkDuplicateQueries(r, queries)
		s.checkForcedGuards(r)
		s.checkSwitches(r, queries)

		work.grant(s.allowance())
		s.checkSatisfiable(r, work)
		s.checkPublics(r, work)
		s.checkPadding(r, work)
		if work.left < 0 {
			r.skip(unfinishedAdvice, s.at(WholeTable, 0))
		}
	}
}

// markReported keeps a constraint that has a finding from getting advice too.
func markReported(r *reporter, tables []*table) {
	for _, f := range r.findings {
		if f.Part != Constraint {
			continue
		}
		for _, k := range f.Indexes {
			tables[f.Table].reported[k] = true
		}
	}
}

// survey says what restricts each main column of a table. Each of its lists takes a few passes over the nodes.
type survey struct {
	*table
	samples []samples // by node
	factors [][]node  // by constraint
	// clauses are the different factors of the constraints. A constraint holds where one of its factors is zero.
	clauses []sharedFactor
	columns []columnFacts // by main column

	// These lists are by node.
	varies  []bool // it reads a main column or a public value
	isFree  []bool // it is a field of a message, and a column that only this field reads can give it any value
	isLoose []bool // it reads a main column that may be a multiplicity
	isBound []bool // it reads a main column that a constraint reads
	isKey   []bool // it may be different on each row, because it reads a fixed column or a counter
	isMade  []bool // it reads a column that the table's constraints compute
}

// sharedFactor is a factor, and the constraints that have it.
type sharedFactor struct {
	node        node
	constraints []int
	// private has the columns that nothing else reads.
	private []int32
}

type columnFacts struct {
	constrained bool // a constraint reads it
	stepped     bool // a constraint reads it in the next row
	defined     bool // it is one side of an equation, whose other side is no single cell
	bit         bool // a constraint says that it is a bit, perhaps under guards
	squared     bool // a constraint squares an expression that reads it, as the S-box of a hash does
	multiplied  bool // a constraint multiplies it by a variable, as it would a flag
}

// owner identifies the only reader of a node. The positive values are the positions of the clauses plus 1, and then the fields.
type owner int32

const (
	noOwner    owner = 0
	manyOwners owner = -1
)

func (o *owner) add(other owner) {
	switch {
	case *o == noOwner:
		*o = other
	case other != noOwner && other != *o:
		*o = manyOwners
	}
}

func newSurvey(t *table) *survey {
	s := &survey{table: t, samples: t.sampleNodes(t.noise), columns: make([]columnFacts, t.Width)}
	s.varies = t.markAbove(func(leaf air.Node) bool { return leaf.Op == air.OpMain || leaf.Op == air.OpPublic })
	s.collectFactors()
	s.describeColumns()
	s.findMultiplied()
	s.findSquared()
	s.isLoose = s.markColumns(func(c columnFacts) bool { return !c.bit && !c.defined && !c.stepped })
	s.findPrivateColumns()
	s.isBound = s.markColumns(func(c columnFacts) bool { return c.constrained })
	s.isMade = s.markColumns(func(c columnFacts) bool { return c.stepped || c.defined })
	s.isKey = t.markAbove(func(leaf air.Node) bool {
		return leaf.Op == air.OpPrep || leaf.Op == air.OpPeriodic || leaf.Op == air.OpMain && s.columns[leaf.B].stepped
	})
	return s
}

func (s *survey) markColumns(wanted func(columnFacts) bool) []bool {
	return s.markAbove(func(leaf air.Node) bool { return leaf.Op == air.OpMain && wanted(s.columns[leaf.B]) })
}

// collectFactors leaves a constraint without factors if its terms cancel.
func (s *survey) collectFactors() {
	s.factors = make([][]node, len(s.Constraints))
	positions := map[class]int{}
	for k, id := range s.Constraints {
		if s.samples[id] == (samples{}) {
			continue
		}
		s.factors[k] = Factors(&s.Table, node(id))
		for _, factor := range s.factors[k] {
			class := s.classOf(factor)
			position, known := positions[class]
			if !known {
				position = len(s.clauses)
				positions[class] = position
				s.clauses = append(s.clauses, sharedFactor{node: factor})
			}
			s.clauses[position].constraints = append(s.clauses[position].constraints, k)
		}
	}
}

// belowFactors marks the nodes that the constraints read.
func (s *survey) belowFactors() []bool {
	marked := make([]bool, len(s.Nodes))
	for _, c := range s.clauses {
		marked[c.node] = true
	}
	s.markBelow(marked)
	return marked
}

func (s *survey) describeColumns() {
	for id, isRead := range s.belowFactors() {
		if n := s.Nodes[id]; isRead && n.Op == air.OpMain {
			s.columns[n.B].constrained = true
			s.columns[n.B].stepped = s.columns[n.B].stepped || n.A > 0
		}
	}
	for _, id := range s.Constraints {
		if flag, found := s.checkedFlag(node(id)); found {
			s.columns[flag.B].bit = true
		}
	}
	for _, c := range s.clauses {
		n := s.Nodes[c.node]
		if n.Op != air.OpSub {
			continue
		}
		for _, sides := range [][2]node{{n.A, n.B}, {n.B, n.A}} {
			if side := s.Nodes[sides[0]]; side.Op == air.OpMain && !s.Nodes[sides[1]].Op.Leaf() {
				s.columns[side.B].defined = true
			}
		}
	}
}

// findMultiplied does not count the product of a guard and an equation as a product of the equation's cells.
func (s *survey) findMultiplied() {
	multiplied := make([]bool, len(s.Nodes))
	for id, isRead := range s.belowFactors() {
		if n := s.Nodes[id]; isRead && n.Op == air.OpMul && !s.isScaled(n) {
			multiplied[id] = true
		}
	}
	for _, factors := range s.factors {
		varying := s.varyingOf(factors)
		for _, id := range varying {
			if _, isFlag := s.flagOf(id); isFlag && len(varying) > 1 {
				multiplied[id] = true
			}
		}
	}
	s.markBelow(multiplied)
	for id, n := range s.Nodes {
		if multiplied[id] && n.Op == air.OpMain {
			s.columns[n.B].multiplied = true
		}
	}
}

func (s *survey) findSquared() {
	squared := s.belowFactors()
	for id, n := range s.Nodes {
		squared[id] = squared[id] && n.Op == air.OpMul && n.A == n.B
	}
	s.markBelow(squared)
	for id, n := range s.Nodes {
		if squared[id] && n.Op == air.OpMain {
			s.columns[n.B].squared = true
		}
	}
}

// checkedFlag returns the main cell that a constraint asserts to be a bit, perhaps in a product with fixed values.
func (s *survey) checkedFlag(constraint node) (leaf air.Node, found bool) {
	x, isBitCheck := s.checkedBit(constraint)
	if !isBitCheck {
		return air.Node{}, false
	}
	varying := s.varyingOf(Factors(&s.Table, x))
	if len(varying) != 1 {
		return air.Node{}, false
	}
	return s.flagOf(varying[0])
}

func (s *survey) varyingOf(factors []node) []node {
	return slices.DeleteFunc(slices.Clone(factors), func(id node) bool { return !s.varies[id] })
}

// findPrivateColumns finds the columns that only one clause or one field reads.
func (s *survey) findPrivateColumns() {
	owners := s.columnOwners()
	lastClause := owner(len(s.clauses))
	for c, o := range owners {
		if noOwner < o && o <= lastClause {
			s.clauses[o-1].private = append(s.clauses[o-1].private, int32(c))
		}
	}
	s.isFree = make([]bool, len(s.Nodes))
	for id, n := range s.Nodes {
		switch {
		case n.Op == air.OpMain:
			s.isFree[id] = owners[n.B] > lastClause
		case isAdditive(n) || s.isScaled(n):
			a, b := operands(n)
			s.isFree[id] = s.isFree[a] || s.isFree[b]
		}
	}
}

// columnOwners returns the only reader of each main column.
func (s *survey) columnOwners() []owner {
	byNode := make([]owner, len(s.Nodes))
	for i, c := range s.clauses {
		byNode[c.node].add(owner(i + 1))
	}
	// The messages on one side of a bus do not restrict each other, so each position of their fields is one reader.
	// Neither do the entries of different buses, so all those that only list columns are one reader.
	type slot struct {
		bus      busID
		position int
		signs    signs
	}
	slots := map[slot]owner{}
	for _, m := range s.messages {
		byNode[m.count].add(manyOwners)
		onlyLists := s.isEntry(m) && s.listsColumns(m)
		for position, id := range m.fields {
			key := slot{s.busOf(m), position, m.signs}
			if onlyLists {
				key = slot{}
			}
			if slots[key] == noOwner {
				slots[key] = owner(len(s.clauses) + len(slots) + 1)
			}
			byNode[id].add(slots[key])
		}
	}
	owners := make([]owner, s.Width)
	for id, n := range slices.Backward(s.Nodes) {
		if n.Op == air.OpMain {
			owners[n.B].add(byNode[id])
		} else if !n.Op.Leaf() {
			a, b := operands(n)
			byNode[a].add(byNode[id])
			byNode[b].add(byNode[id])
		}
	}
	return owners
}

// listsColumns reports whether the fields of a message are different main columns, or fixed.
func (s *survey) listsColumns(m *message) bool {
	listed := map[int32]bool{}
	for _, id := range m.fields {
		if !s.varies[id] {
			continue
		}
		n := s.Nodes[id]
		if n.Op != air.OpMain || listed[n.B] {
			return false
		}
		listed[n.B] = true
	}
	return true
}

// busID has the name of a bus, or the position of a local lookup plus 1.
type busID struct {
	name  string
	local int
}

func (t *table) busOf(m *message) busID {
	if l := &t.Lookups[m.lookup]; l.Kind != air.Local {
		return busID{name: l.Bus}
	}
	return busID{local: m.lookup + 1}
}

// samples are the values of a polynomial at three pseudo-random points. Different polynomials have the same samples with a
// negligible probability.
type samples [3]field.Elem

func (t *table) sampleNodes(leaf func(n air.Node, trial int) field.Elem) []samples {
	all := make([]samples, len(t.Nodes))
	for id, n := range t.Nodes {
		for trial := range all[id] {
			switch {
			case n.Op == air.OpConst:
				all[id][trial] = n.Value
			case n.Op.Leaf():
				all[id][trial] = leaf(n, trial)
			default:
				a, b := operands(n)
				all[id][trial] = t.apply(n.Op, all[a][trial], all[b][trial])
			}
		}
	}
	return all
}

// class is equal for the polynomials that differ only by a constant factor, such as x − y and y − x. The zero polynomial
// has the zero value.
type class samples

func (s *survey) classOf(id node) class {
	values := s.samples[id]
	if values[0] == 0 {
		return class(values)
	}
	inverse := s.f.Inv(values[0])
	return class{s.f.One(), s.f.Mul(values[1], inverse), s.f.Mul(values[2], inverse)}
}

// markAbove marks the nodes that depend on a leaf for which wanted is true.
func (t *table) markAbove(wanted func(leaf air.Node) bool) []bool {
	marked := make([]bool, len(t.Nodes))
	for id, n := range t.Nodes {
		if n.Op.Leaf() {
			marked[id] = wanted(n)
			continue
		}
		a, b := operands(n)
		marked[id] = marked[a] || marked[b]
	}
	return marked
}

// isAdditive reports whether a node is a sum, a difference or a negation.
func isAdditive(n air.Node) bool { return n.Op == air.OpAdd || n.Op == air.OpSub || n.Op == air.OpNeg }

// isScaled reports whether a node is a product with a constant.
func (t *table) isScaled(n air.Node) bool {
	return n.Op == air.OpMul && (t.leaves[n.A] == 0 || t.leaves[n.B] == 0)
}

// flagOf returns the main cell x if a node is x, x − 1 or 1 − x.
func (t *table) flagOf(id node) (leaf air.Node, found bool) {
	n := t.Nodes[id]
	if n.Op != air.OpSub {
		return n, n.Op == air.OpMain
	}
	for _, x := range []node{n.A, n.B} {
		if t.Nodes[x].Op == air.OpMain && t.isComplement(id, x) {
			return t.Nodes[x], true
		}
	}
	return n, false
}

// checkedBit returns x if a constraint says, under any guards, that x is a bit.
func (t *table) checkedBit(id node) (x node, found bool) {
	for range maxProductNodes {
		n := t.Nodes[id]
		switch {
		case n.Op.Leaf():
			return 0, false
		case t.isBitCheck(id):
			if t.isComplement(n.B, n.A) || t.isSquare(n.B, n.A) {
				return n.A, true
			}
			return n.B, true
		case n.Op != air.OpMul:
			return 0, false
		}
		id = n.B // Both builders put a guard on the left.
	}
	return 0, false
}

// guardsOfBitCheck returns the guards of a constraint that checkedBit has recognised.
func (t *table) guardsOfBitCheck(id node) (guards []node) {
	for !t.isBitCheck(id) {
		guards = append(guards, t.Nodes[id].A)
		id = t.Nodes[id].B
	}
	return guards
}

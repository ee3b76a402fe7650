package lint

import (
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// checkSatisfiable finds the constraints that a column of their own can satisfy, whatever their other cells hold. It passes
// over the forms in which such a column is usually intended: a result, the input of a running sum or a hash, and an inverse.
func (s *survey) checkSatisfiable(r *reporter, work *budget) {
	e := &equation{survey: s, work: work, seen: make([]bool, len(s.Nodes))}
	e.values, e.slopes = make([]field.Elem, len(s.Nodes)), make([]field.Elem, len(s.Nodes))
	readsData := s.markAbove(func(leaf air.Node) bool {
		return leaf.Op == air.OpPublic || leaf.Op == air.OpMain && !s.columns[leaf.B].bit
	})
	isAssertion := func(id node) bool {
		_, isFlag := s.flagOf(id)
		return readsData[id] && !isFlag
	}
	report := func(constraint int, example string, column int32) {
		if s.reported[constraint] {
			return
		}
		r.add(mistake{
			AlwaysSatisfiable, Warning, "{} can always be satisfied through a column that nothing else restricts",
			fmt.Sprintf(example, column), "check the range of that column, or assert that it is a bit; if it is a private input, mark this as intended",
		}, s.at(Constraint, constraint))
	}
	for _, c := range s.clauses {
		if len(c.private) == 0 || work.left < 0 {
			continue
		}
		if _, isGuard := s.flagOf(c.node); isGuard {
			for _, k := range c.constraints {
				if slices.ContainsFunc(s.factors[k], isAssertion) {
					report(k, "the prover can turn it off with main column %d", c.private[0])
				}
			}
			continue
		}
		e.load(c.node, c.private)
		if column, found := e.findUnknown(); found {
			report(c.constraints[0], "the prover can choose wrong values for its other cells, and then solve it for main column %d", column)
		}
	}
}

// equation is a factor of a constraint, which is examined for the columns that only it reads.
type equation struct {
	*survey
	work    *budget
	root    node
	order   []node         // the nodes below the root
	private map[int32]bool // the columns that nothing else reads

	// terms has the signs with which each node that is no sum and no constant is added to the root.
	terms map[node]signs

	// These lists are by node.
	seen           []bool
	values, slopes []field.Elem
}

func (e *equation) load(root node, private []int32) {
	e.root, e.order, e.private = root, append(e.order[:0], root), map[int32]bool{}
	for _, column := range private {
		e.private[column] = true
	}
	e.seen[root] = true
	for i := 0; i < len(e.order); i++ {
		n := e.Nodes[e.order[i]]
		if n.Op.Leaf() {
			continue
		}
		a, b := operands(n)
		for _, id := range [2]node{a, b} {
			if !e.seen[id] {
				e.seen[id] = true
				e.order = append(e.order, id)
			}
		}
	}
	slices.Sort(e.order)
	for _, id := range e.order {
		e.seen[id] = false
	}
	e.work.spend(32 * len(e.order))
	e.collectTerms()
}

func (e *equation) collectTerms() {
	e.terms = map[node]signs{e.root: positive}
	for _, id := range slices.Backward(e.order) {
		n, sign := e.Nodes[id], e.terms[id]
		switch {
		case sign == 0:
			continue
		case n.Op == air.OpAdd:
			e.terms[n.A] |= sign
			e.terms[n.B] |= sign
		case n.Op == air.OpSub:
			e.terms[n.A] |= sign
			e.terms[n.B] |= sign.negated()
		case n.Op == air.OpNeg:
			e.terms[n.A] |= sign.negated()
		case n.Op != air.OpConst:
			continue
		}
		delete(e.terms, id)
	}
}

func (e *equation) isPrivate(n air.Node) bool { return n.Op == air.OpMain && e.private[n.B] }

// standsAlone reports whether a private column is one side of the equation.
func (e *equation) standsAlone() bool {
	n := e.Nodes[e.root]
	return n.Op == air.OpSub && (e.isPrivate(e.Nodes[n.A]) || e.isPrivate(e.Nodes[n.B]))
}

// definesResult reports whether the equation only gives a private column its value. A plain difference does not count,
// because it usually serves a comparison, which needs a range check.
func (e *equation) definesResult() bool {
	var count [positive | negative + 1]int
	hasProduct := false
	for id, sign := range e.terms { // any order
		count[sign]++
		hasProduct = hasProduct || e.Nodes[id].Op == air.OpMul
	}
	for id, sign := range e.terms { // any order
		if e.isPrivate(e.Nodes[id]) && count[sign] == 1 {
			return true
		}
	}
	return hasProduct && e.standsAlone()
}

// accumulates reports whether the equation is like the step of a running sum, whose input is private on purpose. Constant
// weights show that the input is a limb instead, which needs a range check.
func (e *equation) accumulates() bool {
	readsNext := slices.ContainsFunc(e.order, func(id node) bool { return e.Nodes[id].Op == air.OpMain && e.Nodes[id].A > 0 })
	for id := range e.terms { // any order
		if e.isScaled(e.Nodes[id]) {
			return false
		}
	}
	return readsNext && !e.standsAlone()
}

// absorbs reports whether the equation adds plain cells to give the input of a hash, whose summand is private on purpose.
func (e *equation) absorbs() bool {
	for id := range e.terms { // any order
		if !e.Nodes[id].Op.Leaf() {
			return false
		}
	}
	isInput := func(id node) bool {
		n := e.Nodes[id]
		return n.Op == air.OpMain && e.columns[n.B].squared && !e.columns[n.B].bit
	}
	root := e.Nodes[e.root]
	return root.Op == air.OpSub && (isInput(root.A) || isInput(root.B)) && !e.standsAlone()
}

// findUnknown returns a private column for which the equation can be solved, although that is probably not intended.
func (e *equation) findUnknown() (column int32, found bool) {
	if e.definesResult() || e.absorbs() {
		return 0, false
	}
	accumulates, testsForZero := e.accumulates(), e.testsForZero()
	if accumulates && e.readsCellsOnce() { // No cell can select then, so a wide sum needs no work for each cell.
		return 0, false
	}
	rows := map[int32]int{}
	for _, id := range e.order {
		if n := e.Nodes[id]; e.isPrivate(n) {
			rows[n.B] |= 1 << n.A
		}
	}
	for _, id := range e.order {
		n := e.Nodes[id]
		// A column that links two rows cannot be chosen for each row separately.
		if !e.isPrivate(n) || rows[n.B] != 1<<n.A || !e.work.spend(16*len(e.order)) {
			continue
		}
		slope, isLinear := e.slopeBy(n, 0)
		if !isLinear {
			continue
		}
		otherSlope, _ := e.slopeBy(n, 1)
		isIntended := accumulates || slope != otherSlope && testsForZero
		if !isIntended || e.selects(n) {
			return n.B, true
		}
	}
	return 0, false
}

// readsCellsOnce reports whether only one path leads from the root to each cell.
func (e *equation) readsCellsOnce() bool {
	nodes, uses := 0, 0
	for _, id := range e.order {
		n := e.Nodes[id]
		if !e.varies[id] {
			continue
		}
		nodes++
		if !n.Op.Leaf() && e.varies[n.A] {
			uses++
		}
		if !n.Op.Leaf() && n.Op != air.OpNeg && e.varies[n.B] {
			uses++
		}
	}
	return uses == nodes-1
}

// testsForZero reports whether only flags and factors are left if all private columns are 0, as in x·inverse = 1 − isZero.
// Such an equation restricts the rows on which the private columns have the coefficient 0, and is meant to.
func (e *equation) testsForZero() bool {
	e.evaluate(func(leaf air.Node) field.Elem {
		if e.isPrivate(leaf) {
			return 0
		}
		return e.noise(leaf, 0)
	})
	for leaf := range e.cellsRead() { // any order
		if leaf.Op == air.OpPublic || !e.isPrivate(leaf) && !e.columns[leaf.B].multiplied {
			return false
		}
	}
	return true
}

// slopeBy returns the coefficient of a cell at one pseudo-random point, and whether the equation is linear in that cell.
func (e *equation) slopeBy(unknown air.Node, trial int) (slope field.Elem, isLinear bool) {
	atZero := e.evaluateAt(unknown, 0, trial)
	slope = e.f.Sub(e.evaluateAt(unknown, e.f.One(), trial), atZero)
	x := e.noise(unknown, trial)
	return slope, slope != 0 && e.evaluateAt(unknown, x, trial) == e.f.Add(atZero, e.f.Mul(slope, x))
}

// selects reports whether the values 0 and 1 of a cell each take other cells out of the equation.
func (e *equation) selects(selector air.Node) bool {
	var read [2]map[air.Node]bool
	for i, value := range []field.Elem{0, e.f.One()} {
		e.evaluateAt(selector, value, 0)
		read[i] = e.cellsRead()
	}
	hasOwnCell := func(own, other map[air.Node]bool) bool {
		for leaf := range own { // any order
			if !other[leaf] {
				return true
			}
		}
		return false
	}
	return hasOwnCell(read[0], read[1]) && hasOwnCell(read[1], read[0])
}

func (e *equation) evaluateAt(unknown air.Node, value field.Elem, trial int) field.Elem {
	return e.evaluate(func(leaf air.Node) field.Elem {
		if leaf == unknown {
			return value
		}
		return e.noise(leaf, trial)
	})
}

func (e *equation) evaluate(leaf func(air.Node) field.Elem) field.Elem {
	for _, id := range e.order {
		switch n := e.Nodes[id]; {
		case n.Op == air.OpConst:
			e.values[id] = n.Value
		case n.Op.Leaf():
			e.values[id] = leaf(n)
		default:
			a, b := operands(n)
			e.values[id] = e.apply(n.Op, e.values[a], e.values[b])
		}
	}
	return e.values[e.root]
}

// cellsRead returns the main cells and the public values by which the last evaluation has a derivative other than zero.
func (e *equation) cellsRead() map[air.Node]bool {
	f, slopes, read := e.f, e.slopes, map[air.Node]bool{}
	slopes[e.root] = f.One()
	for _, id := range slices.Backward(e.order) {
		n, slope := e.Nodes[id], slopes[id]
		slopes[id] = 0
		switch {
		case slope == 0:
		case n.Op == air.OpMain || n.Op == air.OpPublic:
			read[n] = true
		case n.Op == air.OpMul:
			slopes[n.A] = f.Add(slopes[n.A], f.Mul(slope, e.values[n.B]))
			slopes[n.B] = f.Add(slopes[n.B], f.Mul(slope, e.values[n.A]))
		case n.Op == air.OpNeg:
			slopes[n.A] = f.Sub(slopes[n.A], slope)
		case !n.Op.Leaf():
			slopes[n.A] = f.Add(slopes[n.A], slope)
			slopes[n.B] = e.apply(n.Op, slopes[n.B], slope)
		}
	}
	return read
}

// checkSwitches finds the queries that a flag turns off, although no constraint or message depends on that flag.
func (s *survey) checkSwitches(r *reporter, queries map[*message]bool) {
	isUsed := s.findUsedFlags(queries)
	// The query of a value that nothing else reads protects nothing.
	matters := func(id air.NodeID) bool { return s.varies[id] && !s.isFree[id] }
	for _, m := range s.messages {
		if !queries[m] || !slices.ContainsFunc(m.fields, matters) {
			continue
		}
		for _, factor := range Factors(&s.Table, m.count) {
			flag, isFlag := s.flagOf(factor)
			if !isFlag || !s.columns[flag.B].bit || isUsed[flag.B] {
				continue
			}
			r.add(mistake{
				OptionalLookup, Warning, "the prover can turn {} off, because only a bit check restricts its flag",
				fmt.Sprintf("main column %d can disable it on every row, and then its fields can have any values", flag.B),
				"constrain the flag to enable the lookup on the rows that need it, or use a constant or a preprocessed flag",
			}, m.place())
			break
		}
	}
}

// findUsedFlags marks the main columns that have a use besides their own bit checks and the counts of queries. A flag that
// chooses between two queries is used too.
func (s *survey) findUsedFlags(queries map[*message]bool) []bool {
	used := make([]bool, len(s.Nodes))
	for k, id := range s.Constraints {
		x, isBitCheck := s.checkedBit(node(id))
		if isBitCheck && !s.varies[x] {
			continue
		}
		if _, checksFlag := s.checkedFlag(node(id)); !checksFlag {
			used[id] = used[id] || len(s.factors[k]) > 0
			continue
		}
		for _, guard := range s.guardsOfBitCheck(node(id)) {
			used[guard] = used[guard] || guard != x
		}
	}
	forms := make([]signs, s.Width) // positive for x, and negative for 1 − x
	for _, m := range s.messages {
		for _, id := range m.fields {
			used[id] = true
		}
		for _, factor := range Factors(&s.Table, m.count) {
			flag, isFlag := s.flagOf(factor)
			switch {
			case !isFlag || !queries[m]:
				used[factor] = true
			case s.Nodes[factor].Op.Leaf():
				forms[flag.B] |= positive
			default:
				forms[flag.B] |= negative
			}
		}
	}
	s.markBelow(used)
	isUsed := make([]bool, s.Width)
	for id, n := range s.Nodes {
		if n.Op == air.OpMain && (used[id] || forms[n.B] == positive|negative) {
			isUsed[n.B] = true
		}
	}
	return isUsed
}

// checkPublics finds the public values that nothing reads if a flag has the same value on every row, although no
// constraint or message keeps the flag from having it.
func (s *survey) checkPublics(r *reporter, work *budget) {
	flags := s.flagsOfPublics()
	if len(flags) == 0 {
		return
	}
	readBefore := s.columnsRead(func(k int) bool { return len(s.factors[k]) > 0 })
	for _, flag := range flags {
		for bit, value := range []field.Elem{0, s.f.One()} {
			if !work.spend(8*len(s.Nodes) + s.Publics) {
				return
			}
			left := s.sampleNodes(func(leaf air.Node, trial int) field.Elem {
				if leaf.Op == air.OpMain && leaf.B == flag {
					return value
				}
				return s.noise(leaf, trial)
			})
			read := s.columnsRead(func(k int) bool { return left[s.Constraints[k]] != samples{} })
			if read.main[flag] {
				continue
			}
			for i := range s.Publics {
				if readBefore.public[i] && !read.public[i] {
					r.add(mistake{
						OptionalPublic, Warning, "the prover can turn off every constraint that reads {}",
						fmt.Sprintf("if main column %d is %d on every row, any value can be proved", flag, bit),
						"assert the value of that column on the first or the last row",
					}, s.at(PublicValue, i))
				}
			}
		}
	}
}

// flagsOfPublics returns the bits that a constraint reads together with a public value, and that no message reads.
// It omits the tied columns, so that a table with a flag for each public value takes linear time.
func (s *survey) flagsOfPublics() (flags []int32) {
	readsPublic := s.markAbove(func(leaf air.Node) bool { return leaf.Op == air.OpPublic })
	inMessages := s.columnsRead(func(int) bool { return false })
	withPublic := s.columnsRead(func(k int) bool { return readsPublic[s.Constraints[k]] })
	isTied := s.findTiedColumns()
	for c, facts := range s.columns {
		isFlag := facts.bit && facts.multiplied
		if isFlag && withPublic.main[c] && !inMessages.main[c] && !isTied[c] {
			flags = append(flags, int32(c))
		}
	}
	return flags
}

// findTiedColumns marks the main columns of the linear constraints on several columns, whose guards are fixed.
// No value of one column makes such a constraint vanish.
func (s *survey) findTiedColumns() []bool {
	onlyColumn, nonlinear := make([]owner, len(s.Nodes)), make([]bool, len(s.Nodes))
	for id, n := range s.Nodes {
		if n.Op == air.OpMain {
			onlyColumn[id] = owner(n.B + 1)
		} else if !n.Op.Leaf() {
			a, b := operands(n)
			onlyColumn[id] = onlyColumn[a]
			onlyColumn[id].add(onlyColumn[b])
			nonlinear[id] = nonlinear[a] || nonlinear[b] || n.Op == air.OpMul && s.varies[a] && s.varies[b]
		}
	}
	return s.columnsRead(func(k int) bool {
		id := s.Constraints[k]
		return len(s.factors[k]) > 0 && !nonlinear[id] && onlyColumn[id] == manyOwners
	}).main
}

// columnSet marks main columns and public values by their indexes.
type columnSet struct{ main, public []bool }

// columnsRead returns what the messages and some of the constraints read.
func (s *survey) columnsRead(includes func(constraint int) bool) columnSet {
	marked := make([]bool, len(s.Nodes))
	for k, id := range s.Constraints {
		marked[id] = marked[id] || includes(k)
	}
	for _, m := range s.messages {
		marked[m.count] = true
		for _, id := range m.fields {
			marked[id] = true
		}
	}
	s.markBelow(marked)
	read := columnSet{make([]bool, s.Width), make([]bool, s.Publics)}
	for id, n := range s.Nodes {
		switch {
		case marked[id] && n.Op == air.OpMain:
			read.main[n.B] = true
		case marked[id] && n.Op == air.OpPublic:
			read.public[n.A] = true
		}
	}
	return read
}

package lint

import (
	"cmp"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// index describes a table for the analyses of expressions of any size. Its size is linear in the size of the table.
type index struct {
	parents   [][]node          // by node: the operations within the factors of constraints that read it
	factorOf  map[node][]int32  // the constraints of each factor
	leavesOf  map[column][]node // within these factors
	readsNext []bool            // by constraint
	// carriers has the counts, without their signs, of up to two messages whose fields read a column.
	carriers map[column][]node
	roles    map[cell]role // in the constraints

	// bits marks the nodes that a constraint without guards asserts to be bits. oneHot has, for each of them,
	// the constraints that allow at most one 1 among it and other bits.
	bits       map[node]bool
	bitColumns map[column]bool
	oneHot     map[node][]int
}

// facts describe an expression.
type facts struct {
	// shape is equal for expressions that differ only in their columns and constants.
	shape                uint64
	size                 uint8 // the nodes of its tree, up to longSum
	onlyFlags, readsNext bool
}

// longSum is the size from which a sum is handled as a list of terms.
const longSum = 32

// describeNodes computes the facts of the nodes that lack them.
func (t *table) describeNodes() {
	for id := len(t.facts); id < len(t.Nodes); id++ {
		t.facts = append(t.facts, t.factsOf(node(id)))
	}
}

func (t *table) wideIndex() *index {
	t.describeNodes()
	if t.index == nil {
		t.index = &index{}
		t.indexFactors()
		t.indexCarriers()
		t.indexRoles()
		t.indexBits()
	}
	return t.index
}

func (t *table) factsOf(id node) facts {
	n := t.Nodes[id]
	if n.Op.Leaf() {
		c, isFixed := cellOf(n), t.isFixed(id)
		return facts{shape: mix(uint64(n.Op)<<1 | uint64(c.row)), size: 1, onlyFlags: isFixed || t.uses.flags[c.column], readsNext: !isFixed && c.row > 0}
	}
	left, right := operands(n)
	a, b := t.facts[left], t.facts[right]
	return facts{
		shape: mix(mix(a.shape+uint64(n.Op)) ^ b.shape), size: min(1+a.size+b.size, longSum),
		onlyFlags: a.onlyFlags && b.onlyFlags, readsNext: a.readsNext || b.readsNext,
	}
}

func (t *table) indexFactors() {
	x := t.index
	x.parents, x.readsNext = make([][]node, t.ownNodes), make([]bool, len(t.Constraints))
	x.factorOf, x.leavesOf = map[node][]int32{}, map[column][]node{}
	inFactor := make([]bool, t.ownNodes)
	for k, factors := range t.uses.factors {
		for _, id := range factors {
			inFactor[id] = true
			x.factorOf[id] = append(x.factorOf[id], int32(k))
			x.readsNext[k] = x.readsNext[k] || t.facts[id].readsNext
		}
	}
	t.markBelow(inFactor)
	for id, n := range t.Nodes[:t.ownNodes] {
		switch a, b := operands(n); {
		case !inFactor[id] || t.isFixed(node(id)):
		case n.Op.Leaf():
			c := cellOf(n).column
			x.leavesOf[c] = append(x.leavesOf[c], node(id))
		default:
			x.parents[a] = append(x.parents[a], node(id))
			x.parents[b] = append(x.parents[b], node(id))
		}
	}
}

func (t *table) indexCarriers() {
	merge := func(list []node, counts ...node) []node {
		for _, count := range counts {
			if len(list) < 2 {
				list = appendNew(list, count)
			}
		}
		return list
	}
	byNode := make([][]node, t.ownNodes)
	for _, m := range t.messages {
		for _, id := range m.fields {
			byNode[id] = merge(byNode[id], t.unsigned(m.count))
		}
	}
	carriers := map[column][]node{}
	for id, counts := range slices.Backward(byNode) {
		switch n := t.Nodes[id]; {
		case n.Op == air.OpMain:
			c := cellOf(n).column
			carriers[c] = merge(carriers[c], counts...)
		case !n.Op.Leaf():
			a, b := operands(n)
			byNode[a] = merge(byNode[a], counts...)
			byNode[b] = merge(byNode[b], counts...)
		}
	}
	t.index.carriers = carriers
}

// below returns a node and the nodes that it reaches through those that opens accepts. A node precedes its operands.
func (t *table) below(top node, opens func(node) bool) []node {
	nodes, seen := []node{top}, map[node]bool{top: true}
	for i := 0; i < len(nodes); i++ {
		n := t.Nodes[nodes[i]]
		if n.Op.Leaf() || !opens(nodes[i]) {
			continue
		}
		a, b := operands(n)
		for _, id := range []node{a, b} {
			if !seen[id] {
				seen[id] = true
				nodes = append(nodes, id)
			}
		}
	}
	t.work.spend(2 * workPerEntry * len(nodes))
	slices.SortFunc(nodes, func(a, b node) int { return cmp.Compare(b, a) })
	return nodes
}

// term is a multiple of a node.
type term struct {
	coefficient field.Elem
	node        node
}

// termsOf writes an expression as a constant and a linear combination of nodes that are fixed, or are not linear operations.
func (t *table) termsOf(sum node) (terms []term, constant field.Elem) {
	f := t.f
	isConstant := func(id node) bool { return t.Nodes[id].Op == air.OpConst }
	isLinear := func(id node) bool {
		n := t.Nodes[id]
		return !n.Op.Leaf() && !t.isFixed(id) && (n.Op != air.OpMul || isConstant(n.A) || isConstant(n.B))
	}
	coefficients := map[node]field.Elem{sum: f.One()}
	add := func(id node, c field.Elem) { coefficients[id] = f.Add(coefficients[id], c) }
	for _, id := range t.below(sum, isLinear) {
		switch n, c := t.Nodes[id], coefficients[id]; {
		case c == 0:
		case isConstant(id):
			constant = f.Add(constant, f.Mul(c, n.Value))
		case !isLinear(id):
			terms = append(terms, term{c, id})
		case n.Op == air.OpNeg:
			add(n.A, f.Neg(c))
		case n.Op != air.OpMul:
			add(n.A, c)
			add(n.B, t.apply(n.Op, 0, c))
		case isConstant(n.A):
			add(n.B, f.Mul(c, t.Nodes[n.A].Value))
		default:
			add(n.A, f.Mul(c, t.Nodes[n.B].Value))
		}
	}
	return terms, constant
}

// scope says which cells a neighbourhood has besides those of its expression. A scope other than allRelated omits
// constraints, so it can show a bound, but its examples may be impossible.
type scope uint8

const (
	ownCells    scope = iota
	relatedBits       // the asserted bits and public values that share factors with them, and with each other
	nearCells         // the cells that share a factor with one of the expression's cells
	allRelated        // as in relatedCells
)

// neighbourhood has the cells of an expression of any size, the cells of a scope around them, and
// the constraints that read them. Each node is visited once for each shift, so the work is linear.
type neighbourhood struct {
	t         *table
	scope     scope
	cells     []cell // those of the expression come first
	own       int
	top       int32
	instances []instance

	hasCell           map[cell]bool
	hasInstance       map[instance]bool
	climbed, included map[placed]bool
	inside            map[placed]bool
	ownColumns        map[column]bool
	onlyBits          map[node]bool
}

func (t *table) newNeighbourhood(target node, scope scope) *neighbourhood {
	h := &neighbourhood{
		t: t, scope: scope, hasCell: map[cell]bool{}, hasInstance: map[instance]bool{}, climbed: map[placed]bool{},
		included: map[placed]bool{}, inside: map[placed]bool{}, ownColumns: map[column]bool{}, onlyBits: map[node]bool{},
	}
	h.include(placed{target, 0})
	h.own, h.top = len(h.cells), topRow(h.cells)
	for _, c := range h.cells {
		h.ownColumns[c.column] = true
	}
	for i := 0; i < len(h.cells) && scope != ownCells; i++ {
		if h.cells[i].op == air.OpMain && (scope != nearCells || i < h.own) {
			h.addReaders(h.cells[i], true)
		}
	}
	for _, c := range h.cells {
		h.addReaders(c, false)
	}
	return h
}

// relates reports whether the scope has the cells of a factor, if its constraint reads a known cell in the factor reader.
func (h *neighbourhood) relates(factor, reader node) bool {
	switch h.scope {
	case relatedBits:
		return h.hasOnlyBits(factor) && h.hasOnlyBits(reader)
	case nearCells:
		return factor == reader
	}
	return factor == reader || h.t.facts[factor].onlyFlags
}

// hasOnlyBits reports whether each main column of an expression is an asserted bit, or is read by the neighbourhood's expression.
func (h *neighbourhood) hasOnlyBits(id node) bool {
	n := h.t.Nodes[id]
	if n.Op.Leaf() {
		c := cellOf(n).column
		return n.Op != air.OpMain || h.ownColumns[c] || h.t.index.bitColumns[c]
	}
	only, known := h.onlyBits[id]
	if !known {
		h.t.work.spend(workPerEntry)
		a, b := operands(n)
		only = h.hasOnlyBits(b) && h.hasOnlyBits(a)
		h.onlyBits[id] = only
	}
	return only
}

// include adds the cells of an expression.
func (h *neighbourhood) include(p placed) {
	if h.included[p] || h.t.isFixed(p.node) || !h.t.work.spend(workPerEntry) {
		return
	}
	h.included[p] = true
	n := h.t.Nodes[p.node]
	if !n.Op.Leaf() {
		a, b := operands(n)
		h.include(placed{a, p.shift})
		h.include(placed{b, p.shift})
	} else if c := cellOf(n).shifted(p.shift); !h.hasCell[c] {
		h.hasCell[c] = true
		h.cells = append(h.cells, c)
	}
}

// addReaders adds the constraints that read a cell, and with withRelated also the cells that they relate to it.
func (h *neighbourhood) addReaders(c cell, withRelated bool) {
	for _, leaf := range h.t.index.leavesOf[c.column] {
		if shift := c.row - cellOf(h.t.Nodes[leaf]).row; shift >= -1 {
			h.climb(placed{leaf, shift}, withRelated)
		}
	}
}

func (h *neighbourhood) climb(p placed, withRelated bool) {
	x := h.t.index
	if h.climbed[p] || !h.t.work.spend(workPerEntry*(1+len(x.factorOf[p.node])+len(x.parents[p.node]))) {
		return
	}
	h.climbed[p] = true
	for _, k := range x.factorOf[p.node] {
		if p.shift > h.top && x.readsNext[k] {
			continue
		}
		if in := (instance{k, p.shift}); !h.hasInstance[in] {
			h.hasInstance[in] = true
			h.instances = append(h.instances, in)
		}
		for _, factor := range h.t.uses.factors[k] {
			if withRelated && h.relates(factor, p.node) {
				h.include(placed{factor, p.shift})
			}
		}
	}
	for _, parent := range x.parents[p.node] {
		h.climb(placed{parent, p.shift}, withRelated)
	}
}

// contains reports whether the neighbourhood has all cells of an expression.
func (h *neighbourhood) contains(p placed) bool {
	n := h.t.Nodes[p.node]
	switch {
	case h.t.isFixed(p.node) || h.included[p]:
		return true
	case n.Op.Leaf():
		return h.hasCell[cellOf(n).shifted(p.shift)]
	}
	inside, known := h.inside[p]
	if !known {
		h.t.work.spend(workPerEntry)
		a, b := operands(n)
		inside = h.contains(placed{b, p.shift}) && h.contains(placed{a, p.shift})
		h.inside[p] = inside
	}
	return inside
}

package lint

import (
	"cmp"
	"maps"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// A search by classes handles expressions and constraints of any width. Cells with the same role, such as the flags of
// a sum, form a class. The two cells of a class with the least and the greatest coefficients keep their own values, and
// the others share one value. A long sum then has a few terms, and the copies of a constraint become one constraint.
// All constraints still apply, so an example of the reduced problem is an example of the whole problem.

// role says how expressions use a cell.
type role struct {
	kind      uint64  // a hash of the uses, without the magnitudes of their coefficients
	magnitude float64 // of the coefficients
}

func (r role) plus(o role) role { return role{r.kind + o.kind, r.magnitude + o.magnitude} }

// passRoles passes the roles of nodes on to their cells. A node must precede its operands.
func (t *table) passRoles(nodes []node, roles map[node]role) map[cell]role {
	byCell := map[cell]role{}
	pass := func(id node, r role, times int64) {
		if times < 0 {
			r.kind = -r.kind
		}
		r.magnitude *= float64(max(times, -times))
		roles[id] = roles[id].plus(r)
	}
	passToFactor := func(id, other node, r role) {
		if n := t.Nodes[other]; n.Op == air.OpConst {
			pass(id, r, t.integer(n.Value))
			return
		}
		r.kind *= mix(uint64(t.leaves[other])) | 1
		pass(id, r, 1)
	}
	for _, id := range nodes {
		switch n, r := t.Nodes[id], roles[id]; {
		case r == role{} || t.isFixed(id):
		case n.Op.Leaf():
			byCell[cellOf(n)] = byCell[cellOf(n)].plus(r)
		case n.Op == air.OpMul:
			passToFactor(n.A, n.B, r)
			passToFactor(n.B, n.A, r)
		case n.Op == air.OpNeg:
			pass(n.A, r, -1)
		case n.Op == air.OpSub:
			pass(n.A, r, 1)
			pass(n.B, r, -1)
		default:
			pass(n.A, r, 1)
			pass(n.B, r, 1)
		}
	}
	return byCell
}

// indexRoles finds the roles of the cells in the constraints. Short factors of one shape give the same role, but each
// long factor gives its own. A flag has no role in the constraints that it only guards.
func (t *table) indexRoles() {
	roles := map[node]role{}
	for k, factors := range t.uses.factors {
		hasBody := slices.ContainsFunc(factors, func(id node) bool { return !t.facts[id].onlyFlags })
		for _, id := range factors {
			switch f := t.facts[id]; {
			case f.size == longSum:
				roles[id] = role{mix(uint64(id)), 1}
			case !f.onlyFlags || !hasBody:
				roles[id] = roles[id].plus(role{mix(t.facts[t.Constraints[k]].shape ^ f.shape), 1})
			}
		}
	}
	nodes := make([]node, t.ownNodes)
	for i := range nodes {
		nodes[i] = node(t.ownNodes - 1 - i)
	}
	t.index.roles = t.passRoles(nodes, roles)
}

// reduction rewrites the expressions of a neighbourhood for the cells that stand for their classes.
type reduction struct {
	*neighbourhood
	standIn   map[cell]cell // for the cells that share the value of another cell
	rewritten map[placed]node
}

// newClassSearch prepares a search for the values of an expression of any size. The result is nil beyond a limit.
// With only the expression's own cells, the search trusts no cell.
func (t *table) newClassSearch(target node, scope scope, found *span) *countSearch {
	x := t.wideIndex()
	r := &reduction{neighbourhood: t.newNeighbourhood(target, scope), standIn: map[cell]cell{}, rewritten: map[placed]node{}}
	own := r.cells[:r.own]
	trusts := func(cell) bool { return false }
	if scope != ownCells {
		trusts = t.trustedCells(target, own, x.carriers)
	}
	r.formClasses(target, trusts)
	hasStandIn := func(c cell) bool {
		_, has := r.standIn[c]
		return has
	}
	cells := slices.DeleteFunc(slices.Clone(r.cells), hasStandIn)
	if len(cells) > maxWindowCells || t.work.left < 0 {
		return nil
	}
	orderForSearch(cells)
	slices.SortStableFunc(cells, func(a, b cell) int { return int(a.row - b.row) }) // The target is then known early.

	s := &countSearch{window: t.newEmptyWindow(r.rewrite(placed{target, 0}), cells), limits: classLimits, foundRange: found, byClasses: true}
	s.countCells = slices.DeleteFunc(slices.Clone(own), hasStandIn)
	s.sameValueCells = make([][]cell, len(cells))
	for _, c := range r.cells {
		if standIn, has := r.standIn[c]; has {
			i := slices.Index(cells, standIn)
			s.sameValueCells[i] = append(s.sameValueCells[i], c)
		}
	}
	for _, c := range cells {
		s.trusted = append(s.trusted, trusts(c))
	}
	r.addClauses(s.window, scope == allRelated)
	if t.work.left < 0 {
		return nil
	}
	return s
}

func (r *reduction) formClasses(target node, trusts func(cell) bool) {
	type class struct {
		op                       air.Op
		row                      int32
		trusted                  bool
		inTarget, asThis, asNext uint64
	}
	t, roles := r.t, r.t.index.roles
	inTarget := t.passRoles(t.below(target, func(node) bool { return true }), map[node]role{target: {1, 1}})
	classes := map[class][]cell{}
	for _, c := range r.cells {
		key := class{c.op, c.row, trusts(c), inTarget[c].kind, roles[cell{c.column, 0}].kind, roles[cell{c.column, 1}].kind}
		classes[key] = append(classes[key], c)
	}
	t.work.spend(4 * workPerEntry * len(r.cells))
	for _, members := range classes { // any order
		if len(members) <= 3 {
			continue
		}
		slices.SortFunc(members, func(a, b cell) int {
			return cmp.Or(
				cmp.Compare(inTarget[a].magnitude, inTarget[b].magnitude),
				cmp.Compare(roles[cell{a.column, 0}].magnitude, roles[cell{b.column, 0}].magnitude),
				cmp.Compare(a.index, b.index),
			)
		})
		for _, c := range members[2 : len(members)-1] {
			r.standIn[c] = members[1]
		}
	}
}

// merged has the constraints that differ only in their bodies once they are rewritten.
type merged struct {
	clause
	inside []node
	guards []uint64 // by body: a hash of the other factors of its constraint, before they were rewritten
}

// addClauses gives a window the rewritten constraints.
func (r *reduction) addClauses(w *window, withBodies bool) {
	type key struct {
		shift     int32
		inside    uint64 // a hash
		hasBodies bool
	}
	var all []*merged
	byKey := map[key]*merged{}
	for _, in := range r.instances {
		inside, bodies := r.divideFactors(in)
		if len(bodies) > 0 && !withBodies {
			continue
		}
		guards := hashOf(inside)
		for i, factor := range inside {
			inside[i] = r.rewrite(placed{factor, in.shift})
		}
		k := key{in.shift, hashOf(inside), len(bodies) > 0}
		m := byKey[k]
		if m == nil {
			m = &merged{clause: clause{shift: in.shift}, inside: inside}
			byKey[k], all = m, append(all, m)
		}
		for _, body := range bodies {
			m.bodies, m.guards = append(m.bodies, body), append(m.guards, guards)
		}
	}
	for _, m := range all {
		m.conflicts = r.t.hasConflict(m)
		w.addClause(m.clause, m.inside)
	}
}

func (r *reduction) divideFactors(in instance) (inside, bodies []node) {
	for _, factor := range r.t.uses.factors[in.constraint] {
		if r.contains(placed{factor, in.shift}) {
			inside = append(inside, factor)
		} else {
			bodies = append(bodies, factor)
		}
	}
	return inside, bodies
}

func hashOf(nodes []node) (hash uint64) {
	for _, id := range nodes {
		hash = mix(hash + uint64(id))
	}
	return hash
}

// hasConflict is like search.bodiesMayConflict, for the bodies of one merged clause.
func (t *table) hasConflict(m *merged) bool {
	if !slices.ContainsFunc(m.guards, func(guards uint64) bool { return guards != m.guards[0] }) {
		return false
	}
	firstGuards, shared, nonzero := map[int32]uint64{}, map[int32]bool{}, map[int32]bool{} // by main column
	for i, body := range m.bodies {
		for _, id := range t.below(body, func(node) bool { return t.work.left >= 0 }) {
			n := t.Nodes[id]
			if n.Op != air.OpMain {
				continue
			}
			firstGuards[n.B] = cmp.Or(firstGuards[n.B], m.guards[i])
			shared[n.B] = shared[n.B] || firstGuards[n.B] != m.guards[i]
			nonzero[n.B] = nonzero[n.B] || t.describeBodies().atZero[body] != 0
			if shared[n.B] && nonzero[n.B] {
				return true
			}
		}
	}
	return false
}

// rewrite returns an expression that reads the stand-ins, for the same shift. Equal results are the same node.
func (r *reduction) rewrite(p placed) node {
	t, n := r.t, r.t.Nodes[p.node]
	if id, known := r.rewritten[p]; known {
		return id
	}
	if !t.work.spend(2 * workPerEntry) {
		return t.constant(0)
	}
	var id node
	switch a, b := operands(n); {
	case n.Op.Leaf():
		id = t.intern(r.rewriteLeaf(p))
	case t.isFixed(p.node):
		id = p.node
	case n.Op != air.OpMul && t.facts[p.node].size == longSum:
		id = r.rewriteSum(p)
	default:
		id = t.derive(n.Op, r.rewrite(placed{a, p.shift}), r.rewrite(placed{b, p.shift}))
	}
	r.rewritten[p] = id
	return id
}

func (r *reduction) rewriteLeaf(p placed) air.Node {
	n := r.t.Nodes[p.node]
	standIn, has := r.standIn[cellOf(n).shifted(p.shift)]
	switch {
	case !has:
	case n.Op == air.OpMain || n.Op == air.OpPrep:
		n.B = standIn.index
	default:
		n.A = standIn.index
	}
	return n
}

func (r *reduction) rewriteSum(p placed) node {
	t := r.t
	terms, constant := t.termsOf(p.node)
	coefficients := map[node]field.Elem{}
	for _, term := range terms {
		id := r.rewrite(placed{term.node, p.shift})
		coefficients[id] = t.f.Add(coefficients[id], term.coefficient)
	}
	sum := t.constant(constant)
	for _, id := range slices.Sorted(maps.Keys(coefficients)) {
		sum = t.derive(air.OpAdd, sum, t.derive(air.OpMul, t.constant(coefficients[id]), id))
	}
	return sum
}

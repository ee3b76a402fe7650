package lint

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// columnBits is the size of a hashed set of columns. Only a wider table has columns that share a bit.
const columnBits = 64

// demand has the bodies that an assignment needs to be zero because of the same guards.
type demand struct {
	shift            int32
	guards           []int32 // slots, in rising order
	bodies           []node
	hash             uint64 // of the bodies
	columns, nonzero uint64 // hashed sets of the columns of all bodies, and of those that a row of zeros breaks
}

// exceeds reports whether a demand has a guard that another one lacks.
func (d *demand) exceeds(e *demand) bool {
	return slices.ContainsFunc(d.guards, func(id int32) bool { return !slices.Contains(e.guards, id) })
}

// bodiesMayConflict reports whether the assignment needs bodies to be zero that an honest row never needs together: they
// have unrelated guards, and share a column. Bodies that are zero in a row of zeros do not conflict with each other.
func (s *countSearch) bodiesMayConflict() bool {
	demands, ok := s.demands()
	if !ok {
		return true
	}
	sharesBit := false
	for _, d := range demands {
		for _, e := range demands {
			if d.shift != e.shift || d.nonzero&e.columns == 0 || !d.exceeds(e) || !e.exceeds(d) {
				continue
			}
			if s.t.Width <= columnBits || s.t.sharesColumn(d, e) {
				return true
			}
			sharesBit = true
		}
	}
	// Such an example rests on an assumption, so a search by cells leaves it to the search by classes.
	if sharesBit && !s.byClasses {
		s.hitOtherLimit = true
		return true
	}
	return false
}

// demands returns what the assignment needs. It fails if one clause has a conflict, or if the budget is used up.
func (s *countSearch) demands() (demands []*demand, ok bool) {
	for _, st := range s.stages {
		for _, c := range st.clauses {
			if !s.t.work.spend(len(c.factors) + len(demands)) {
				return nil, false
			}
			if s.hasZeroFactor(c) {
				continue
			}
			if c.conflicts {
				return nil, false
			}
			s.t.work.spend(len(c.bodies))
			guards := slices.DeleteFunc(slices.Clone(c.factors), func(id int32) bool { return s.slots[id].stage == 0 })
			slices.Sort(guards)
			i := slices.IndexFunc(demands, func(d *demand) bool { return d.shift == c.shift && slices.Equal(d.guards, guards) })
			if i < 0 {
				i, demands = len(demands), append(demands, &demand{shift: c.shift, guards: guards})
			}
			demands[i].add(c.bodies, s.t.describeBodies())
		}
	}
	return demands, true
}

func (d *demand) add(nodes []node, b *bodies) {
	d.bodies = append(d.bodies, nodes...)
	for _, body := range nodes {
		d.hash = mix(d.hash + uint64(body))
		d.columns |= b.columns[body]
		if b.atZero[body] != 0 {
			d.nonzero |= b.columns[body]
		}
	}
}

// sharesColumn reports whether a body of d that a row of zeros breaks has a main column of a body of e.
// The result is false once the reserve is used up, and the search by classes then reports its limit.
func (t *table) sharesColumn(d, e *demand) bool {
	b, key := t.describeBodies(), [2]uint64{d.hash, e.hash}
	shared, known := b.shared[key]
	if known {
		return shared
	}
	t.withReserve(func() {
		broken := slices.DeleteFunc(slices.Clone(d.bodies), func(body node) bool { return b.atZero[body] == 0 })
		others := t.mainColumnsOf(e.bodies)
		for column := range t.mainColumnsOf(broken) { // any order
			shared = shared || others[column]
		}
		b.shared[key] = shared
	})
	return shared
}

func (t *table) mainColumnsOf(expressions []node) map[int32]bool {
	columns := map[int32]bool{}
	for _, top := range expressions {
		for _, id := range t.below(top, func(node) bool { return t.work.left >= 0 }) {
			if n := t.Nodes[id]; n.Op == air.OpMain {
				columns[n.B] = true
			}
		}
	}
	return columns
}

// bodies has, for each node, a hashed set of its main columns and its value in a row of zeros.
type bodies struct {
	columns []uint64
	atZero  []field.Elem
	// shared has the results of sharesColumn, by the hashes of both demands.
	shared map[[2]uint64]bool
}

func (t *table) describeBodies() *bodies {
	if t.bodies != nil {
		return t.bodies
	}
	t.bodies = &bodies{make([]uint64, len(t.Nodes)), make([]field.Elem, len(t.Nodes)), map[[2]uint64]bool{}}
	columns, atZero := t.bodies.columns, t.bodies.atZero
	for id, n := range t.Nodes {
		switch {
		case n.Op == air.OpMain:
			columns[id] = 1 << (n.B % columnBits)
		case n.Op == air.OpConst:
			atZero[id] = n.Value
		case n.Op.Leaf():
			atZero[id] = t.noise(n, 0)
		default:
			a, b := operands(n)
			columns[id], atZero[id] = columns[a]|columns[b], t.apply(n.Op, atZero[a], atZero[b])
		}
	}
	return t.bodies
}

package path

import (
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/poseidon2"
)

// run is a question, from which its rows follow: one for each level of a path, and the leaf's.
type run struct {
	index    uint64
	siblings []gadget.Digest // from the leaf up
	leaf     gadget.Digest
	old      gadget.Digest // before an update
	answers  int           // column of the count, on the leaf's row

	// Of a leaf that is appended: the siblings of the one before it.
	oldSiblings []gadget.Digest
}

func (r *run) rows() int { return len(r.siblings) + 1 }

// root is the root over a leaf with these siblings.
func root(index uint64, node gadget.Digest, siblings []gadget.Digest) gadget.Digest {
	for _, sibling := range siblings {
		if index&1 == 0 {
			node = gadget.Node(node, sibling)
		} else {
			node = gadget.Node(sibling, node)
		}
		index /= 2
	}
	return node
}

// runs are questions in their order.
type runs []*run

func (r runs) height() int {
	n := 0
	for i := range r {
		n += r[i].rows()
	}
	return n
}

// fill writes the rows of all runs into m, which begins with zeros, and asks p for their nodes. Both
// sides of a run without update are its one path.
func (r runs) fill(m matrix.Matrix, p *gadget.Permutations, sides ...side) {
	first, at := make([]int, len(r)+1), make([]matrix.Matrix, len(r))
	for i := range r {
		first[i+1] = first[i] + r[i].rows()
		at[i] = m.Rows(first[i], first[i+1])
	}
	p.Chunks(len(r), poseidon2.Lanes, func(from, to int, own *gadget.Permutations) {
		for i := from; i < to; i++ {
			r[i].write(at[i], m.Width)
		}
		for _, s := range sides {
			climbAll(r[from:to], at[from:to], s)
		}
		rows := m.Rows(first[from], first[to])
		own.Expect((rows.Height() - (to - from)) * len(sides))
		askNodes(rows, own, sides...)
	})
}

// write writes all but the nodes and roots.
func (r *run) write(rows matrix.Matrix, width int) {
	num, one := gadget.Field.FromUint, gadget.Field.One()
	depth := len(r.siblings)
	for level := range depth + 1 {
		row := rows.Row(level)
		row[colLevel] = num(uint64(level))
		row[colIndex] = num(r.index >> (depth - level))
		if level < depth {
			below := depth - level - 1
			row[colMore] = one
			row[colBit] = num(r.index >> below & 1)
			copy(row[colSibling:], r.siblings[below][:])
		}
		switch {
		case r.oldSiblings != nil:
			r.writeAppended(row, level)
		case width == growWidth:
			row[colOldBit] = row[colBit]
			copy(row[colOldSibling:], row[colSibling:colCount])
		}
	}
	rows.Row(depth)[r.answers] = one
}

// climbAll writes the nodes of a side from the leaves up, and the roots: of all runs
// together, so that nodes are made many at a time.
func climbAll(r runs, rows []matrix.Matrix, s side) {
	nodes := make([]gadget.Digest, len(r))
	for i := range r {
		if nodes[i] = r[i].leaf; s.node != now.node && r[i].answers == colUpdates {
			nodes[i] = r[i].old
		}
	}
	pairs := make([]field.Elem, 0, len(r)*gadget.StateLen)
	for up := 0; ; up++ {
		pairs = pairs[:0]
		for i := range r {
			level := len(r[i].siblings) - up
			if level < 0 {
				continue
			}
			copy(rows[i].Row(level)[s.node:], nodes[i][:])
			if level > 0 {
				left, right := s.children(rows[i].Row(level-1), nodes[i])
				pairs = append(append(pairs, left[:]...), right[:]...)
			}
		}
		if len(pairs) == 0 {
			break
		}
		above := pairs[:len(pairs)/2]
		gadget.Nodes(above, pairs)
		for i := range r {
			if up < len(r[i].siblings) {
				above = above[copy(nodes[i][:], above):]
			}
		}
	}
	for i := range r {
		for level := range rows[i].Height() {
			copy(rows[i].Row(level)[s.root:], nodes[i][:])
		}
	}
}

// children puts a row's child and its sibling in their order.
func (s side) children(row []field.Elem, child gadget.Digest) (left, right gadget.Digest) {
	sibling := gadget.Digest(row[s.sibling:])
	if row[s.bit] == 0 {
		return child, sibling
	}
	return sibling, child
}

// askNodes asks p what the rows ask of P2.
func askNodes(rows matrix.Matrix, p *gadget.Permutations, sides ...side) {
	for i := range rows.Height() {
		row := rows.Row(i)
		if row[colMore] == 0 {
			continue
		}
		for _, s := range sides {
			p.RecordNode(s.children(row, gadget.Digest(rows.Row(i + 1)[s.node:])))
		}
	}
}

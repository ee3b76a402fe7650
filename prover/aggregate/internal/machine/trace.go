package machine

import (
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// traceRows is the number of rows that are filled together, so that they stay in the cache.
const traceRows = 64

// Trace returns the main columns of a run in 2^logRows rows, which must have space for the code. The
// caller puts the matrix back. The function parallel is a device's For.
func (c *Code) Trace(m Memory, logRows int, parallel func(n int, body func(from, to int))) matrix.Matrix {
	asked := map[uint32]int64{}
	for i := range c.Pack {
		if o := &c.Pack[i]; o.Role == Ask {
			asked[o.entry(m)]++
		}
	}
	t := matrix.Get(1<<logRows, Width)
	size := min(traceRows, t.Height())
	node, _ := UnitNode.offsets(0)
	sponge, _ := UnitSponge.offsets(0)
	fill := func(first int) {
		rows := t.Rows(first, first+size)
		clear(rows.Values)
		place(rows, first, UnitALU, c.ALU, func(row []field.Elem, o *ALU) {
			for i, cell := range [...]Cell{o.A.Cell, o.B, o.C, o.Out.Cell} {
				copy(row[i*Degree:], m[cell][:Degree])
			}
		})
		place(rows, first, UnitPack, c.Pack, func(row []field.Elem, o *Pack) {
			copy(row, m[o.X.Cell][:])
			switch o.Role {
			case Offer:
				row[packIndex], row[packCount] = m[o.Index][0], Field.FromInt(-asked[o.entry(m)])
			case Ask:
				row[packIndex], row[packCount] = m[o.Index][0], Field.One()
			}
		})
		place(rows, first, UnitNode, c.Node, func(row []field.Elem, o *Node) {
			left, right := o.children(m)
			copy(row, left[:])
			copy(row[BlockLen:], right[:])
			row[nodeColumns.Width()] = m[o.Bit][0]
		})
		place(rows, first, UnitSponge, c.Sponge, func(row []field.Elem, o *Sponge) { o.input(m, row) })
		place(rows, first, UnitDot, c.Dot, func(row []field.Elem, o *Dot) { o.fill(m, row) })
		nodeColumns.Fill(rows, node)
		spongeColumns.Fill(rows, sponge)
	}
	parallel(t.Height()/size, func(from, to int) {
		for block := from; block < to; block++ {
			fill(block * size)
		}
	})
	return t
}

// entry is the place of the operation's entry among the entries of all lists.
func (o *Pack) entry(m Memory) uint32 { return o.First + Field.Uint(m[o.Index][0]) }

// place fills in those operations of a unit that lie in rows, which begin at row first of the table.
func place[Op any](rows matrix.Matrix, first int, u Unit, ops []Op, fill func(row []field.Elem, o *Op)) {
	lanes := u.Lanes()
	for i := first * lanes; i < min(len(ops), (first+rows.Height())*lanes); i++ {
		at, _ := u.offsets(i % lanes)
		fill(rows.Row(i/lanes - first)[at:], &ops[i])
	}
}

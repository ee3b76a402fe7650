package tables

import (
	"fmt"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/matrix"
)

// free lists, by table, the cells that no constraint and no message binds: those of rows
// that stand for nothing, and the inverse of a count that is 0. That they are free is
// tested, so the list is exact.
func free(s PruningSize, traces []matrix.Matrix, removed int) map[int]func(row, col int) bool {
	return map[int]func(row, col int) bool{
		TableChain: func(row, col int) bool {
			segment := col >= chainSegment && col < chainInverse
			return segment && row != s.Blocks-1 || col == chainInverse && removed == 0
		},
		TableSlot: func(row, col int) bool {
			return col < slotLeaf && traces[TableSlot].Row(row)[slotReal] == 0 // the id of no transaction
		},
		TableTree: func(row, col int) bool { return row%s.Capacity() == 0 },
		TableSponge: func(row, col int) bool {
			r := traces[TableSponge].Row(row)
			flags := len(r) - 2 // real, last
			return r[flags] == 0 && col < flags
		},
		TableP2:     nil,
		TableRange8: nil,
	}
}

// instance is a range whose blocks have size transactions each, of which the first so
// many are removed.
func instance(s PruningSize, size, removed int) *Input {
	in := &Input{FirstHeight: 0xfffe, Parent: gadget.Digest{1}, FoldIn: gadget.Digest{2}}
	for b := range s.Blocks {
		var block []Transaction
		for i := range size {
			id := gadget.Digest{gadget.Field.FromUint(uint64(b)), gadget.Field.FromUint(uint64(i))}
			block = append(block, Transaction{ID: id, Removed: i < removed})
		}
		in.Blocks = append(in.Blocks, block)
	}
	return in
}

// Every cell of every table is changed, one at a time. Exactly those on the list are free.
func TestEveryCell(t *testing.T) {
	block, blocks := PruningSize{Blocks: 1, Depth: 4}, PruningSize{Blocks: 4, Depth: 4}
	for _, c := range []struct {
		circuitSize   PruningSize
		size, removed int
	}{{block, 11, 6}, {block, 5, 0}, {block, 16, 16}, {blocks, 9, 4}, {blocks, 3, 0}} {
		t.Run(fmt.Sprintf("%d blocks, %d of %d removed", c.circuitSize.Blocks, c.removed, c.size), func(t *testing.T) {
			circuit := Circuit("tampered", c.circuitSize)
			assignment := Fill(c.circuitSize, instance(c.circuitSize, c.size, c.removed))
			assignment.Bind()
			traces, publics, err := assignment.Render(gadget.Tracer{})
			if err != nil {
				t.Fatal(err)
			}
			circuittest.CheckFree(t, circuit, traces, publics, free(c.circuitSize, traces, c.removed))
		})
	}
}

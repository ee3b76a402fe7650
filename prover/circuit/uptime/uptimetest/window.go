package uptimetest

import (
	"fmt"
	"slices"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/uptime/internal/scene"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

const batch = "batch-2x3"

// windowLies start elsewhere than the validator's record ends, or take another's.
func windowLies() []lie {
	start := func(t header.Time) func(*tables.Assignment) {
		return settled(func(rows []tables.Row) { rows[0].Time = t.Elements() })
	}
	lies := []lie{
		{name: "a window that starts earlier", caught: "bus update", filled: start(at(10, 30, 0))},
		{name: "a window that starts later", caught: "bus update", filled: start(at(10, 32, 0))},
		{
			name: "a higher balance to start from", caught: "bus update",
			filled: settled(func(rows []tables.Row) {
				for i := range rows {
					rows[i].Balance = gadget.Field.Add(rows[i].Balance, num(50))
				}
			}),
		},
		{
			name: "another's record", caught: "bus update",
			filled: func(s *tables.Assignment) { s.Rows[0].Header = circuittest.Foreign() },
		},
		{
			name: "the record goes to another place", caught: "bus update",
			bound: func(s *tables.Assignment) {
				in := &s.Input.Windows[0]
				d := tree.RootOf(uint64(in.Place)+1, s.Windows[0].New, in.Path[:])
				publish(tables.PublicAfter, d[:]...)(s)
			},
		},
		{
			name: "the same window twice", caught: "bus update", variant: batch,
			scene: func(s *scene.Scene) { s.Input.Windows[1] = s.Input.Windows[0] },
		},
	}
	return append(lies, both([]lie{
		{
			name: "a start of choice, the record's digest all the same", caught: "bus feed",
			filled: start(at(10, 32, 0)),
			bound: func(s *tables.Assignment) {
				record := s.Input.Windows[0].Record.Elements()
				copy(circuittest.Message(s.Messages, s.Size.OldRecord(0)).Blocks[1][:], record[gadget.DigestLen:])
				s.Windows[0].Old = s.Input.Windows[0].Record.Leaf()
			},
		},
		{
			name: "a start for another's address", caught: "bus feed",
			filled: func(s *tables.Assignment) { s.Rows[len(s.Rows)-s.Size.Rows].Header = circuittest.Foreign() },
			bound: func(s *tables.Assignment) {
				i := len(s.Windows) - 1
				record := &s.Input.Windows[i].Record
				old, next := circuittest.Message(s.Messages, s.Size.OldRecord(i*s.Size.Rows)), circuittest.Message(s.Messages, s.Size.NewRecord(i*s.Size.Rows))
				old.Blocks[0], next.Blocks[0] = record.Address, record.Address
				s.Windows[i].Old, s.Windows[i].New = record.Leaf(), absorb(next)
				rewrite(s, i)
			},
		},
		{
			name: "a record for another's address", caught: "bus feed",
			bound: func(s *tables.Assignment) {
				i := len(s.Windows) - 1
				m := circuittest.Message(s.Messages, s.Size.NewRecord(i*s.Size.Rows))
				m.Blocks[0] = circuittest.Foreign()
				s.Windows[i].New = absorb(m)
				rewrite(s, i)
			},
		},
		{
			name: "a record that keeps its time", caught: "bus feed",
			bound: func(s *tables.Assignment) {
				i := len(s.Windows) - 1
				m := circuittest.Message(s.Messages, s.Size.NewRecord(i*s.Size.Rows))
				m.Blocks[1] = circuittest.Message(s.Messages, s.Size.OldRecord(i*s.Size.Rows)).Blocks[1]
				m.Blocks[1][3] = gadget.Field.Add(m.Blocks[1][3], one)
				s.Windows[i].New = absorb(m)
				rewrite(s, i)
			},
		},
		{
			name: "a record that is no hash", caught: "bus hash",
			bound: func(s *tables.Assignment) {
				i := len(s.Windows) - 1
				s.Windows[i].New = circuittest.Foreign()
				rewrite(s, i)
			},
		},
		{
			name: "an old record that is no hash", caught: "bus hash",
			bound: func(s *tables.Assignment) {
				s.Windows[0].Old = circuittest.Foreign()
				s.Windows[0].Before = tree.RootOf(uint64(s.Input.Windows[0].Place), circuittest.Foreign(), s.Input.Windows[0].Path[:])
				publish(tables.PublicBefore, s.Windows[0].Before[:]...)(s)
			},
		},
	})...)
}

// both tells lies about the small batch as well.
func both(lies []lie) []lie {
	for _, l := range lies {
		l.name, l.variant = l.name+", in a batch", batch
		lies = append(lies, l)
	}
	return lies
}

// absorb is the digest of a record's message as it now is.
func absorb(m *gadget.Message) gadget.Digest {
	return gadget.Hash(gadget.TimetokeLeaf, slices.Concat(m.Blocks[0][:], m.Blocks[1][:])[:m.Length])
}

// capacity is what the sponge of a message starts with.
func capacity(m *gadget.Message) []field.Elem {
	c := m.Domain.Capacity(m.Length)
	return c[:]
}

// relist publishes the digest of the list as it now is.
func relist(s *tables.Assignment) {
	var elems []field.Elem
	for _, block := range circuittest.Message(s.Messages, s.Size.List()).Blocks {
		elems = append(elems, block[:]...)
	}
	d := gadget.Hash(tables.Windows, elems)
	publish(tables.PublicWindows, d[:]...)(s)
}

// rewrite makes the root after a window's new record. Only the last window's can change
// without those that follow.
func rewrite(s *tables.Assignment, i int) {
	in := &s.Input.Windows[i]
	s.Windows[i].After = tree.RootOf(uint64(in.Place), s.Windows[i].New, in.Path[:])
	if i == len(s.Windows)-1 {
		publish(tables.PublicAfter, s.Windows[i].After[:]...)(s)
	}
}

// conclusionLies say in public what the rows do not.
func conclusionLies() []lie {
	foreignAt := func(place int) func(*tables.Assignment) {
		d := circuittest.Foreign()
		return publish(place, d[:]...)
	}
	lies := []lie{
		{name: "another root before", caught: "bus update", bound: foreignAt(tables.PublicBefore)},
		{name: "another root after", caught: "bus update", bound: foreignAt(tables.PublicAfter)},
		{name: "another validator", caught: "table beat", bound: foreignAt(tables.PublicAddress)},
		{name: "another key", caught: "table beat", bound: foreignAt(tables.PublicKey)},
		{name: "another start, in public only", caught: "table beat", bound: publish(tables.PublicStart, num(at(9, 0, 0).Hours()))},

		{name: "another root before a batch", caught: "table beat", variant: batch, bound: foreignAt(tables.PublicBefore)},
		{name: "another root after a batch", caught: "table beat", variant: batch, bound: foreignAt(tables.PublicAfter)},
		{name: "another list", caught: "bus hash", variant: batch, bound: foreignAt(tables.PublicWindows)},
		{
			name: "a list in another order", caught: "bus feed", variant: batch,
			bound: func(s *tables.Assignment) {
				b := circuittest.Message(s.Messages, s.Size.List()).Blocks
				b[0], b[1], b[2], b[3], b[4], b[5] = b[3], b[4], b[5], b[0], b[1], b[2]
				relist(s)
			},
		},
		{
			name: "a window that is none changes the records", caught: "table beat", variant: batch,
			scene: func(s *scene.Scene) { s.Input.Windows = s.Input.Windows[:1] },
			bound: func(s *tables.Assignment) {
				s.Windows[1].After = circuittest.Foreign()
				foreignAt(tables.PublicAfter)(s)
			},
		},
		{
			name: "a window that is none in its last row", caught: "table beat", variant: batch,
			// Nobody feeds the second block of the new record, so it is the hash of the first,
			// and not one full hour has to be credited.
			bound: func(s *tables.Assignment) {
				m := circuittest.Message(s.Messages, s.Size.NewRecord(4))
				m.Blocks = m.Blocks[:1]
				out := gadget.Permute(gadget.State(slices.Concat(m.Blocks[0][:], capacity(m))))
				s.Windows[1].New = gadget.Digest(out[:])
				rewrite(s, 1)
			},
			rendered: func(traces []matrix.Matrix) {
				row := traces[tables.TableBeat].Row(7) // ends with used, start and the root
				row[len(row)-gadget.DigestLen-2] = 0
			},
		},
		{
			name: "the records change between two windows", caught: "table beat", variant: batch,
			bound: func(s *tables.Assignment) { s.Windows[1].Before = circuittest.Foreign() },
		},
	}
	for i := range gadget.DigestLen {
		lies = append(lies, lie{
			name: fmt.Sprintf("a window that is none claims a validator, by element %d", i), caught: "table beat", variant: batch,
			scene: func(s *scene.Scene) { s.Input.Windows = s.Input.Windows[:1] },
			bound: func(s *tables.Assignment) {
				s.Rows[4].Header[i] = one
				circuittest.Message(s.Messages, s.Size.List()).Blocks[3][i] = one
				relist(s)
			},
		})
	}
	return lies
}

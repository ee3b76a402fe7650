package registered

import (
	"math"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/stark/footprint"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/op"
	"rpp-node/prover/system"
)

const (
	// The prover's threads evaluate packetRows rows at a time, and the search for a broken row checkRows.
	// The footprint of a proof includes what longer packets add.
	packetRows, checkRows = 64, 256
	// wideColumns is the number of columns above which a closer prediction is worth the search for the live columns.
	wideColumns = 512
)

// registers predicts the memory in which a device evaluates constraints, beyond the footprint of the proof.
type registers struct {
	// These are the bytes for one row. The search for a broken row holds all columns, and the prover only the live columns.
	checkedRow, provedRow int64
	widest                int // the most columns of a matrix
}

func registersOf(s *system.System) (r registers) {
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		vectors := engine.LiveVectors(s, t)
		r.checkedRow = max(r.checkedRow, field.WordBytes*int64(vectors))
		if columns := t.Width + t.PrepWidth; columns > wideColumns {
			vectors -= max(0, 2*columns-liveColumns(t))
			r.widest = max(r.widest, t.Width, t.PrepWidth)
		}
		r.provedRow = max(r.provedRow, field.WordBytes*int64(vectors))
	}
	return r
}

// recordedBytes is the bound that the log records, in which every thread holds every column. Plans derives the size of
// a job's statement from the recorded figures, so this formula is part of the log's format.
func (r registers) recordedBytes(workers int) int64 {
	return r.checkedRow * int64(checkRows+workers*packetRows)
}

// bytes is the memory that a device needs. The search for a broken row begins only after the prover has ended.
func (r registers) bytes(workers int) int64 {
	if r.widest == 0 {
		return r.recordedBytes(workers)
	}
	most := max(r.checkedRow*checkRows, r.provedRow*int64(workers*packetRows))
	return max(0, most-footprint.RegisterBytes(workers, r.widest))
}

// lifetime is the first and the last constraint that depend on a value. All lookups count as one further constraint.
type lifetime struct{ first, last int32 }

var unread = lifetime{math.MaxInt32, -1}

func (l *lifetime) extend(by lifetime) {
	l.first, l.last = min(l.first, by.first), max(l.last, by.last)
}

// liveColumns bounds the main and preprocessed columns that package packet holds at once. That package evaluates the
// constraints in order, and keeps each group of columns from its first reader to its last reader.
func liveColumns(t *air.Table) (most int) {
	const waitingOutputs = 32 // A column that is itself a constraint stays until so many constraints are folded.
	type group struct {
		matrix     air.Op
		row, index int32
	}
	groups := map[group]lifetime{}
	for id, l := range lifetimes(t) {
		if n := &t.Nodes[id]; l != unread && (n.Op == air.OpMain || n.Op == air.OpPrep) {
			g := group{n.Op, n.A, n.B / op.Group}
			if known, ok := groups[g]; ok {
				l.extend(known)
			}
			groups[g] = l
		}
	}
	changes := make([]int32, len(t.Constraints)+waitingOutputs+2)
	for _, l := range groups {
		changes[l.first] += op.Group
		changes[l.last+waitingOutputs+1] -= op.Group
	}
	live := 0
	for _, change := range changes {
		live += int(change)
		most = max(most, live)
	}
	return most
}

// lifetimes returns the lifetime of each node.
func lifetimes(t *air.Table) []lifetime {
	all := make([]lifetime, len(t.Nodes))
	for i := range all {
		all[i] = unread
	}
	for i, id := range t.Constraints {
		all[id].extend(lifetime{int32(i), int32(i)})
	}
	end := lifetime{int32(len(t.Constraints)), int32(len(t.Constraints))}
	for _, l := range t.Lookups {
		for _, message := range l.Tuples {
			all[message.Count].extend(end)
			if l.Kind == air.Exclusive {
				all[message.Flag].extend(end)
			}
			for _, id := range message.Fields {
				all[id].extend(end)
			}
		}
	}
	for i := len(t.Nodes) - 1; i >= 0; i-- {
		if n := &t.Nodes[i]; !n.Op.Leaf() {
			all[n.A].extend(all[i])
			if n.Op != air.OpNeg {
				all[n.B].extend(all[i])
			}
		}
	}
	return all
}

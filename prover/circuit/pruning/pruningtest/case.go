package pruningtest

import (
	"slices"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/circuit/pruning/internal/tables"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// What must never be proven (and, first, that by which all of it would fall).
const (
	FalseHash       = "a digest of something else"
	UndeclaredDrop  = "an undeclared drop"
	Reordering      = "a reordering"
	OtherRange      = "another range's proof"
	FalseConclusion = "other counts, another digest or another fold"
)

// lie is a recipe. Its functions run where their names say; nil ones are left out.
type lie struct {
	name, caught string
	variant      string // block-16 if empty
	input        func(*tables.Input)
	beforeChain  func(*tables.Assignment)
	afterChain   func(*tables.Assignment)
	bound        func(*tables.Assignment)
	rendered     func(traces []matrix.Matrix)
}

// NegativeCases makes every case anew.
func NegativeCases() []circuittest.Case {
	return circuittest.Build((*lie).tell, []circuittest.Group[lie]{
		{Breaks: FalseHash, Recipes: hashLies()},
		{Breaks: UndeclaredDrop, Recipes: dropLies()},
		{Breaks: Reordering, Recipes: orderLies()},
		{Breaks: OtherRange, Recipes: rangeLies()},
		{Breaks: FalseConclusion, Recipes: conclusionLies()},
	})
}

func (l *lie) tell() circuittest.Case {
	name := l.variant
	if name == "" {
		name = "block-16"
	}
	v, err := pruning.VariantByName(name)
	circuittest.Must(l.name, err)
	in := honest(v)
	circuittest.Step(l.input, in)
	shape := tables.PruningSize{Blocks: v.Blocks, Depth: v.Depth}
	truth := tables.Fill(shape, in)
	truth.Bind()

	s := tables.Fill(shape, in)
	circuittest.Step(l.beforeChain, s)
	s.BindChain()
	circuittest.Step(l.afterChain, s)
	s.Conclude()
	circuittest.Step(l.bound, s)
	traces, publics, err := s.Render(gadget.Tracer{})
	circuittest.Must(l.name, err)
	circuittest.Step(l.rendered, traces)
	base := slices.Clone(publics)
	base[pruning.PublicTable] = truth.Publics
	return circuittest.Case{Name: l.name, Caught: l.caught, Variant: name, Traces: traces, Publics: publics, Base: base}
}

// Transactions of the honest blocks: eleven in each, of which five stay.
const transactions = 11

var keptPattern = [transactions]bool{0: true, 3: true, 4: true, 8: true, 10: true}

// honest is the witness that the lies start from. All its blocks have the same pattern.
func honest(v pruning.Variant) *tables.Input {
	w, err := v.Sample(transactions*v.Blocks, 1)
	circuittest.Must(v.Name, err)
	in := &tables.Input{FirstHeight: w.FirstHeight, Parent: w.Parent, FoldIn: w.FoldIn}
	for _, block := range w.Blocks {
		var list []tables.Transaction
		for i, t := range block {
			list = append(list, tables.Transaction{ID: t.ID, Removed: !keptPattern[i]})
		}
		in.Blocks = append(in.Blocks, list)
	}
	return in
}

var (
	num = gadget.Field.FromUint
	one = gadget.Field.One()
)

// pruned is the leaves of the pruned tree of the only block.
func pruned(s *tables.Assignment) []gadget.Digest { return s.Leaves[s.Size.Blocks] }

// recount makes everything that follows from the flags of the only block follow from
// them again: counters, the removed list and the pruned tree.
func recount(s *tables.Assignment) {
	rank, gone := 0, 0
	s.RemovedIDs = nil
	leaves := pruned(s)
	for i := range leaves {
		leaves[i] = gadget.Hash(gadget.EmptyLeaf, nil)
	}
	for i := range s.Slots {
		r := &s.Slots[i]
		r.Rank, r.Kept, r.Gone = num(uint64(rank)), num(uint64(rank)), num(uint64(gone))
		switch {
		case r.Keep == one:
			leaves[rank] = r.Leaf
			rank++
		case r.Real == one:
			s.RemovedIDs = append(s.RemovedIDs, r.ID[:]...)
			gone++
		}
	}
	s.Kept, s.Gone = uint64(rank), uint64(gone)
}

// removeID takes the i-th id out of the removed list.
func removeID(s *tables.Assignment, i int) {
	s.RemovedIDs = slices.Delete(s.RemovedIDs, i*gadget.DigestLen, (i+1)*gadget.DigestLen)
}

// forget takes the message with that id out.
func forget(s *tables.Assignment, id uint64) {
	s.Messages = slices.DeleteFunc(s.Messages, func(m gadget.Message) bool { return m.ID == id })
}

// publish overwrites public values from at on.
func publish(s *tables.Assignment, at int, values ...field.Elem) { copy(s.Publics[at:], values) }

// republish makes d the removed digest and draws the conclusions again.
func republish(s *tables.Assignment, d gadget.Digest) {
	conclude(s, segmentRemoved, tables.PublicRemovedDigest, d)
}

// Blocks of the segment's message.
const (
	segmentPrevious = 1
	segmentRemoved  = 3
)

// conclude publishes d at a place of the public values and of the segment, and draws the
// conclusions again.
func conclude(s *tables.Assignment, block, public int, d gadget.Digest) {
	last := &s.Chain[len(s.Chain)-1]
	segment := circuittest.Message(s.Messages, tables.MessageSegment)
	segment.Blocks[block] = d
	last.Segment = circuittest.Absorb(segment)
	fold := circuittest.Message(s.Messages, tables.MessageFold)
	fold.Blocks[1] = last.Segment
	out := circuittest.Absorb(fold)
	publish(s, public, d[:]...)
	publish(s, tables.PublicFoldOut, out[:]...)
}

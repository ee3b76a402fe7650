package pruningtest

import (
	"math"
	"slices"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/pruning/internal/tables"
)

// rangeLies present one range's pruning as another's.
func rangeLies() []lie {
	const several = "range-4x16"
	reheader := func(s *tables.Assignment, block int, parent, root gadget.Digest) gadget.Digest {
		forget(s, tables.MessageHeader+uint64(block))
		h := gadget.LimbsOfU64(s.Heights[block])
		return s.Say(tables.MessageHeader+uint64(block), gadget.Header, slices.Concat(h[:], parent[:], root[:]))
	}
	return []lie{
		{
			name: "another height, the same header", caught: "table chain",
			bound: func(s *tables.Assignment) {
				h := gadget.LimbsOfU64(s.Heights[0] + 1)
				publish(s, tables.PublicFrom, h[:]...)
				publish(s, tables.PublicTo, h[:]...)
			},
		},
		{
			name: "another height in the row, the same header", caught: "bus feed",
			afterChain: func(s *tables.Assignment) {
				s.Heights[0] += 1 << 8
				s.Chain[0].Height[1] = gadget.Field.Add(s.Chain[0].Height[1], one)
			},
		},
		{
			name: "one block that says it is two", caught: "table chain",
			bound: func(s *tables.Assignment) {
				h := gadget.LimbsOfU64(s.Heights[0] + 1)
				publish(s, tables.PublicTo, h[:]...)
			},
		},
		{
			name: "another header", caught: "bus hash",
			afterChain: func(s *tables.Assignment) { s.Chain[0].Header = circuittest.Foreign() },
		},
		{
			name: "another parent under the same header", caught: "bus feed",
			afterChain: func(s *tables.Assignment) { s.Chain[0].Parent = circuittest.Foreign() },
		},
		{
			name: "a header of another block's transactions", caught: "bus feed",
			afterChain: func(s *tables.Assignment) { s.Chain[0].Header = reheader(s, 0, s.Parent, circuittest.Foreign()) },
		},
		{
			name: "another block's root, with its header", caught: "bus node",
			afterChain: func(s *tables.Assignment) {
				s.Chain[0].Previous = circuittest.Foreign()
				s.Chain[0].Header = reheader(s, 0, s.Parent, circuittest.Foreign())
			},
		},
		{
			name: "the segment of another range", caught: "bus feed",
			bound: func(s *tables.Assignment) {
				m := circuittest.Message(s.Messages, tables.MessageSegment)
				m.Blocks[0][0] = gadget.Field.Add(m.Blocks[0][0], one)
			},
		},
		{
			name: "the segment of another header", caught: "bus feed",
			bound: func(s *tables.Assignment) {
				m := circuittest.Message(s.Messages, tables.MessageSegment)
				m.Blocks[4] = circuittest.Foreign()
			},
		},
		{
			name: "a height whose byte is none", caught: "bus range8",
			beforeChain: func(s *tables.Assignment) { s.Heights[0] |= 1 << 8 },
			afterChain: func(s *tables.Assignment) {
				h := &s.Chain[0].Height
				h[0], h[1] = gadget.Field.Add(h[0], num(1<<8)), gadget.Field.Sub(h[1], one)
			},
		},
		{
			name: "a height whose limb is none", caught: "bus range8",
			// The limb is 2^16 more than it should be, everywhere: row, header, segment, publics.
			afterChain: func(s *tables.Assignment) {
				s.Chain[0].Height[1] = gadget.Field.Add(s.Chain[0].Height[1], num(1<<8))
				m := circuittest.Message(s.Messages, tables.MessageHeader)
				m.Blocks[0][0] = gadget.Field.Add(m.Blocks[0][0], num(1<<16))
				s.Chain[0].Header = circuittest.Absorb(m)
			},
			bound: func(s *tables.Assignment) {
				m := circuittest.Message(s.Messages, tables.MessageSegment)
				for _, limb := range []int{0, gadget.LimbsU64} {
					m.Blocks[0][limb] = gadget.Field.Add(m.Blocks[0][limb], num(1<<16))
				}
				s.Chain[0].Segment = circuittest.Absorb(m)
				publish(s, tables.PublicFrom, m.Blocks[0][0])
				publish(s, tables.PublicTo, m.Blocks[0][0])
				m = circuittest.Message(s.Messages, tables.MessageFold)
				m.Blocks[1] = s.Chain[0].Segment
				out := circuittest.Absorb(m)
				publish(s, tables.PublicFoldOut, out[:]...)
			},
		},
		{
			name: "a broken chain", caught: "table chain", variant: several,
			afterChain: func(s *tables.Assignment) {
				c := s.Chain
				c[2].Parent = circuittest.Foreign()
				c[2].Header = reheader(s, 2, circuittest.Foreign(), c[2].Previous)
				c[3].Parent = c[2].Header
				c[3].Header = reheader(s, 3, c[3].Parent, c[3].Previous)
			},
		},
		{
			name: "two headers in another order than their blocks", caught: "table chain", variant: several,
			beforeChain: func(s *tables.Assignment) { swapBlocks(s) },
			afterChain: func(s *tables.Assignment) {
				swapBlocks(s) // the lists of roots, ids and slots keep the blocks' order
				swapRoots(s)
			},
			bound: func(s *tables.Assignment) {
				swapRoots(s)
				s.Chain[1].Block, s.Chain[2].Block = s.Chain[2].Block, s.Chain[1].Block
				a, b := circuittest.Message(s.Messages, tables.MessageHeader+1), circuittest.Message(s.Messages, tables.MessageHeader+2)
				a.ID, b.ID = b.ID, a.ID
			},
		},
		{
			name: "a gap behind an end that the next row takes back", caught: "table chain", variant: several,
			// Where a row says that it is the end, no height needs to follow.
			beforeChain: func(s *tables.Assignment) {
				for i := range s.Heights[1:] {
					s.Heights[1+i] += 5
				}
			},
			bound: func(s *tables.Assignment) {
				last := s.Chain[3]
				s.Chain[0].End, s.Chain[0].Inverse, s.Chain[0].Segment = one, last.Inverse, last.Segment
				s.Chain[1].End, s.Chain[1].Inverse, s.Chain[1].Segment = gadget.Field.Neg(one), gadget.Field.Neg(last.Inverse), last.Segment
			},
		},
		{
			name: "a height left out", caught: "table chain", variant: several,
			beforeChain: func(s *tables.Assignment) { s.Heights[2]++; s.Heights[3]++ },
		},
		{
			name: "a height twice", caught: "table chain", variant: several,
			beforeChain: func(s *tables.Assignment) { s.Heights[2]--; s.Heights[3]-- },
		},
		{
			name: "heights past 2^64", caught: "table chain", variant: several,
			input: func(in *tables.Input) { in.FirstHeight = math.MaxUint64 - 1 },
		},
		{
			name: "two headers change places", caught: "bus feed", variant: several,
			bound: func(s *tables.Assignment) {
				a, b := circuittest.Message(s.Messages, tables.MessageHeader+1), circuittest.Message(s.Messages, tables.MessageHeader+2)
				a.ID, b.ID = b.ID, a.ID
			},
		},
		{
			name: "the header of a block before the last", caught: "table chain", variant: several,
			bound: func(s *tables.Assignment) { publish(s, tables.PublicHeader, s.Chain[2].Header[:]...) },
		},
		{
			name: "a block numbered twice", caught: "table chain", variant: several,
			bound: func(s *tables.Assignment) { s.Chain[2].Block = one },
		},
		{
			name: "a range that ends early", caught: "table chain", variant: several,
			bound: func(s *tables.Assignment) { s.Chain[1].End = one },
		},
		{
			name: "a root in place of the list of roots", caught: "bus hash", variant: several,
			bound: func(s *tables.Assignment) { conclude(s, segmentPrevious, tables.PublicPrevious, s.Chain[3].Previous) },
		},
	}
}

// swapBlocks exchanges the trees of blocks 1 and 2.
func swapBlocks(s *tables.Assignment) {
	for _, first := range []int{1, s.Size.Blocks + 1} {
		s.Leaves[first], s.Leaves[first+1] = s.Leaves[first+1], s.Leaves[first]
	}
}

// swapRoots exchanges the roots of the second header and the third.
func swapRoots(s *tables.Assignment) {
	a, b := &s.Chain[1], &s.Chain[2]
	a.Previous, b.Previous, a.Pruned, b.Pruned = b.Previous, a.Previous, b.Pruned, a.Pruned
}

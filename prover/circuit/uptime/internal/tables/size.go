package tables

import (
	"math/bits"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/field"
)

// UptimeSize is what a variant fixes of the circuit: so many windows, each of so many rows, both
// powers of two. A window's first row is where it starts; the others have space for a
// heartbeat each.
type UptimeSize struct {
	Windows int
	Rows    int
}

// Heartbeats is the largest number of heartbeats of a window.
func (s UptimeSize) Heartbeats() int { return s.Rows - 1 }

// Batch reports whether the circuit is of several windows. They share what the public
// values say of the chain, and a list says the rest.
func (s UptimeSize) Batch() bool { return s.Windows > 1 }

func (s UptimeSize) height() int { return s.Windows * s.Rows }

// The tables, in the order of the circuit.
const (
	TableBeat = iota // holds all public values
	TableChains
	TableUpdate
	TableSponge
	TableP2
	TableRange8
	tableCount
)

// LogHeights is the log2 of every table's height. A variant has one vector.
func (s UptimeSize) LogHeights() []int {
	return []int{
		TableBeat:   ceilLog2(s.height()),
		TableChains: ceilLog2(s.height() * xmss.RunRows),
		TableUpdate: ceilLog2(s.updateRows()),
		TableSponge: ceilLog2(s.spongeRows()),
		TableP2:     ceilLog2(s.permutations()),
		TableRange8: gadget.Range8LogHeight,
	}
}

func ceilLog2(n int) int { return bits.Len(uint(n - 1)) }

// updateRows is the number of rows of paths: of a signature's leaf and of an anchor for
// each heartbeat, of a record for each window.
func (s UptimeSize) updateRows() int {
	return s.Windows * (s.Heartbeats()*(signature.Depth+1+header.Depth+1) + timetoke.Depth + 1)
}

// Blocks of messages.
var (
	anchorBlocks = blocks(header.AnchorLen)
	recordBlocks = blocks(timetoke.RecordLen)
	entryBlocks  = blocks(entryLen)
)

func blocks(elements int) int { return (elements + gadget.Rate - 1) / gadget.Rate }

func (s UptimeSize) spongeRows() int {
	n := s.Windows * (s.Heartbeats()*anchorBlocks + 2*recordBlocks)
	if s.Batch() {
		n += s.Windows * entryBlocks
	}
	return n
}

// permutations bounds the different permutations of any witness: no two heartbeats need
// share a node.
func (s UptimeSize) permutations() int {
	nodes := s.Heartbeats()*(signature.Depth+header.Depth) + 2*timetoke.Depth
	const encodings = 1 // of a signature's message
	return s.Windows*(nodes+s.Heartbeats()*encodings) + s.spongeRows()
}

// Preprocessed columns of beat.
const (
	prepFirst  = iota // first row of a window
	prepLast          // last row of a window
	prepRow           // the row's number
	prepWindow        // in a batch, the window's number
	prepEnd           // last row of a batch
	prepBatchWidth
	prepWidth = prepWindow // of a single window's table
)

func (s UptimeSize) prepWidth() int {
	if s.Batch() {
		return prepBatchWidth
	}
	return prepWidth
}

func (s UptimeSize) preprocessed() []field.Elem {
	flag := func(v bool) field.Elem {
		if v {
			return gadget.Field.One()
		}
		return 0
	}
	var values []field.Elem
	for i := range s.height() {
		row := []field.Elem{
			prepFirst:  flag(i%s.Rows == 0),
			prepLast:   flag(i%s.Rows == s.Rows-1),
			prepRow:    gadget.Field.FromUint(uint64(i)),
			prepWindow: gadget.Field.FromUint(uint64(i / s.Rows)),
			prepEnd:    flag(i == s.height()-1),
		}
		values = append(values, row[:s.prepWidth()]...)
	}
	return values
}

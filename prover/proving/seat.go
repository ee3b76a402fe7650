package proving

import (
	"rpp-node/prover/driver"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/split"
)

// Entry is a line of a journal: a result of a step, by digests. Clock lets a coordinator detect late participants.
type (
	Entry = split.Entry
	Clock = split.Clock
)

// MaxEntries bounds a journal.
const MaxEntries = split.MaxEntries

// Seat is what a participant has of one proof: traces, rows, subtrees and a journal. If the conductor
// is lost, the seat is good for the next one, or for conducting. The zero value is an empty one.
type Seat struct {
	// Expanded, if set, is shown the traces before anything is made of them.
	Expanded func([]matrix.Matrix)

	seat driver.Seat
}

// Journal lists the results so far, in order. Two participants of one proof and plan who give
// different results for one step and shard can't both be right.
func (s *Seat) Journal() []Entry { return s.seat.Journal }

// Made is the work so far.
func (s *Seat) Made() shard.Work { return s.seat.Made() }

// Release gives the buffers back, and leaves an empty seat.
func (s *Seat) Release() { s.seat.Release() }

// group returns a group without helpers, in which this process has the seat.
func (s *Seat) group(fingerprint [32]byte, chainID uint64, o *Options) *driver.Group {
	g := &driver.Group{Seat: &s.seat, Expanded: s.Expanded, Shares: o.Shares, Clock: o.Clock, Invitation: split.Invitation{Fingerprint: fingerprint, ChainID: chainID}}
	if o.Relay != nil {
		g.Relay = &split.Link{Stream: o.Relay}
	}
	return g
}

package options

import (
	"cmp"
	"io"

	"rpp-node/prover/driver"
	"rpp-node/prover/family"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/spec"
	"rpp-node/prover/split"
)

// Seat is a participant's state for one proof: traces, rows, subtrees and a journal. If the coordinator
// is lost, the state can be used to help the next coordinator, or to coordinate. The zero value is empty.
type Seat struct {
	// Expanded, if set, is shown the traces before anything is made of them.
	Expanded func([]matrix.Matrix)

	state driver.SplitState
}

// Journal lists the results so far, in order. Two participants of one proof and plan who give
// different results for one step and shard can't both be right.
func (s *Seat) Journal() []split.Entry { return s.state.Journal }

// Made is the work so far.
func (s *Seat) Made() shard.Work { return s.state.Made() }

// Release gives the buffers back, and leaves the state empty.
func (s *Seat) Release() { s.state.Release() }

// Help takes part in the proof of a spec, which the other end of a stream coordinates with
// Options.HelpersHaveWitness and the same plan. Of the options it reads those about devices, plan,
// relay, clock and memory.
func (s *Seat) Help(stream io.ReadWriteCloser, k *family.Keys, sp *spec.Spec, witness []byte, o Options) error {
	if err := cmp.Or(required.NonNil("seat", s), required.NonNil("stream", stream)); err != nil {
		return err
	}
	order, err := family.OrderOf(k, sp, witness, o.Device)
	if err != nil {
		return err
	}
	order.Group = HelperGroup(s, &o, sp.Fingerprint, sp.ChainID)
	return order.Help(stream, ForEngine(&o))
}

// HelperGroup returns a group without helpers, in which s is the state of this process.
func HelperGroup(s *Seat, o *Options, fingerprint [32]byte, chainID uint64) *driver.Group {
	g := &driver.Group{State: &s.state, OnTraces: s.Expanded, Shares: o.Shares, Clock: o.Clock, Invitation: split.Invitation{Fingerprint: fingerprint, ChainID: chainID}}
	if o.Relay != nil {
		g.Relay = &split.Link{Stream: o.Relay}
	}
	return g
}

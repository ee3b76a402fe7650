package proving

import (
	"cmp"
	"io"

	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/mask"
	"rpp-node/prover/proving/options"
	"rpp-node/prover/spec"
	"rpp-node/prover/verifier"
)

// Order is a job of a cluster that asks for a proof of a user's own circuit. The caller has
// checked the statement and the traces against the spec.
type Order struct {
	Key       *Custom
	Spec      *spec.Spec
	Statement *verifier.Statement
	Traces    definition.TraceFile
	// TracesInMemory, if set, holds the same file. A participant of a split then needs no copy of the traces,
	// but the file must stay as it is until the Seat is released.
	TracesInMemory []byte
	Seed           *[mask.SeedBytes]byte // of the masks, if the circuit hides
	// OtherBytes is the memory that the process needs for the job beside CustomFootprint.
	OtherBytes int64
}

// Make returns the proof, which it has verified as a voter will. It uses the accelerator of the options
// if a GPU supports the circuit and the memory limit allows it. On the CPU, it chooses frugal mode if only
// that fits the memory limit. It dismisses the helpers if its part of a split does not fit. If the job itself
// rules a valid proof out, the error is an *InvalidWitness that contains no cell's value, and the
// accelerator is not blamed.
func (r *Order) Make(o Options) ([]byte, error) {
	if err := r.check(); err != nil {
		return nil, err
	}
	group, release := options.Group(&o, r.Spec.Fingerprint, r.Spec.ChainID)
	defer release()
	return r.forEngine(group, o.Device).Make(options.ForEngine(&o))
}

// Help is Seat.Help for an order. The other end of the stream runs Make.
func (r *Order) Help(s *Seat, stream io.ReadWriteCloser, o Options) error {
	if err := cmp.Or(r.check(), required.NonNil("seat", s), required.NonNil("stream", stream)); err != nil {
		return err
	}
	group := options.HelperGroup(s, &o, r.Spec.Fingerprint, r.Spec.ChainID)
	return r.forEngine(group, o.Device).Help(stream, options.ForEngine(&o))
}

// check refuses an order that lacks a required field.
func (r *Order) check() error {
	return cmp.Or(r.Key.checkArguments(r.Statement), required.NonZero("statement", r.Statement), required.NonNil("spec", r.Spec))
}

func (r *Order) forEngine(g *driver.Group, dev *device.CPU) *engine.Order {
	file := driver.FileTraces{Source: r.Traces, Sys: r.Key.Sys, LogHeights: r.Statement.LogHeights, Each: dev.For, Mapped: r.Spec.Attached}
	return &engine.Order{
		Key: &engine.Key{Key: r.Key.Key}, Statement: r.Statement, Traces: file.SharedWith(r.TracesInMemory, g),
		Seed: r.Seed, OtherBytes: r.OtherBytes, Group: g,
	}
}

package proving

import (
	"cmp"
	"fmt"
	"io"

	"rpp-node/prover/internal/crew"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
)

// Entry is a line of a journal: a result of a step, by digests. Clock lets a conductor see who is late.
type (
	Entry = crew.Entry
	Clock = crew.Clock
)

// MaxEntries bounds a journal.
const MaxEntries = crew.MaxEntries

// Seat is what a participant has of one proof: traces, rows, subtrees and a journal. If the conductor
// is lost, the seat is good for the next one, or for conducting. The zero value is an empty one.
type Seat struct {
	// Expanded, if set, is shown the traces before anything is made of them.
	Expanded func([]matrix.Matrix)

	seat   crew.Seat
	traces []matrix.Matrix
}

// Journal lists the results so far, in order. Two participants of one proof and plan who give
// different results for one step and shard can't both be right.
func (s *Seat) Journal() []Entry { return s.seat.Journal }

// Made is the work so far.
func (s *Seat) Made() shard.Work {
	if s.seat.Part == nil {
		return shard.Work{}
	}
	return s.seat.Part.Made()
}

// Release gives the buffers back, and leaves an empty seat.
func (s *Seat) Release() {
	s.vacate()
	s.seat = crew.Seat{}
}

// vacate gives the buffers back, but keeps the journal and the count of the work.
func (s *Seat) vacate() {
	if s.seat.Part != nil {
		s.seat.Part.Release()
	}
	putAll(s.traces)
	s.seat.Job, s.traces = nil, nil
}

// take expands a witness, unless the seat has it for that plan.
func (s *Seat) take(k *Keys, p *Prepared, o *Options) error {
	if s.has(o.Plan) {
		return nil
	}
	s.Release()
	w, err := p.expand(k, o.Device, false)
	if err != nil {
		return err
	}
	return s.fill(k.PK, w, o)
}

// has reports whether the seat holds a proof that is cut by this plan.
func (s *Seat) has(plan shard.Plan) bool { return s.seat.Job != nil && s.seat.Job.Plan == plan }

// fill gives an empty seat the traces of a witness.
func (s *Seat) fill(pk *stark.Key, w *stark.Witness, o *Options) error {
	traces := w.Traces
	if s.traces = traces; s.Expanded != nil {
		s.Expanded(traces)
	}
	heights := heightsOf(traces)
	if err := pk.Sys.CheckHeights(heights); err != nil {
		return err
	}
	job := shard.NewJob(pk.Sys, pk.Prep, pk.Programs, heights, w.Publics, o.Plan)
	job.Periodic = w.Periodic
	s.seat = crew.Seat{Job: job, Part: shard.NewParticipant(job, traces, o.Device, shard.Part{Accelerator: o.Accelerator})}
	return nil
}

// Help takes part in the proof of a spec, which the other end of a stream conducts with
// Options.HelpersHaveWitness and the same plan. Of the options it reads those about devices, plan,
// clock and memory.
func (s *Seat) Help(stream io.ReadWriteCloser, k *Keys, sp *spec.Spec, witness []byte, o Options) error {
	p, err := prepareFor(k, sp, witness, o.Device)
	if err != nil {
		return err
	}
	o.Seat = s
	if err := cmp.Or(o.cut(k.PK), fitsAny(k.PK, p.Variant.Heights, &o)); err != nil {
		return err
	}
	link, err := s.join(stream, sp, o.Plan)
	if err != nil {
		return err
	}
	if err := s.take(k, p, &o); err != nil {
		return err
	}
	keep, err := o.admit(k.PK, s.seat.Job.LogHeights)
	if err != nil {
		return err
	}
	keep(stark.StageFold) // the one that leaves the heap least
	return s.seat.Serve(link, o.Clock)
}

// join accepts the invitation to the proof of a spec, which must be cut by the given plan.
func (s *Seat) join(stream io.ReadWriteCloser, sp *spec.Spec, plan shard.Plan) (*crew.Link, error) {
	var held []int
	if s.seat.Part != nil {
		held = s.seat.Part.Holds()
	}
	link := &crew.Link{Stream: stream}
	in, err := accept(link, sp.Fingerprint, sp.ChainID, 0, held)
	if err != nil {
		return nil, err
	}
	if in.Plan != plan { // the memory was admitted for ours
		return nil, fmt.Errorf("%w: the coordinator's plan is %v, want %v", shard.ErrPlan, in.Plan, plan)
	}
	return link, nil
}

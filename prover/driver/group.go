package driver

import (
	"errors"
	"fmt"
	"io"
	"math/bits"

	"rpp-node/prover/internal/crew"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
)

// ErrKey says that a key differs from the key that a spec or a coordinator names.
var ErrKey = errors.New("proving: the key does not match the spec")

// Group is one participant's view of a split proof.
type Group struct {
	Seat    *Seat        // empty or of this very proof; it stays the caller's
	Helpers []*crew.Link // if this participant is the coordinator
	Clock   *crew.Clock
	// Invitation names the key and the chain, and may contain the witness. The driver adds the plan.
	Invitation crew.Invitation
	// Expanded, if set, sees the traces before the seat uses them.
	Expanded func([]matrix.Matrix)
}

// Seat is what a participant holds of one proof. The zero value is an empty seat.
type Seat struct {
	crew.Seat
	witness *stark.Witness
}

// Release gives the buffers back, and leaves an empty seat.
func (s *Seat) Release() {
	s.vacate()
	*s = Seat{}
}

// vacate gives the buffers back, but keeps the journal and the count of the work.
func (s *Seat) vacate() {
	if s.Part != nil {
		s.Part.Release()
	}
	if s.witness != nil {
		PutTraces(s.witness.Traces)
	}
	s.Job, s.witness = nil, nil
}

// TakeSeat loads the witness into the group's seat, unless the seat already has it for the plan of the options.
func (j *Job) TakeSeat(o stark.Options) (*stark.Witness, error) {
	s, k := j.Group.Seat, j.Key
	if s.Job != nil && s.Job.Plan == o.Plan {
		return s.witness, nil
	}
	s.Release()
	w, err := j.Witness(Mode{GPU: o.Accelerator != nil, Split: true})
	if err != nil {
		return nil, err
	}
	if s.witness = w; j.Group.Expanded != nil {
		j.Group.Expanded(w.Traces)
	}
	heights := LogHeights(w.Traces)
	if err := k.Sys.CheckHeights(heights); err != nil {
		return nil, err
	}
	s.Job = shard.NewJob(k.Sys, k.Prep, k.Programs, heights, w.Publics, o.Plan)
	s.Job.Periodic = w.Periodic
	s.Part = shard.NewParticipant(s.Job, w.Traces, o.Device, shard.Part{Accelerator: o.Accelerator})
	return w, nil
}

// cut completes the plan for the group. The shards are the cosets of the trace domain, which are
// independent of each other, unless there are more participants than cosets.
func (j *Job) cut(o *stark.Options) error {
	helpers := len(j.Group.Helpers)
	if o.Frugal {
		return errors.New("proving: Frugal cannot be combined with Helpers or a Seat")
	}
	if o.Plan.LogShards == 0 {
		o.Plan.LogShards = max(j.Key.Sys.FRI.LogBlowup, bits.Len(uint(helpers)))
	}
	if err := o.Plan.Validate(); err != nil {
		return err
	}
	if 1<<o.Plan.LogShards <= helpers {
		return fmt.Errorf("%w: shards: 2^%d, but each of the %d participants needs at least one shard", shard.ErrPlan, o.Plan.LogShards, 1+helpers)
	}
	return nil
}

// invite completes the plan, and asks the helpers into the proof. The caller must dismiss them.
func (j *Job) invite(o *stark.Options) (*crew.Crew, error) {
	if err := j.cut(o); err != nil {
		return nil, err
	}
	in := j.Group.Invitation
	in.Plan = o.Plan
	return crew.Invite(j.Group.Helpers, &in, j.Group.Clock), nil
}

// sendHelpersAway frees the seat and the helpers, which wait for an invitation, of a proof that is not split after all.
func (j *Job) sendHelpersAway(o stark.Options) error {
	helpers, err := j.invite(&o)
	if err == nil {
		helpers.Dismiss()
		j.Group.Seat.vacate()
	}
	return err
}

// Accept waits for an invitation to a proof with the group's key and chain.
func (g *Group) Accept(l *crew.Link, maxWitnessBytes int) (*crew.Invitation, error) {
	var held []int
	if g.Seat.Part != nil {
		held = g.Seat.Part.Holds()
	}
	in, err := crew.Accept(l, maxWitnessBytes, held)
	if err == nil && (in.Fingerprint != g.Invitation.Fingerprint || in.ChainID != g.Invitation.ChainID) {
		err = fmt.Errorf("%w: the coordinator asked for key %x on chain %d", ErrKey, in.Fingerprint, in.ChainID)
	}
	return in, err
}

// Help takes part in the proof that the other end of a stream makes with Prove and the same plan.
func (j *Job) Help(stream io.ReadWriteCloser, o stark.Options) error {
	if err := j.cut(&o); err != nil {
		return err
	}
	link := &crew.Link{Stream: stream}
	switch in, err := j.Group.Accept(link, 0); {
	case err != nil:
		return err
	case in.Plan != o.Plan: // the memory is predicted for our plan
		return fmt.Errorf("%w: the coordinator's plan is %v, want %v", shard.ErrPlan, in.Plan, o.Plan)
	case !Splittable(j.Key.Sys):
		return crew.Decline(link)
	}
	mode := Mode{GPU: j.choose(Mode{GPU: o.Accelerator != nil}).GPU, Split: true}
	_, tidy, err := j.load(mode, mode.apply(o))
	if err != nil {
		return err
	}
	tidy(stark.StageFold) // this stage leaves the heap least room
	return j.Group.Seat.Serve(link, j.Group.Clock)
}

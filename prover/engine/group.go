package engine

import (
	"errors"
	"fmt"
	"io"
	"math/bits"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
)

// A proof that is too slow or too large for one process can be split among several, its participants. The extended
// rows (the rows of the LDE) are divided into equal ranges called shards, and the plan (shard.Plan) says how many there
// are. This file prepares one participant for its role:
//
//   - The coordinator calls Job.Prove and runs the transcript. It chooses the plan (planShards), sends it to the others
//     (invite), and asks them to compute each step of the prover for their shards.
//   - Each other participant is a helper, and calls Job.Help. It accepts the invitation and serves those requests.
//
// Both load the traces into a SplitState (loadState). They store extended rows in blocks, usually of one coset each,
// and their memory limits the number of blocks (maxBlocks).

// SplitState is the data that a participant holds of one proof. It outlives an attempt, so that a later attempt with
// the same plan (division into shards) can continue with it. The zero value is empty.
type SplitState struct {
	split.ParticipantState
	// OnTraces, if set, is called with the traces before they are loaded, and may change them. Release keeps it.
	OnTraces func([]matrix.Matrix)
	witness  *stark.Witness // the participant consumes the traces, so rely only on their widths and heights
	prepared bool           // Job.Prepare has loaded the state, and no attempt has used it
}

// SplitStateIn returns the state in a holder. If the holder is empty, or has a state of the other width, it gets a new one.
func SplitStateIn(h *StateHolder) *SplitState {
	s, ok := h.Held.(*SplitState)
	if !ok {
		h.Release()
		s = new(SplitState)
		h.Held = s
	}
	return s
}

// Progress returns the journal and the work so far.
func (s *SplitState) Progress() ([]split.Entry, shard.Work) { return s.Journal, s.Made() }

// hasLoadedJob reports whether the state is loaded. s.Job, a shard.Job, then describes the proof and its plan.
func (s *SplitState) hasLoadedJob() bool { return s.Job != nil }

// Made counts the rows that the participant has extended and the leaves that it has hashed so far.
func (s *SplitState) Made() shard.Work {
	if s.Participant == nil {
		return shard.Work{}
	}
	return s.Participant.Made()
}

// Release frees the buffers, and empties the state except for OnTraces.
func (s *SplitState) Release() {
	s.freeBuffers()
	*s = SplitState{OnTraces: s.OnTraces}
}

// freeBuffers frees the buffers, but keeps the journal of the proof's steps and the count of the work.
func (s *SplitState) freeBuffers() {
	if s.Participant != nil {
		s.Participant.Release()
	}
	s.Job, s.witness = nil, nil
}

// loadState loads the witness into the state, and returns it. If the state is already loaded for o.Plan, it is
// reused.
//
// The traces come from their owner, e.Traces. To save memory, the owner may let the participant consume them, which
// means to overwrite and free them. A later attempt may need them again, however, so an owner without another copy can
// ask for a handle on the participant (onStateLoaded), through which Reclaim recovers them.
func (e *execution) loadState(o stark.Options) (*stark.Witness, error) {
	s := e.state
	s.prepared = false
	if s.hasLoadedJob() && s.Job.Plan == o.Plan {
		s.Job.Progress = o.Progress
		return s.witness, nil
	}
	// The old participant may hold the only copy of the traces, so take them back before releasing it.
	e.Traces.Reclaim()
	s.Release()
	supplied, w, err := e.supplyWitness(Mode{GPU: o.Accelerator != nil, Split: true}, o.Device)
	if err != nil {
		return nil, err
	}
	if s.OnTraces != nil {
		s.OnTraces(w.Traces)
	}
	return w, e.loadWitness(supplied, w, o)
}

// loadWitness loads an empty state. It does not read the traces unless there is an accelerator.
func (e *execution) loadWitness(supplied AttemptTraces, w *stark.Witness, o stark.Options) error {
	s, k := e.state, e.Key.Key
	err := k.Sys.CheckHeights(LogHeights(w.Traces))
	if err == nil && k.Sys.Hides() && w.Masks == nil {
		err = stark.ErrNoMasks
	}
	if err != nil {
		supplied.discard()
		return err
	}
	s.witness = w
	part := shard.Part{Consume: supplied.Consume, Blocks: e.splitMode(Mode{Frugal: o.Frugal}, o.Plan).Blocks, Accelerator: o.Accelerator}
	if o.Frugal {
		part.Mode = shard.SharedFrugal
	}
	s.Load(shardJob(k, w, o), w.Traces, o.Device, part)
	if supplied.onStateLoaded != nil {
		supplied.onStateLoaded(s.Participant)
	}
	return nil
}

// maxBlocks is the number of blocks of rows that this participant may hold under a plan, or 0 for any number.
func (e *execution) maxBlocks(p shard.Plan) int {
	allowed, _ := e.planner.blocks(p.LogShards)
	return allowed
}

// splitMode returns m with the plan's number of shards and the number of blocks to hold.
func (e *execution) splitMode(m Mode, p shard.Plan) Mode {
	m.LogShards = p.LogShards
	m.Blocks = e.maxBlocks(p)
	// In frugal mode, hold one block even if more would fit. The remaining memory lets an urgent job pause this proof
	// instead of killing it.
	if m.Frugal {
		m.Blocks = 1
	}
	return m
}

// shouldStartFrugal reports whether the coordinator should begin in frugal mode, in which it recomputes rows instead of
// storing them. This is for a new proof whose helpers may join later, but are not there yet. The coordinator must then
// begin with all shards. It does so frugally if it lacks the memory for all blocks, but could finish the proof alone.
func (e *execution) shouldStartFrugal(p shard.Plan) bool {
	helpersMayJoin := e.group.Listener != nil
	if !helpersMayJoin || len(e.group.Helpers) > 0 || e.state.hasLoadedJob() {
		return false
	}
	allowed, all := e.planner.blocks(p.LogShards)
	return allowed < all && e.planner.fitsAlone()
}

// planShards chooses the number of shards if o.Plan has none, and validates the plan.
//
// By default, each coset of the LDE is a shard, because cosets can be computed independently. That number is capped
// at 2^MaxLogShards, and then doubled until every participant can have a shard. At blow-up 2, two participants get 2
// shards, three get 4, and five get 8. On a CPU, the default plan is also even: it gives each shard an equal part of the
// quotient and the openings.
func (e *execution) planShards(o *stark.Options) error {
	helpers := len(e.group.Helpers)
	// Only the coordinator itself may choose frugal mode, which it does after this call (shouldStartFrugal).
	if o.Frugal {
		return errors.New("engine: Frugal cannot be combined with a Group")
	}
	if o.Plan.LogShards == 0 {
		o.Plan.LogShards = max(min(e.Key.Sys.FRI.LogBlowup, MaxLogShards), bits.Len(uint(helpers)))
		o.Plan.Even = o.Accelerator == nil
	}
	// In an earlier attempt, a frugal coordinator may have chosen a plan that is not even, in order to recompute fewer
	// cosets. Keep that choice, because a loaded state is reused only for the same plan.
	if held := e.state.Job; held != nil && held.Plan.LogShards == o.Plan.LogShards {
		o.Plan.Even = o.Plan.Even && held.Plan.Even
	}
	if err := o.Plan.Validate(); err != nil {
		return err
	}
	if 1<<o.Plan.LogShards <= helpers {
		return fmt.Errorf("%w: shards: 2^%d, but each of the %d participants needs at least one shard", shard.ErrPlan, o.Plan.LogShards, 1+helpers)
	}
	return nil
}

// invite sends the helpers an invitation with the plan. The caller must call Dismiss on the result.
func (e *execution) invite(p shard.Plan) *split.Coordinator {
	in := e.Invitation
	in.Plan = p
	var links []*split.Link
	for _, helper := range e.group.Helpers {
		links = append(links, (*split.Link)(helper))
	}
	return split.Invite(links, (*split.Link)(e.group.Relay), e.group.Listener, &in, e.group.Clock)
}

// dismissHelpers ends the split of a proof that is made alone after all. The helpers are waiting for an invitation, so
// it invites and dismisses them. It also frees the state's buffers.
func (e *execution) dismissHelpers(p shard.Plan) {
	e.invite(p).Dismiss()
	e.state.freeBuffers()
}

// AcceptFor waits for an invitation, and returns ErrKey unless it names the key and the chain of want. maxBlocks returns
// how many blocks this participant can hold under a plan, as for split.ParticipantState.Accept.
func (s *SplitState) AcceptFor(want *split.Invitation, l *split.Link, maxWitnessBytes int, maxBlocks func(shard.Plan) int) (*split.Invitation, error) {
	in, err := s.Accept(l, maxWitnessBytes, maxBlocks)
	if err == nil && (in.Fingerprint != want.Fingerprint || in.ChainID != want.ChainID) {
		err = fmt.Errorf("%w: the coordinator asked for key %x on chain %d", ErrKey, in.Fingerprint, in.ChainID)
	}
	return in, err
}

// help implements Job.Help.
func (e *execution) help(stream io.ReadWriteCloser, o stark.Options) error {
	link := &split.Link{Stream: stream}
	in, err := e.state.AcceptFor(&e.Invitation, link, 0 /* maxWitnessBytes */, e.maxBlocks)
	if err != nil {
		return err
	}
	o.Plan.LogShards, o.Plan.Even = in.Plan.LogShards, in.Plan.Even
	// The other fields must match, because the memory prediction assumes our LogCrown, which says how many of the top
	// Merkle levels the coordinator computes.
	if in.Plan != o.Plan {
		return fmt.Errorf("%w: the coordinator's plan is %v, want %v", shard.ErrPlan, in.Plan, o.Plan)
	}
	// The planner may fall back from the GPU to the CPU, or to proving alone. A helper cannot prove alone, so it takes only
	// the choice of processor. If the split does not fit into memory, admitAndLoadState refuses it.
	preferred := e.splitMode(Mode{GPU: o.Accelerator != nil, Split: true}, o.Plan)
	useGPU := e.planner.choose(preferred).GPU
	mode := e.splitMode(Mode{GPU: useGPU, Split: true}, o.Plan)
	_, onStage, err := e.admitAndLoadState(mode, optionsForMode(mode, o))
	if err != nil {
		return err
	}
	onStage(stark.StageFold) // Use the heap limit of the stage that leaves the heap the least memory.
	return e.state.Serve(link, (*split.Link)(e.group.Relay), e.group.Clock)
}

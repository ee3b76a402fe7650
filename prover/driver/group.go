package driver

import (
	"errors"
	"fmt"
	"io"
	"math/bits"

	"rpp-node/prover/internal/hidden"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/split"
	"rpp-node/prover/stark"
)

// A proof that is too slow or too large for one process can be split among several, its participants. The extended
// rows (the rows of the LDE) are divided into equal ranges called shards, and the plan (shard.Plan) says how many there
// are. This file prepares one participant for its role:
//
//   - The coordinator calls Job.Prove and runs the transcript. It chooses the plan (planShards), sends it to the others
//     (invite), and asks them to compute each step of the prover for their shards.
//   - Each other participant is a helper, and calls Job.Help. It accepts the invitation and serves those requests.
//
// Both load the traces into a SplitState (LoadState). They store extended rows in blocks, usually of one coset each,
// and their memory limits the number of blocks (maxBlocks).

// Group is one participant's view of a split proof.
type Group struct {
	State   *SplitState   // must be empty or belong to this proof; the caller owns it
	Helpers []*split.Link // the connections to the helpers, if this participant is the coordinator
	Shares  []int         // if it is not nil, each participant's number of shards, the coordinator's first
	Relay   *split.Link   // if it is not nil, what the coordinator writes there reaches every helper
	Clock   *split.Clock
	// Invitation names the key and the chain, and may contain the witness. The driver adds the plan.
	Invitation split.Invitation
	// OnTraces, if set, is called with the traces before they are loaded into State, and may change them.
	OnTraces func([]matrix.Matrix)
}

// SplitState is the data that a participant holds of one proof. It outlives an attempt, so that a later attempt with
// the same plan (division into shards) can continue with it. The zero value is empty, and Job.LoadState loads it.
type SplitState struct {
	split.ParticipantState
	// Listener, if set, admits helpers to the next proof that this participant coordinates. Release keeps it.
	Listener *Listener
	witness  *stark.Witness // the participant consumes the traces, so rely only on their widths and heights
}

// Listener and Joiner let helpers join a running proof.
type (
	Listener = split.Listener
	Joiner   = split.Joiner
)

// hasLoadedJob reports whether the state is loaded. s.Job, a shard.Job, then describes the proof and its plan.
func (s *SplitState) hasLoadedJob() bool { return s.Job != nil }

// Made counts the rows that the participant has extended and the leaves that it has hashed so far.
func (s *SplitState) Made() shard.Work {
	if s.Participant == nil {
		return shard.Work{}
	}
	return s.Participant.Made()
}

// Release frees the buffers, and empties the state except for Listener.
func (s *SplitState) Release() {
	s.freeBuffers()
	*s = SplitState{Listener: s.Listener}
}

// freeBuffers frees the buffers, but keeps the journal of the proof's steps and the count of the work.
func (s *SplitState) freeBuffers() {
	if s.Participant != nil {
		s.Participant.Release()
	}
	s.Job, s.witness = nil, nil
}

// LoadState loads the witness into Group.State, and returns it. If the state is already loaded for o.Plan, it is
// reused.
//
// The traces come from their owner, j.Traces. To save memory, the owner may let the participant consume them, which
// means to overwrite and free them. A later attempt may need them again, however, so an owner without another copy can
// ask for a handle on the participant (onStateLoaded), through which Reclaim recovers them.
func (j *Job) LoadState(o stark.Options) (*stark.Witness, error) {
	s, k := j.Group.State, j.Key
	if s.hasLoadedJob() && s.Job.Plan == o.Plan {
		s.Job.Progress = o.Progress
		return s.witness, nil
	}
	// The old participant may hold the only copy of the traces, so take them back before releasing it.
	j.Traces.Reclaim()
	s.Release()
	supplied, w, err := j.supplyWitness(Mode{GPU: o.Accelerator != nil, Split: true}, o.Device)
	if err != nil {
		return nil, err
	}
	if j.Group.OnTraces != nil {
		j.Group.OnTraces(w.Traces)
	}
	heights := LogHeights(w.Traces)
	err = k.Sys.CheckHeights(heights)
	if err == nil && k.Sys.Hides() && w.Masks == nil {
		err = stark.ErrNoMasks
	}
	if err != nil {
		supplied.discard()
		return nil, err
	}
	s.witness = w
	blocks := j.splitMode(Mode{Frugal: o.Frugal}, o.Plan).Blocks
	s.Load(shardJob(k, w, o), w.Traces, o.Device, shard.Part{Consume: supplied.Consume, Frugal: o.Frugal, Blocks: blocks, Accelerator: o.Accelerator})
	if supplied.onStateLoaded != nil {
		// The methods that take the traces back are not public, so they are reached through package hidden.
		carrier := s.Participant.(hidden.Carrier)
		holder := hidden.Of(carrier).(traceHolder)
		supplied.onStateLoaded(holder)
	}
	return w, nil
}

// maxBlocks is the number of blocks of rows that this participant may hold under a plan, or 0 for any number.
func (j *Job) maxBlocks(p shard.Plan) int {
	if !j.limitsBlocks() {
		return 0
	}
	return j.ParticipantMemory(p.LogShards).MaxBlocks(j.MemoryLimit)
}

// limitsBlocks reports whether the job has both a memory limit and a prediction to compare it with.
func (j *Job) limitsBlocks() bool { return j.ParticipantMemory != nil && j.MemoryLimit != 0 }

// splitMode returns m with the plan's number of shards and, if memory is limited, the number of blocks to hold.
func (j *Job) splitMode(m Mode, p shard.Plan) Mode {
	m.LogShards = p.LogShards
	if j.limitsBlocks() {
		m.Blocks = j.maxBlocks(p)
		// In frugal mode, hold one block even if more would fit. The remaining memory lets an urgent job pause this proof
		// instead of killing it.
		if m.Frugal {
			m.Blocks = 1
		}
	}
	return m
}

// shouldStartFrugal reports whether the coordinator should begin in frugal mode, in which it recomputes rows instead of
// storing them. This is for a new proof whose helpers may join later, but are not there yet. The coordinator must then
// begin with all shards. It does so frugally if it lacks the memory for all blocks, but could finish the proof alone.
func (j *Job) shouldStartFrugal(p shard.Plan) bool {
	g := j.Group
	if j.Dimensions == nil || len(g.Helpers) > 0 {
		return false
	}
	helpersMayJoin, isLoaded := g.State.Listener != nil, g.State.hasLoadedJob()
	if !helpersMayJoin || isLoaded {
		return false
	}
	blocks := j.maxBlocks(p)
	return blocks > 0 && blocks < j.ParticipantMemory(p.LogShards).Blocks && j.fitsAlone()
}

// planShards chooses the number of shards if o.Plan has none, and validates the plan.
//
// By default, each coset of the LDE is a shard, because cosets can be computed independently. That number is capped
// at 2^MaxLogShards, and then doubled until every participant can have a shard. At blow-up 2, two participants get 2
// shards, three get 4, and five get 8. On a CPU, the default plan is also even: it gives each shard an equal part of the
// quotient and the openings.
func (j *Job) planShards(o *stark.Options) error {
	helpers := len(j.Group.Helpers)
	// Only the coordinator itself may choose frugal mode, which it does after this call (shouldStartFrugal). The error
	// names the options of package proving that lead to a split proof.
	if o.Frugal {
		return errors.New("proving: Frugal cannot be combined with Helpers or a Seat")
	}
	if o.Plan.LogShards == 0 {
		o.Plan.LogShards = max(min(j.Key.Sys.FRI.LogBlowup, MaxLogShards), bits.Len(uint(helpers)))
		o.Plan.Even = o.Accelerator == nil
	}
	// In an earlier attempt, a frugal coordinator may have chosen a plan that is not even, in order to recompute fewer
	// cosets. Keep that choice, because a loaded state is reused only for the same plan.
	if held := j.Group.State.Job; held != nil && held.Plan.LogShards == o.Plan.LogShards {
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
func (j *Job) invite(p shard.Plan) *split.Coordinator {
	in := j.Group.Invitation
	in.Plan = p
	return split.Invite(j.Group.Helpers, j.Group.Relay, j.Group.State.Listener, &in, j.Group.Clock)
}

// dismissHelpers ends the split of a proof that is made alone after all. The helpers are waiting for an invitation, so
// it invites and dismisses them. It also frees the state's buffers.
func (j *Job) dismissHelpers(p shard.Plan) {
	j.invite(p).Dismiss()
	j.Group.State.freeBuffers()
}

// Accept waits for an invitation, and returns ErrKey unless it names the group's key and chain. maxBlocks returns how
// many blocks this participant can hold under a plan, as for split.ParticipantState.Accept.
func (g *Group) Accept(l *split.Link, maxWitnessBytes int, maxBlocks func(shard.Plan) int) (*split.Invitation, error) {
	in, err := g.State.Accept(l, maxWitnessBytes, maxBlocks)
	if err == nil && (in.Fingerprint != g.Invitation.Fingerprint || in.ChainID != g.Invitation.ChainID) {
		err = fmt.Errorf("%w: the coordinator asked for key %x on chain %d", ErrKey, in.Fingerprint, in.ChainID)
	}
	return in, err
}

// Help takes part in the proof that the other end of a stream makes with Prove. The coordinator chooses the shards.
func (j *Job) Help(stream io.ReadWriteCloser, o stark.Options) error {
	link := &split.Link{Stream: stream}
	in, err := j.Group.Accept(link, 0 /* maxWitnessBytes */, j.maxBlocks)
	if err != nil {
		return err
	}
	o.Plan.LogShards, o.Plan.Even = in.Plan.LogShards, in.Plan.Even
	// The other fields must match, because the memory prediction assumes our LogCrown, which says how many of the top
	// Merkle levels the coordinator computes.
	if in.Plan != o.Plan {
		return fmt.Errorf("%w: the coordinator's plan is %v, want %v", shard.ErrPlan, in.Plan, o.Plan)
	}
	// chooseMode may fall back from the GPU to the CPU, or to proving alone. A helper cannot prove alone, so it takes only
	// the choice of processor. If the split does not fit into memory, admitAndLoadState refuses it.
	preferred := j.splitMode(Mode{GPU: o.Accelerator != nil, Split: true}, o.Plan)
	useGPU := j.chooseMode(preferred).GPU
	mode := j.splitMode(Mode{GPU: useGPU, Split: true}, o.Plan)
	_, onStage, err := j.admitAndLoadState(mode, optionsForMode(mode, o))
	if err != nil {
		return err
	}
	onStage(stark.StageFold) // Use the heap limit of the stage that leaves the heap the least memory.
	return j.Group.State.Serve(link, j.Group.Relay, j.Group.Clock)
}

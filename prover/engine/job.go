package engine

import (
	"fmt"
	"io"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// Job is one proof to make, of any kind of circuit. It adds to the STARK prover what its callers have in common: fitting
// the proof into memory, sharing it with other processes, and finding out why it has failed. Prove takes four steps:
//
//  1. It gets a plan: on a CPU or a GPU, alone or split, and frugal or not. A frugal attempt saves memory by
//     recomputing extended rows instead of storing them. In a split, this process is the coordinator, and shares the
//     rows, in ranges called shards, with the helpers of Options.Group.
//  2. It makes an attempt that follows the plan.
//  3. It verifies the proof if a GPU or a helper may have contributed, if the circuit is a user's circuit in a
//     cluster (the policy Tenant), or if Options.OnVerified asks for that.
//  4. If there is no valid proof, it finds the cause (see blame.go).
//
// Key, Statement and Traces are required. An error from one of the job's callbacks ends the job, and is returned unchanged.
type Job struct {
	Key    *Key
	Policy Policy
	// Statement is what the proof shows. If Traces is a GeneratedTraces, it needs only the greatest heights that the
	// traces may have.
	Statement *verifier.Statement
	// Traces supplies the traces for each attempt. The caller releases it after the job.
	Traces Traces
	// Seed is for the masks of a hiding circuit. It must be secret and random.
	Seed *[mask.SeedBytes]byte

	// Plan is set by a caller that has chosen it for the key, and has reserved memory for it. The job then leaves the
	// process's memory settings alone. If Plan is nil, each attempt gets the fastest plan that fits Options.MemoryLimit.
	Plan *ProvingPlan
	// OtherBytes is the part of Options.MemoryLimit that the process needs beside the footprint of the proof.
	OtherBytes int64
	// Invitation names the key and the chain of a split proof, and may contain the witness. The job adds the shards.
	Invitation split.Invitation

	// CheckWitness, if set, may refuse the witness of an attempt before it is proved. It must not read the values in
	// the traces, because an earlier split attempt may have overwritten or freed them.
	CheckWitness func(*stark.Witness) error
	// Explain, if set, searches for the fault of invalid traces before Diagnose does, and returns nil if it finds none.
	// Under the policy BuiltIn, it replaces Diagnose.
	Explain func() error
}

// Prove returns the encoded proof. If the first attempt gives no valid proof, the error says what is to blame (see
// Policy). Finding that out may take a second attempt. Unless the policy is Local, o.Begin is called for the stages of
// that attempt too.
//
// Under the policy Local, the error for invalid traces is that of Diagnose, or wraps stark.ErrContradiction if they have
// been used up. Under the policy Tenant, a job that itself rules a valid proof out gives an *InvalidWitness, which
// contains no cell's value.
func (j *Job) Prove(o Options) ([]byte, error) {
	e := j.begin(o)
	defer e.planner.release()
	proof, err := e.prove(proverOptions(o))
	return proof, j.blameTenant(err)
}

// Help takes part in the proof for which the other end of the stream calls Prove. The options must have a group. The
// coordinator chooses the shards. Closing the stream stops the helper.
func (j *Job) Help(stream io.ReadWriteCloser, o Options) error {
	return j.blameTenant(j.begin(o).help(stream, proverOptions(o)))
}

// LoadState puts the traces into the state of the options' group, for a helper that has accepted its invitation itself.
// It reserves no memory.
func (j *Job) LoadState(o Options) error {
	_, err := j.begin(o).loadState(proverOptions(o))
	return err
}

// execution is the state of one call of a job's method.
type execution struct {
	*Job
	planner planner
	group   *Group      // nil unless the proof is split
	state   *SplitState // of the group
	options Options
	// checkRows checks the traces row by row, and returns nil if they satisfy the circuit. It returns ErrTracesConsumed if
	// the traces no longer exist, which does not end the job.
	checkRows func() error
}

func (j *Job) begin(o Options) *execution {
	e := &execution{Job: j, planner: j.newPlanner(o), group: o.Group, options: o}
	if o.Group != nil {
		e.state = SplitStateIn(o.Group.State)
	}
	e.checkRows = func() error {
		e.planner.release()
		return j.findBrokenRow(o)
	}
	return e
}

// StageHook is called when a stage begins, to keep the process within the memory that was admitted.
type StageHook = func(stark.Stage)

// prove takes the four steps that Job describes.
func (e *execution) prove(o stark.Options) ([]byte, error) {
	// Planning a split changes o. soloOptions has no shards, and is for proving without the group: if the split is ruled
	// out, or if blame repeats the proof.
	soloOptions := o
	want := Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: e.group != nil}
	if want.Split {
		if err := e.planShards(&o); err != nil {
			return nil, err
		}
		if !want.GPU && e.shouldStartFrugal(o.Plan) {
			want.Frugal = true
			// The quotient and the openings normally need only the first cosets of the extended rows, so the other shards
			// are idle in those steps. An even plan spreads that work over all shards, but then reads every coset. A frugal
			// coordinator would have to recompute them all, so it uses an even plan only if the quotient cannot be divided
			// otherwise.
			o.Plan.Even = ExceedsBlowup(e.Key.Sys)
		}
		want = e.splitMode(want, o.Plan)
		soloOptions.Plan.LogShards = 0
		soloOptions.Plan.Even = false
	}
	mode := e.planner.choose(want)
	if want.Split && !mode.Split { // The split was ruled out, so this process proves alone.
		// The state outlives a call of Prove, and may hold the only copy of the traces from an earlier split attempt.
		e.Traces.Reclaim()
		e.dismissHelpers(o.Plan)
		o = soloOptions
	}
	verify := mode.GPU || mode.Split || e.Policy == Tenant
	onVerified := e.options.OnVerified
	first, err := e.attempt(mode, o, verify || onVerified != nil)
	if err == nil && first.proofErr == nil && onVerified != nil {
		onVerified()
	}
	if err != nil || first.proofErr == nil || !verify && first.proof != nil {
		return first.proof, err
	}
	return e.blame(mode, first, soloOptions)
}

// ExceedsBlowup reports whether the quotient of some table has more chunks than the blow-up, such as 4 chunks at blow-up
// 2. Only an even plan (see shard.Plan.Even) divides such a quotient among the shards.
func ExceedsBlowup(s *system.System) bool {
	for table := range s.Circuit.Tables {
		if s.LogExtension(table) > s.LogCosets() {
			return true
		}
	}
	return false
}

// outcome is the result of an attempt that could read its inputs and was not stopped.
type outcome struct {
	proof           []byte // set even if the verifier has rejected the proof
	proofErr        error  // why there is no valid proof, or nil
	resultsDiffer   bool   // two participants gave different results for one step, so the witness is not the only cause
	coordinatorOnly bool   // the attempt was a split, but the coordinator has computed every result itself
}

// attempt proves once, and verifies the proof if verify is set.
func (e *execution) attempt(m Mode, o stark.Options, verify bool) (outcome, error) {
	meter, o := e.newProgressMeter(optionsForMode(m, o))
	if !m.Split {
		proof, st, err := e.proveAlone(m, meter, o)
		return e.classifyResult(proof, st, err, o, verify)
	}
	helpers := e.invite(o.Plan) // Invite first, so that the helpers load their traces while this process does.
	defer helpers.Dismiss()
	// The state is what this process holds of the proof. If it is already loaded, its results may depend on the steps
	// of an earlier coordinator, so the attempt cannot count as coordinatorOnly.
	startsEmpty := e.state.Job == nil || e.state.prepared
	w, onStage, err := e.admitAndLoadState(m, o)
	if err != nil {
		return outcome{}, err
	}
	if meter != nil {
		helpers.OnProgress = meter.advance
	}
	helpers.AssignShards(&e.state.ParticipantState, e.group.Shares)
	proof, st, err := e.runProver(helpers.Prove, w, onStage, meter, o)
	result, err := e.classifyResult(proof, st, err, o, verify)
	result.resultsDiffer = result.proofErr != nil && helpers.Compare()
	result.coordinatorOnly = startsEmpty && helpers.UsedNoHelper()
	return result, err
}

// classifyResult turns what the prove function has returned into an outcome, and verifies the proof if verify is set.
// An invalid proof is reported in outcome.proofErr, for blame to examine. Any other error is returned, and ends the job.
func (e *execution) classifyResult(proof []byte, st *verifier.Statement, err error, o stark.Options, verify bool) (outcome, error) {
	if indicatesInvalidProof(err) {
		return outcome{proofErr: err}, nil
	}
	if err != nil || !verify {
		return outcome{proof: proof}, err
	}
	if err := verifier.VerifyBytesOn(o.Device.For, e.Key.Sys, st, proof, maxProofBytes[e.Policy]); err != nil {
		// The error is not wrapped, because callers would report it as the rejection of a user's file.
		return outcome{proof: proof, proofErr: fmt.Errorf("%v", err)}, nil
	}
	return outcome{proof: proof}, nil
}

// proveAlone proves without helpers.
func (e *execution) proveAlone(m Mode, meter *progressMeter, o stark.Options) ([]byte, *verifier.Statement, error) {
	onStage, err := e.planner.admit(m)
	if err != nil {
		return nil, nil, err
	}
	supplied, w, err := e.supplyWitness(m, o.Device)
	if err != nil {
		return nil, nil, err
	}
	defer PutDeferred(w.Deferred)
	if err := e.checkWitness(w); err != nil {
		supplied.discard()
		return nil, nil, err
	}
	prove := supplied.prove
	if prove == nil {
		prove = ProveUnchecked
	}
	o.Consume = supplied.Consume
	return e.runProver(prove, w, onStage, meter, o)
}

// admitAndLoadState admits an attempt of a split, loads the state, and checks the witness.
func (e *execution) admitAndLoadState(m Mode, o stark.Options) (*stark.Witness, StageHook, error) {
	onStage, err := e.planner.admit(m)
	if err != nil {
		return nil, nil, err
	}
	w, err := e.loadState(o)
	if err != nil {
		return nil, nil, err
	}
	return w, onStage, e.checkWitness(w)
}

func (e *execution) checkWitness(w *stark.Witness) error {
	if e.CheckWitness == nil {
		return nil
	}
	return e.CheckWitness(w)
}

// supplyWitness gets the traces of an attempt from e.Traces, and builds the witness from them.
func (e *execution) supplyWitness(m Mode, dev device.Device) (AttemptTraces, *stark.Witness, error) {
	supplied, err := e.Traces.Supply(m)
	if err != nil || supplied.witness != nil {
		return supplied, supplied.witness, err
	}
	w, err := newWitness(dev, e.Key.Sys, e.Statement, supplied.Traces, e.Seed, e.options.Stop)
	if err == nil {
		err = e.checkRenewal(w)
	}
	if err != nil {
		supplied.discard()
		return AttemptTraces{}, nil, err
	}
	return supplied, w, nil
}

// proveFunc calls the prove function, alone or with a group, and encodes the proof.
type proveFunc = func(*stark.Key, *stark.Witness, stark.Options) ([]byte, error)

// runProver calls the prove function, and returns the proof with the statement that it proves.
func (e *execution) runProver(prove proveFunc, w *stark.Witness, onStage StageHook, meter *progressMeter, o stark.Options) (proof []byte, st *verifier.Statement, err error) {
	defer func() {
		// The challenger reports a proof of work without a solution by panicking. Any other panic continues.
		if cause := recover(); cause == challenger.ErrUnsolvable {
			err = challenger.ErrUnsolvable
		} else if cause != nil {
			panic(cause)
		}
	}()
	callerBegin := o.Begin
	o.Begin = func(s stark.Stage) {
		if s == stark.StagePrepare { // the shapes have been checked, and the traces are not yet used up
			st = &verifier.Statement{LogHeights: LogHeights(w.Traces), Publics: w.Publics, Periodic: w.Periodic, Start: w.Start}
			meter.initCosts(e.Key.Sys, st.LogHeights)
		}
		meter.begin(s)
		onStage(s)
		if callerBegin != nil {
			callerBegin(s)
		}
	}
	proof, err = prove(e.Key.Key, w, o)
	return proof, st, err
}

// ProveUnchecked calls the prove function for the key's extension field, and encodes the proof without verifying it.
func ProveUnchecked(k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	if k.Sys.Ext.Wide() {
		return proveEncoded[field.EWide](k, w, o)
	}
	return proveEncoded[field.E](k, w, o)
}

func proveEncoded[T field.Element](k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	p, err := stark.ProveOf[T](k, w, o)
	if err != nil {
		return nil, err
	}
	return codec.EncodeOf(k.Sys.Codec(), nil, p), nil
}

// optionsForMode returns the options for an attempt in a mode.
func optionsForMode(m Mode, o stark.Options) stark.Options {
	o.Frugal = m.Frugal
	if !m.GPU {
		o.Accelerator = nil
	}
	return o
}

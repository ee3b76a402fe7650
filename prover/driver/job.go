package driver

import (
	"cmp"
	"fmt"

	"rpp-node/prover/challenger"
	"rpp-node/prover/codec"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/mask"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Job is one proof to make. It adds to the STARK prover what its callers have in common: fitting the proof into memory,
// sharing it with other processes, and finding out why it has failed. Prove takes four steps:
//
//  1. It chooses a Mode: on a CPU or a GPU, alone or split, and frugal or not. A frugal attempt saves memory by
//     recomputing extended rows instead of storing them. In a split, this process is the coordinator, and shares the
//     rows, in ranges called shards, with the helpers of its Group.
//  2. It makes an attempt in that mode.
//  3. It verifies the proof if a GPU or a helper may have contributed, or if the circuit is a user's circuit in a
//     cluster (the policy Tenant).
//  4. If there is no valid proof, it finds the cause (see Job.blame).
//
// Key and Traces are required. An error from one of the job's callbacks ends the job, and is returned unchanged.
type Job struct {
	Key    *stark.Key
	Policy Policy
	Group  *Group // nil unless the proof is split
	// Dimensions, if set, predicts the memory of each mode. An attempt can then give up the GPU or the group, or become
	// frugal, as the circuit and MemoryLimit require. If it is nil, the options and Group alone decide the mode.
	Dimensions  *Dimensions
	MemoryLimit int64 // in bytes; 0 means no limit
	// ParticipantMemory, if set, predicts all memory of a participant for a plan with 2^logShards shards. The participant
	// then holds only as many rows as MemoryLimit allows.
	ParticipantMemory func(logShards int) ParticipantMemory

	// Traces supplies the traces for each attempt. The caller releases it after the job.
	Traces Traces
	// Statement is required unless Traces is a GeneratedTraces. Seed is for the masks of a hiding circuit.
	Statement *verifier.Statement
	Seed      *[mask.SeedBytes]byte
	// Admit, if set, reserves the memory for an attempt, or refuses the attempt. It is called before the traces are supplied.
	Admit func(Mode) (StageHook, error)
	// CheckWitness, if set, may refuse the witness of an attempt before it is proved. It must not read the values in
	// the traces, because an earlier split attempt may have overwritten or freed them.
	CheckWitness func(*stark.Witness) error
	// Diagnose, if set, checks the traces row by row, and returns nil if they satisfy the circuit. It returns
	// ErrTracesConsumed if the traces no longer exist, which does not end the job.
	Diagnose func() error
	// Progress, if set, receives two fractions of an attempt's work: done is finished, and started is finished or under
	// way. It is called before each stage, and between the shards of a split or frugal proof, perhaps concurrently.
	Progress func(done, started float64)
}

// StageHook is called when a stage begins, to keep the process within the memory that was admitted.
type StageHook = func(stark.Stage)

// Prove returns the encoded proof. If the first attempt gives no valid proof, the error says what is to blame (see
// Policy). Finding that out may take a second attempt. Unless the policy is Local, o.Begin is called for the stages of
// that attempt too.
func (j *Job) Prove(o stark.Options) ([]byte, error) {
	if err := cmp.Or(required.NonZero("proving key", j.Key), required.NonNil("owner of the traces", j.Traces)); err != nil {
		return nil, err
	}
	if o.Device == nil {
		o.Device = new(device.CPU)
	}
	// Planning a split changes o. soloOptions has no shards, and is for proving without the group: if the split is ruled
	// out, or if blame repeats the proof.
	soloOptions := o
	want := Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: j.Group != nil}
	if want.Split {
		if err := j.planShards(&o); err != nil {
			return nil, err
		}
		if !want.GPU && j.shouldStartFrugal(o.Plan) {
			want.Frugal = true
			// The quotient and the openings normally need only the first cosets of the extended rows, so the other shards
			// are idle in those steps. An even plan spreads that work over all shards, but then reads every coset. A frugal
			// coordinator would have to recompute them all, so it uses an even plan only if the quotient cannot be divided
			// otherwise.
			o.Plan.Even = ExceedsBlowup(j.Key.Sys)
		}
		want = j.splitMode(want, o.Plan)
		soloOptions.Plan.LogShards = 0
		soloOptions.Plan.Even = false
	}
	mode := j.chooseMode(want)
	if want.Split && !mode.Split { // The split was ruled out, so this process proves alone.
		// Group.State outlives a call of Prove, and may hold the only copy of the traces from an earlier split attempt.
		j.Traces.Reclaim()
		j.dismissHelpers(o.Plan)
		o = soloOptions
	}
	verify := mode.GPU || mode.Split || j.Policy == Tenant
	first, err := j.attempt(mode, o, verify)
	if err != nil || first.proofErr == nil {
		return first.proof, err
	}
	return j.blame(mode, first, soloOptions)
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

// chooseMode returns the wanted mode, or the mode to fall back on if the circuit or MemoryLimit rules the wanted mode
// out.
func (j *Job) chooseMode(want Mode) Mode {
	if j.Dimensions == nil {
		return want
	}
	return j.Dimensions.Plans(want).Choose(j.MemoryLimit).Mode
}

// outcome is the result of an attempt that could read its inputs and was not stopped.
type outcome struct {
	proof           []byte // set even if the verifier has rejected the proof
	proofErr        error  // why there is no valid proof, or nil
	resultsDiffer   bool   // two participants gave different results for one step, so the witness is not the only cause
	coordinatorOnly bool   // the attempt was a split, but the coordinator has computed every result itself
}

// attempt proves once, and verifies the proof if verify is set.
func (j *Job) attempt(m Mode, o stark.Options, verify bool) (outcome, error) {
	meter, o := j.newProgressMeter(optionsForMode(m, o))
	if !m.Split {
		proof, st, err := j.proveAlone(m, meter, o)
		return j.classifyResult(proof, st, err, o, verify)
	}
	helpers := j.invite(o.Plan) // Invite first, so that the helpers load their traces while this process does.
	defer helpers.Dismiss()
	// Group.State is what this process holds of the proof. If it is already loaded, its results may depend on the steps
	// of an earlier coordinator, so the attempt cannot count as coordinatorOnly.
	startsEmpty := j.Group.State.Job == nil
	w, onStage, err := j.admitAndLoadState(m, o)
	if err != nil {
		return outcome{}, err
	}
	if meter != nil {
		helpers.OnProgress = meter.advance
	}
	helpers.AssignShards(&j.Group.State.ParticipantState, j.Group.Shares)
	proof, st, err := j.runProver(helpers.Prove, w, onStage, meter, o)
	result, err := j.classifyResult(proof, st, err, o, verify)
	result.resultsDiffer = result.proofErr != nil && helpers.Compare()
	result.coordinatorOnly = startsEmpty && helpers.UsedNoHelper()
	return result, err
}

// classifyResult turns what the prove function has returned into an outcome, and verifies the proof if verify is set.
// An invalid proof is reported in outcome.proofErr, for blame to examine. Any other error is returned, and ends the job.
func (j *Job) classifyResult(proof []byte, st *verifier.Statement, err error, o stark.Options, verify bool) (outcome, error) {
	if indicatesInvalidProof(err) {
		return outcome{proofErr: err}, nil
	}
	if err != nil || !verify {
		return outcome{proof: proof}, err
	}
	if err := verifier.VerifyBytesOn(o.Device.For, j.Key.Sys, st, proof, maxProofBytes[j.Policy]); err != nil {
		// The error is not wrapped, because callers would report it as the rejection of a user's file.
		return outcome{proof: proof, proofErr: fmt.Errorf("%v", err)}, nil
	}
	return outcome{proof: proof}, nil
}

// proveAlone proves without helpers.
func (j *Job) proveAlone(m Mode, meter *progressMeter, o stark.Options) ([]byte, *verifier.Statement, error) {
	onStage, err := j.admit(m)
	if err != nil {
		return nil, nil, err
	}
	supplied, w, err := j.supplyWitness(m, o.Device)
	if err != nil {
		return nil, nil, err
	}
	defer PutDeferred(w.Deferred)
	if err := j.checkWitness(w); err != nil {
		supplied.discard()
		return nil, nil, err
	}
	prove := supplied.prove
	if prove == nil {
		prove = ProveUnchecked
	}
	o.Consume = supplied.Consume
	return j.runProver(prove, w, onStage, meter, o)
}

// admitAndLoadState admits an attempt of a split, loads Group.State, and checks the witness.
func (j *Job) admitAndLoadState(m Mode, o stark.Options) (*stark.Witness, StageHook, error) {
	onStage, err := j.admit(m)
	if err != nil {
		return nil, nil, err
	}
	w, err := j.LoadState(o)
	if err != nil {
		return nil, nil, err
	}
	return w, onStage, j.checkWitness(w)
}

func (j *Job) admit(m Mode) (StageHook, error) {
	if j.Admit == nil {
		return func(stark.Stage) {}, nil
	}
	return j.Admit(m)
}

func (j *Job) checkWitness(w *stark.Witness) error {
	if j.CheckWitness == nil {
		return nil
	}
	return j.CheckWitness(w)
}

// supplyWitness gets the traces of an attempt from j.Traces, and builds the witness from them.
func (j *Job) supplyWitness(m Mode, dev device.Device) (AttemptTraces, *stark.Witness, error) {
	supplied, err := j.Traces.Supply(m)
	if err != nil || supplied.witness != nil {
		return supplied, supplied.witness, err
	}
	return supplied, NewWitnessOn(dev, j.Key.Sys, j.Statement, supplied.Traces, j.Seed), nil
}

// proveFunc calls the prove function, alone or with a group, and encodes the proof.
type proveFunc = func(*stark.Key, *stark.Witness, stark.Options) ([]byte, error)

// runProver calls the prove function, and returns the proof with the statement that it proves.
func (j *Job) runProver(prove proveFunc, w *stark.Witness, onStage StageHook, meter *progressMeter, o stark.Options) (proof []byte, st *verifier.Statement, err error) {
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
			meter.initCosts(j.Key.Sys, st.LogHeights)
		}
		meter.begin(s)
		onStage(s)
		if callerBegin != nil {
			callerBegin(s)
		}
	}
	proof, err = prove(j.Key, w, o)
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

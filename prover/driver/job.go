package driver

import (
	"cmp"
	"fmt"

	"rpp-node/prover/challenger"
	"rpp-node/prover/codec"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Job is one proof to make. Key and Witness are required. An error from one of its functions ends the
// job, and is returned unchanged.
type Job struct {
	Key    *stark.Key
	Policy Policy
	Group  *Group // nil unless the proof is split
	// Shape, if set, lets each attempt give up the GPU or the group, or become frugal, as the circuit and
	// MemoryLimit require. Without a shape, the caller has chosen the mode.
	Shape       *Shape
	MemoryLimit int64
	// SeatSize, if set, predicts all memory of a participant for a plan with 2^logShards shards. The participant
	// then holds only as many rows as MemoryLimit allows.
	SeatSize func(logShards int) SeatSize

	// Witness returns a new copy of the traces for an attempt, which uses them up.
	Witness func(Mode) (*stark.Witness, error)
	// Borrowed says that the traces stay the caller's instead, so that Witness can return them again.
	// It cannot be combined with a Group.
	Borrowed bool
	// SeatBorrows says that the traces of a split lie in the caller's memory, which must not be written to or given back.
	SeatBorrows bool
	// Custody, if it is set and in use, keeps the traces of each attempt, so that Witness and Diagnose can take them from there.
	Custody *Custody
	// Early, if it is set, has the traces of the only attempt, and has begun their commitment. It must serve the options.
	Early *Early
	// Admit makes room in the process for an attempt, before its traces exist. A job that needs to see
	// the traces first has AdmitWitness instead.
	Admit        func(Mode) (Tidy, error)
	AdmitWitness func(Mode, *stark.Witness) (Tidy, error)
	// Diagnose checks a new copy of the traces row by row, and returns nil if they satisfy the circuit.
	Diagnose func() error
	// Progress, if set, gets the fractions of an attempt's work that are done, and that are done or under way. It is called
	// before each stage, and between the shards of an open group or a frugal proof, perhaps concurrently. The job
	// must then have its own Device.
	Progress func(done, begun float64)
}

// Tidy is called when a stage begins, to keep the process within the memory that was admitted.
type Tidy = func(stark.Stage)

// Prove returns the encoded proof. If the first attempt gives no valid proof, the error says what is to
// blame (see Policy). Finding that out may take a second attempt, whose stages o.Begin sees unless the policy is Local.
func (j *Job) Prove(o stark.Options) ([]byte, error) {
	if err := cmp.Or(required.NonZero("proving key", j.Key), required.NonNil("witness function", j.Witness)); err != nil {
		return nil, err
	}
	if o.Device == nil {
		o.Device = new(device.CPU)
	}
	want, alone := Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: j.Group != nil}, o
	if want.Split {
		if err := j.cut(&o); err != nil {
			return nil, err
		}
		if !want.GPU && j.beginsFrugally(o.Plan) {
			want.Frugal = true
			o.Plan.Even = ExceedsBlowup(j.Key.Sys) // An even plan reads every coset in two further steps.
		}
		want = j.seated(want, o.Plan)
		alone.Plan.LogShards = 0
		alone.Plan.Even = false
	}
	mode := j.choose(want)
	if want.Split && !mode.Split {
		j.Custody.recall()
		j.sendHelpersAway(o.Plan)
		o = alone
	}
	first, err := j.attempt(mode, o, mode.GPU || mode.Split || j.Policy == Tenant)
	if err != nil || first.spoiled == nil {
		return first.proof, err
	}
	return j.blame(mode, first, alone)
}

// ExceedsBlowup reports whether a quotient has more chunks than the blow-up. Only an even plan divides such a quotient.
func ExceedsBlowup(s *system.System) bool {
	for table := range s.Circuit.Tables {
		if s.LogExtension(table) > s.LogCosets() {
			return true
		}
	}
	return false
}

func (j *Job) choose(want Mode) Mode {
	if j.Shape == nil {
		return want
	}
	return j.Shape.Plans(want).Choose(j.MemoryLimit).Mode
}

// outcome is the result of an attempt that could read its inputs and was not stopped.
type outcome struct {
	proof   []byte // also if the verifier has rejected it
	spoiled error  // why there is no valid proof, or nil
	differ  bool   // two participants gave different results for one step, so the witness is not the only cause
	unaided bool   // the group was open, but the coordinator has computed every result itself
}

// attempt proves once, and verifies the proof if verify is set.
func (j *Job) attempt(m Mode, o stark.Options, verify bool) (outcome, error) {
	if o = inMode(m, o); !m.Split {
		proof, st, err := j.proveAlone(m, o)
		return j.check(proof, st, err, o, verify)
	}
	helpers := j.invite(o.Plan) // they load their traces while this process does
	defer helpers.Dismiss()
	fresh := j.Group.Seat.Job == nil // Otherwise its results may rest on the steps of an earlier coordinator.
	w, tidy, err := j.load(m, o)
	if err != nil {
		return outcome{}, err
	}
	helpers.AssignShards(&j.Group.Seat.Seat, j.Group.Shares)
	proof, st, err := j.run(helpers.Prove, w, tidy, o)
	made, err := j.check(proof, st, err, o, verify)
	made.differ = made.spoiled != nil && helpers.Compare()
	made.unaided = fresh && helpers.Unaided()
	return made, err
}

// check turns what the prove function has returned into an outcome.
func (j *Job) check(proof []byte, st *verifier.Statement, err error, o stark.Options, verify bool) (outcome, error) {
	if spoils(err) {
		return outcome{spoiled: err}, nil
	}
	if err != nil || !verify {
		return outcome{proof: proof}, err
	}
	if err := verifier.VerifyBytesOn(o.Device.For, j.Key.Sys, st, proof, maxProofBytes[j.Policy]); err != nil {
		// The error is not wrapped, because callers would report it as the rejection of a user's file.
		return outcome{proof: proof, spoiled: fmt.Errorf("%v", err)}, nil
	}
	return outcome{proof: proof}, nil
}

// proveAlone proves without helpers.
func (j *Job) proveAlone(m Mode, o stark.Options) ([]byte, *verifier.Statement, error) {
	w, tidy, err := j.load(m, o)
	if o.Consume = !j.Borrowed; o.Consume && w != nil {
		defer PutDeferred(w.Deferred)
		if err != nil {
			PutTraces(w.Traces)
		}
	}
	if err != nil {
		return nil, nil, err
	}
	if j.Custody.active() {
		return j.run(j.Custody.prove, w, tidy, o)
	}
	if j.Early != nil {
		return j.run(j.Early.prove, w, tidy, o)
	}
	return j.run(ProveUnchecked, w, tidy, o)
}

// load admits an attempt and returns its witness, even if AdmitWitness refuses that witness.
func (j *Job) load(m Mode, o stark.Options) (w *stark.Witness, tidy Tidy, err error) {
	tidy = func(stark.Stage) {}
	if j.Admit != nil {
		if tidy, err = j.Admit(m); err != nil {
			return nil, nil, err
		}
	}
	if m.Split {
		w, err = j.takeSeatInCustody(o)
	} else {
		w, err = j.Witness(m)
	}
	if err == nil && j.AdmitWitness != nil {
		tidy, err = j.AdmitWitness(m, w)
	}
	return w, tidy, err
}

// proveFunc calls the prove function, alone or with a group, and encodes the proof.
type proveFunc = func(*stark.Key, *stark.Witness, stark.Options) ([]byte, error)

// run calls the prove function, and returns the proof with the statement that it proves.
func (j *Job) run(prove proveFunc, w *stark.Witness, tidy Tidy, o stark.Options) (proof []byte, st *verifier.Statement, err error) {
	defer func() {
		if cause := recover(); cause == challenger.ErrUnsolvable {
			err = challenger.ErrUnsolvable
		} else if cause != nil {
			panic(cause)
		}
	}()
	var meter *progress
	begin := o.Begin
	o.Begin = func(s stark.Stage) {
		if s == stark.StagePrepare { // the shapes have been checked, and the traces are not yet used up
			st = &verifier.Statement{LogHeights: LogHeights(w.Traces), Publics: w.Publics, Periodic: w.Periodic, Start: w.Start}
			meter = j.newProgress(st.LogHeights, o)
		}
		meter.begin(s)
		if tidy(s); begin != nil {
			begin(s)
		}
	}
	proof, err = prove(j.Key, w, o)
	return proof, st, err
}

// ProveUnchecked calls the prove function for the key's extension field, and encodes the proof.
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

// inMode returns the options for an attempt in a mode.
func inMode(m Mode, o stark.Options) stark.Options {
	if o.Frugal = m.Frugal; !m.GPU {
		o.Accelerator = nil
	}
	return o
}

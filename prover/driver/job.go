package driver

import (
	"fmt"

	"rpp-node/prover/challenger"
	"rpp-node/prover/codec"
	"rpp-node/prover/field"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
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

	// Witness returns a new copy of the traces for an attempt, which uses them up.
	Witness func(Mode) (*stark.Witness, error)
	// Borrowed says that the traces stay the caller's instead, so that Witness can return them again.
	// It cannot be combined with a Group.
	Borrowed bool
	// Admit makes room in the process for an attempt, before its traces exist. A job that needs to see
	// the traces first has AdmitWitness instead.
	Admit        func(Mode) (Tidy, error)
	AdmitWitness func(Mode, *stark.Witness) (Tidy, error)
	// Diagnose checks a new copy of the traces row by row, and returns nil if they satisfy the circuit.
	Diagnose func() error
}

// Tidy is called when a stage begins, to keep the process within the memory that was admitted.
type Tidy = func(stark.Stage)

// Prove returns the encoded proof. If the first attempt gives no valid proof, the error says what is to
// blame (see Policy). Finding that out may take a second attempt, whose stages o.Begin sees unless the policy is Local.
func (j *Job) Prove(o stark.Options) ([]byte, error) {
	mode := j.choose(Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: j.Group != nil})
	if j.Group != nil && !mode.Split {
		if err := j.sendHelpersAway(o); err != nil {
			return nil, err
		}
	}
	first, err := j.attempt(mode, o, mode.GPU || mode.Split || j.Policy == Tenant)
	if err != nil || first.spoiled == nil {
		return first.proof, err
	}
	return j.blame(mode, first, o)
}

func (j *Job) choose(want Mode) Mode {
	if j.Shape == nil {
		return want
	}
	return j.Shape.Choose(want, j.MemoryLimit).Mode
}

// outcome is the result of an attempt that could read its inputs and was not stopped.
type outcome struct {
	proof   []byte // also if the verifier has rejected it
	spoiled error  // why there is no valid proof, or nil
}

// attempt proves once, and verifies the proof if verify is set.
func (j *Job) attempt(m Mode, o stark.Options, verify bool) (outcome, error) {
	run := j.proveAlone
	if m.Split {
		run = j.conduct
	}
	proof, st, err := run(m, m.apply(o))
	if spoils(err) {
		return outcome{spoiled: err}, nil
	}
	if err != nil || !verify {
		return outcome{proof: proof}, err
	}
	if err := verifier.VerifyBytesOn(o.Device.For, j.Key.Sys, st, proof, maxProofBytes[j.Policy]); err != nil {
		// The error is not wrapped, because callers would report it as the rejection of a user's file.
		return outcome{proof, fmt.Errorf("%v", err)}, nil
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
	return j.run(w, tidy, o)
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
		w, err = j.TakeSeat(o)
	} else {
		w, err = j.Witness(m)
	}
	if err == nil && j.AdmitWitness != nil {
		tidy, err = j.AdmitWitness(m, w)
	}
	return w, tidy, err
}

// conduct proves as the coordinator of the group. The helpers load their traces while this process does.
func (j *Job) conduct(m Mode, o stark.Options) ([]byte, *verifier.Statement, error) {
	helpers, err := j.invite(&o)
	if err != nil {
		return nil, nil, err
	}
	defer helpers.Dismiss()
	w, tidy, err := j.load(m, o)
	if err != nil {
		return nil, nil, err
	}
	seat := j.Group.Seat
	helpers.Conduct(&seat.Seat)
	o.Own, o.Runner = seat.Part, func(*shard.Job, *shard.Participant) shard.Runner { return helpers }
	o.Accelerator, o.Consume = nil, false // the seat has the GPU and the traces
	return j.run(w, tidy, o)
}

// run calls the prove function, and returns the proof with the statement that it proves.
func (j *Job) run(w *stark.Witness, tidy Tidy, o stark.Options) (proof []byte, st *verifier.Statement, err error) {
	defer func() {
		if cause := recover(); cause == challenger.ErrUnsolvable {
			err = challenger.ErrUnsolvable
		} else if cause != nil {
			panic(cause)
		}
	}()
	begin := o.Begin
	o.Begin = func(s stark.Stage) {
		if s == stark.StagePrepare { // the shapes have been checked, and the traces are not yet used up
			st = &verifier.Statement{LogHeights: LogHeights(w.Traces), Publics: w.Publics, Periodic: w.Periodic, Start: w.Start}
		}
		if tidy(s); begin != nil {
			begin(s)
		}
	}
	proof, err = ProveUnchecked(j.Key, w, o)
	return proof, st, err
}

// ProveUnchecked calls the prove function for the key's extension field, and encodes the proof.
func ProveUnchecked(k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	if k.Sys.Ext.Wide() {
		return proveEncoded[field.E8](k, w, o)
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

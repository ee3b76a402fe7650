package leaderstate

import (
	"errors"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The reference prover runs on the leader, and uses only the portable CPU kernels. The scheduler asks for it when it
// needs a result that does not depend on any worker, and compares that result with the workers' results.

// ErrInvalidWitness is the reference prover's error for a job whose witness does not satisfy the circuit.
var ErrInvalidWitness = errors.New("the witness is invalid")

// ErrTooHeavy is the reference prover's error for a job that is too large for it. A retry cannot succeed.
var ErrTooHeavy = errors.New("the job is too heavy for a voter")

// startReference emits the effect that runs the reference prover. If the job no longer exists, it reports that to the
// scheduler instead.
func (t *Term) startReference(a scheduler.RunReference) {
	if j := t.replicatedJob(fsm.JobID(a.Job)); j != nil {
		t.emit(RunReference{Job: j})
	} else {
		t.step(scheduler.ReferenceResult{Job: a.Job, Err: "the job no longer exists"})
	}
}

// ReferenceDone passes the result of a RunReference effect to the scheduler. file is the digest of the proof file.
func (t *Term) ReferenceDone(r RunReference, file fsm.Digest, err error) {
	e := scheduler.ReferenceResult{Job: scheduler.JobID(r.Job.ID), ProofDigest: file, InvalidWitness: errors.Is(err, ErrInvalidWitness)}
	if err != nil {
		e.Err = err.Error()
		e.TooHeavy = errors.Is(err, ErrTooHeavy)
	}
	t.step(e)
}

package leaderstate

import (
	"errors"

	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// ErrInvalidWitness is Reference's answer that a job has no proof.
var ErrInvalidWitness = errors.New("the witness is invalid")

// ErrTooHeavy is Reference's answer that it will never prove a job of this size.
var ErrTooHeavy = errors.New("the job is too heavy for a voter")

// startReference has the job proved on the portable kernels.
func (t *Term) startReference(a scheduler.RunReference) {
	if j := t.job(fsm.JobID(a.Job)); j != nil {
		t.emit(RunReference{Job: j})
	} else {
		t.step(scheduler.ReferenceResult{Job: a.Job, Err: "the job no longer exists"})
	}
}

// ReferenceDone takes the digest of the reference's proof file, or why there is none.
func (t *Term) ReferenceDone(r RunReference, file fsm.Digest, err error) {
	e := scheduler.ReferenceResult{Job: scheduler.JobID(r.Job.ID), ProofDigest: file, InvalidWitness: errors.Is(err, ErrInvalidWitness)}
	if err != nil {
		e.Err = err.Error()
		e.TooHeavy = errors.Is(err, ErrTooHeavy)
	}
	t.step(e)
}

package jobspec

import (
	"errors"
	"fmt"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// Registered returns the spec of a registered circuit's job from its API form, and checks it against the job's ID.
func Registered(job *rppv1.Job) (*spec.Spec, error) {
	if job.GetSpec().GetFamily() != spec.Registered {
		return nil, fault.New(fault.CodeField, "job %x does not have the spec of a registered circuit", job.GetId())
	}
	return Spec(job)
}

// Remedy says what to do about a job that has failed. It replaces the advice to run 'witness check', which reads only
// the witnesses of built-in families.
func Remedy(job *rppv1.Job) string {
	switch {
	case job.GetSpec().GetFamily() != spec.Registered || fault.Code(job.Code) != fault.CodeInvalidWitness:
		return job.GetRemedy()
	case BlamesValues(job.Reason):
		return valuesRemedy + ", and submit the job again, which replaces the cluster's copy of the values"
	}
	return "correct the traces or the statement; 'rpp-node prove --circuit' checks them on this machine"
}

const valuesRemedy = "export the definition again, or copy it again as binary data"

// BlamesValues reports whether a job has failed for this reason because its circuit's preprocessed values are damaged.
func BlamesValues(reason string) bool {
	return strings.Contains(reason, engine.ErrCommitment.Error()) || strings.Contains(reason, "a preprocessed word is not below the modulus")
}

// CheckLeaks refuses a job whose proof can leak its witness through a weakness that the caller has not accepted.
func CheckLeaks(s custom.Circuit, logHeights []int, acceptWeaknesses []string) error {
	accepted, err := weakness.Parse(acceptWeaknesses)
	if err == nil {
		err = s.Weaknesses(logHeights, weakness.Leaks&^accepted).Refusal()
	}
	if err != nil {
		return CircuitError(err)
	}
	return nil
}

// CircuitError gives a stable code to an error from reading a user's definition, statement or traces.
func CircuitError(err error) error {
	var invalid *engine.InvalidWitness
	var weak *weakness.Error
	switch {
	case errors.As(err, &weak):
		e := fault.New(fault.CodeWeakness, "%s", weak.Description())
		e.Remedy, e.Err = weak.Advice(fmt.Sprintf("%q in the request's accept_weaknesses (in Go, AcceptWeaknesses)", weak.Name)), weak
		return e
	case errors.Is(err, weakness.ErrUnknown):
		return fault.New(fault.CodeField, "accept_weaknesses: %w", err)
	case errors.Is(err, engine.ErrCommitment):
		e := fault.New(fault.CodeCircuit, "%w", err)
		e.Remedy = valuesRemedy
		return e
	case errors.Is(err, registered.ErrMinimum):
		e := fault.New(fault.CodeTooBig, "%w", err)
		e.Remedy = "raise the number to at least the minimum"
		return e
	case errors.Is(err, registered.ErrLimit), errors.Is(err, definition.ErrTooLarge):
		return fault.New(fault.CodeTooBig, "%w", err)
	case errors.Is(err, spec.ErrSpec):
		return fault.New(fault.CodeField, "%w", err)
	case errors.As(err, &invalid):
		e := fault.New(fault.CodeWitness, "witness: %w", err)
		e.Remedy = "use the statement and the traces that were written together with this definition"
		return e
	}
	return fault.New(fault.CodeCircuit, "%w", err)
}

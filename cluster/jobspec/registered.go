package jobspec

import (
	"bytes"
	"errors"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/definition"
	"rpp-node/prover/proving"
	"rpp-node/prover/registered"
	"rpp-node/prover/spec"
	"rpp-node/prover/system"
)

// Registered returns the spec of a registered circuit's job from its API form, and checks it against the job's ID.
func Registered(job *rppv1.Job) (*spec.Spec, error) {
	m := job.GetSpec()
	if m.GetFamily() != spec.Registered || len(m.KeyFingerprint) != 32 || len(m.WitnessDigest) != 32 || len(m.StatementDigest) != 32 {
		return nil, fault.New(fault.CodeField, "job %x does not have the spec of a registered circuit", job.GetId())
	}
	s := &spec.Spec{
		Family: m.Family, Variant: m.Variant, Profile: m.Profile, Hash: m.Hash, Field: m.Field, Tenant: m.Tenant, Attached: m.Attached,
		Fingerprint: [32]byte(m.KeyFingerprint), Statement: [32]byte(m.StatementDigest), Witness: [32]byte(m.WitnessDigest),
	}
	for _, h := range m.LogHeights {
		s.LogHeights = append(s.LogHeights, int(h))
	}
	if err := s.Check(); err != nil {
		return nil, fault.New(fault.CodeField, "job %x: %w", job.Id, err)
	}
	if id := s.ID(); !bytes.Equal(id[:], job.Id) {
		return nil, fault.New(fault.CodeCorrupt, "job %x: the cluster returned the spec of job %s", job.Id, id)
	}
	return s, nil
}

// CircuitError gives a stable code to an error from reading a user's definition, statement or traces.
func CircuitError(err error) error {
	var invalid *proving.InvalidWitness
	switch {
	case errors.Is(err, system.ErrHiding):
		e := fault.New(fault.CodeCircuit, "%w", err)
		e.Remedy = "use taller tables or fewer queries, and at least as many random codewords as the degree of the extension"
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

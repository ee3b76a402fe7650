package jobspec

import (
	"bytes"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/field"
)

// Spec returns the spec of a job from its API form, and checks it against the job's ID.
func Spec(job *rppv1.Job) (*spec.Spec, error) {
	m := job.GetSpec()
	if m == nil {
		return nil, fault.New(fault.CodeField, "job %x has no spec", job.GetId())
	}
	s := &spec.Spec{
		Family: m.Family, Variant: m.Variant, Profile: m.Profile, Hash: m.Hash, Field: field.KoalaBear.Name(), ChainID: m.ChainId,
		Tenant: m.Tenant, Attached: m.Attached, Record: m.Record, Loose: m.Loose,
	}
	if s.IsRegistered() {
		s.Field = m.Field
	} else if len(m.Publics) > 0 {
		s.Publics = Elements(s.Field, m.Publics)
	}
	// A digest that is too short gives another ID.
	copy(s.Fingerprint[:], m.KeyFingerprint)
	copy(s.Statement[:], m.StatementDigest)
	copy(s.Witness[:], m.WitnessDigest)
	for _, child := range m.Children {
		var id spec.ID
		copy(id[:], child)
		s.Children = append(s.Children, id)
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

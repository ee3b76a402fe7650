package jobspec

import (
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/field"
)

// DefaultProfile and DefaultHash are the profile and the Merkle hash for a request that does not name them.
const (
	DefaultProfile = "production"
	DefaultHash    = "poseidon2"
)

// Message converts a spec to its API form.
func Message(s *spec.Spec) *rppv1.Spec {
	m := &rppv1.Spec{
		Family: s.Family, Variant: s.Variant, Profile: s.Profile, Hash: s.Hash, ChainId: s.ChainID,
		KeyFingerprint: s.Fingerprint[:], WitnessDigest: s.Witness[:], Publics: values(s.Field, s.Publics),
	}
	if s.IsRegistered() {
		m.Tenant, m.Field, m.StatementDigest, m.Attached = s.Tenant, s.Field, s.Statement[:], s.Attached
		for _, h := range s.LogHeights {
			m.LogHeights = append(m.LogHeights, uint32(h))
		}
	}
	m.Record, m.Loose = s.Record, s.Loose
	for _, id := range s.Children {
		m.Children = append(m.Children, id[:])
	}
	return m
}

// OfFile returns the spec that a proof file claims to prove. It has no witness digest.
func OfFile(f *container.File) *rppv1.Spec {
	return &rppv1.Spec{
		Family: f.Family, Variant: f.Variant, Profile: f.Profile, Hash: f.Hash, ChainId: f.ChainID,
		KeyFingerprint: f.Fingerprint[:], Publics: values(f.Field, f.Publics),
	}
}

// Describe fills in the human-readable fields of a spec: the circuit version, its weakness and the named public
// values. A version of 0 means that the version is unknown. Fields that this software version cannot determine
// stay empty.
func Describe(s *rppv1.Spec, version uint32) {
	if s.GetFamily() == spec.Aggregate {
		if r, err := aggregate.RecordOf(&spec.Spec{Record: s.Record}); err == nil {
			s.Statement = named(r.Values())
		}
		return
	}
	f, err := circuit.ByName(s.GetFamily())
	if err != nil {
		return
	}
	v, err := f.Variant(s.Variant)
	if err != nil {
		return
	}
	if exact, err := f.Version(s.Variant, version); err == nil {
		s.Version, s.Weakness = version, exact.Weakness
	}
	if values, err := v.Values(Elements(field.KoalaBear.Name(), s.Publics)); err == nil {
		s.Statement = named(values)
	}
}

func named(values []circuit.Value) []*rppv1.NamedValue {
	list := make([]*rppv1.NamedValue, len(values))
	for i, x := range values {
		list[i] = &rppv1.NamedValue{Name: x.Name, Value: x.Value}
	}
	return list
}

func values(name string, publics [][]field.Elem) []*rppv1.Values {
	f := field.ByName(name)
	list := make([]*rppv1.Values, len(publics))
	for i, p := range publics {
		list[i] = &rppv1.Values{}
		for _, v := range p {
			list[i].Elements = append(list[i].Elements, f.Uint(v))
		}
	}
	return list
}

// Elements converts public values from their API form to elements of the named field.
func Elements(name string, list []*rppv1.Values) [][]field.Elem {
	f := field.ByName(name)
	publics := make([][]field.Elem, len(list))
	for i, v := range list {
		publics[i] = make([]field.Elem, len(v.GetElements()))
		for k, x := range v.GetElements() {
			publics[i][k] = f.FromUint(uint64(x))
		}
	}
	return publics
}

package jobspec

import (
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/circuit"
	"rpp-node/prover/container"
	"rpp-node/prover/field"
	"rpp-node/prover/spec"
)

// The profile and the Merkle hash of a job whose request names neither.
const (
	DefaultProfile = "production"
	DefaultHash    = "poseidon2"
)

// Describe fills in the fields of a spec that are for people: the circuit version, its weakness
// and the public values by name. A version of 0 means that the version is unknown. Whatever
// this release cannot read stays empty.
func Describe(s *rppv1.Spec, version uint32) {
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
		s.Statement = make([]*rppv1.NamedValue, len(values))
		for i, x := range values {
			s.Statement[i] = &rppv1.NamedValue{Name: x.Name, Value: x.Value}
		}
	}
}

// Elements is the inverse of values.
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

func Message(s *spec.Spec) *rppv1.Spec {
	return &rppv1.Spec{
		Family: s.Family, Variant: s.Variant, Profile: s.Profile, Hash: s.Hash, ChainId: s.ChainID,
		KeyFingerprint: s.Fingerprint[:], WitnessDigest: s.Witness[:], Publics: values(s.Field, s.Publics),
	}
}

// OfFile is what a proof file says that it states.
func OfFile(f *container.File) *rppv1.Spec {
	return &rppv1.Spec{
		Family: f.Family, Variant: f.Variant, Profile: f.Profile, Hash: f.Hash, ChainId: f.ChainID,
		KeyFingerprint: f.Fingerprint[:], Publics: values(f.Field, f.Publics),
	}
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

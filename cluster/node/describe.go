package node

import (
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/circuit"
	"rpp-node/prover/field"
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
	if values, err := v.Values(elements(field.KoalaBear.Name(), s.Publics)); err == nil {
		s.Statement = make([]*rppv1.NamedValue, len(values))
		for i, x := range values {
			s.Statement[i] = &rppv1.NamedValue{Name: x.Name, Value: x.Value}
		}
	}
}

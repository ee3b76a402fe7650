package webconsole

import (
	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/circuit"
	"rpp-node/prover/field"
)

// formatPublics says in a sentence what a spec states, and then gives its public values by their names,
// in the order in which the family declares them.
func formatPublics(s *rppv1.Spec) ([]*consolev1.Value, error) {
	var values []field.Elem
	for _, table := range s.Publics {
		for _, e := range table.Elements {
			values = append(values, field.KoalaBear.FromUint(uint64(e)))
		}
	}
	f, err := circuit.ByName(s.Family)
	if err != nil {
		return nil, err
	}
	v, err := f.Variant(s.Variant)
	if err != nil {
		return nil, err
	}
	sentence, err := v.Describe([][]field.Elem{values})
	if err != nil {
		return nil, err
	}
	named, err := v.Values([][]field.Elem{values})
	list := []*consolev1.Value{{Name: "Summary", Value: sentence}}
	for _, value := range named {
		list = append(list, &consolev1.Value{Name: value.Name, Value: value.Value})
	}
	return list, err
}

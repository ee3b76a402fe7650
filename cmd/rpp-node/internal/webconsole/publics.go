package webconsole

import (
	"encoding/hex"
	"fmt"
	"strings"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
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

// formatRegistered describes the spec of a registered circuit, whose public values are known only after the release.
func formatRegistered(s *rppv1.Spec) []*consolev1.Value {
	heights := make([]string, len(s.LogHeights))
	for i, h := range s.LogHeights {
		heights[i] = fmt.Sprintf("2^%d", h)
	}
	list := []*consolev1.Value{
		{Name: "Summary", Value: fmt.Sprintf("The traces satisfy a circuit that tenant %s has registered.", s.Tenant)},
		{Name: "circuit fingerprint", Value: hex.EncodeToString(s.KeyFingerprint)},
		{Name: "statement digest", Value: hex.EncodeToString(s.StatementDigest)},
		{Name: "field", Value: s.Field},
		{Name: "rows of each table", Value: strings.Join(heights, ", ")},
	}
	for _, v := range s.Statement {
		list = append(list, &consolev1.Value{Name: "public values of " + v.Name, Value: v.Value})
	}
	return list
}

// formatNode describes the spec of a node of an aggregation, and then gives the values of its record.
func formatNode(s *rppv1.Spec) []*consolev1.Value {
	summary := "The proofs below this node are valid, and each linked proof begins where the previous proof of its family ends."
	if s.Variant == spec.Import {
		summary += " The aggregate was made elsewhere and imported."
	}
	list := []*consolev1.Value{{Name: "Summary", Value: summary}}
	for _, v := range s.Statement {
		list = append(list, &consolev1.Value{Name: v.Name, Value: v.Value})
	}
	return list
}

package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
	"rpp-node/prover/circuit/uptime"
	"rpp-node/prover/field"
)

// publicsInWords says in a sentence what a spec states, and then gives its public values by their names.
func publicsInWords(s *rppv1.Spec) ([]*consolev1.Value, error) {
	var values []field.Elem
	for _, table := range s.Publics {
		for _, e := range table.Elements {
			values = append(values, field.KoalaBear.FromUint(uint64(e)))
		}
	}
	typed, sentence, err := decodePublics(s.Family, s.Variant, values)
	if err != nil {
		return nil, err
	}
	b, err := json.Marshal(typed)
	return append([]*consolev1.Value{{Name: "In short", Value: sentence}}, namedValues("", b)...), err
}

func decodePublics(family, variant string, values []field.Elem) (typed any, sentence string, err error) {
	ledger := state.Family
	switch family {
	case consensus.Family:
		p, err := consensus.DecodePublics(values)
		return p, fmt.Sprintf("Validators with %d of %d in power have signed this vote at height %d.", p.Support, p.Total, p.Vote.Height), err
	case pruning.Family:
		p, err := pruning.DecodePublics(values)
		return p, fmt.Sprintf("Of the transactions at heights %d to %d, %d are removed and %d kept.", p.From, p.To, p.Removed, p.Kept), err
	case uptime.Family:
		v, err := uptime.VariantByName(variant)
		if err != nil {
			return nil, "", err
		}
		p, err := uptime.DecodePublics(v, values)
		return p, fmt.Sprintf("Signed heartbeats of epoch %d lead from the timetoke records before to those after.", p.Epoch), err
	case transaction.Family.Name:
		ledger = transaction.Family
	case state.Family.Name:
	default:
		return nil, "", fmt.Errorf("%w: family %.64q", circuit.ErrUnknown, family)
	}
	v, err := ledger.Variant(variant)
	if err != nil {
		return nil, "", err
	}
	p, err := v.DecodePublics(values)
	return p, fmt.Sprintf("Signed transactions, %d in all, lead from the accounts before to those after.", p.Count), err
}

// namedValues lists the leaves of a JSON value. They stay text: a browser would round large numbers.
func namedValues(name string, value json.RawMessage) (list []*consolev1.Value) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil {
		return []*consolev1.Value{{Name: strings.TrimSpace(name), Value: strings.Trim(string(value), `"`)}}
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		list = append(list, namedValues(name+" "+strings.ReplaceAll(key, "_", " "), fields[key])...)
	}
	return list
}

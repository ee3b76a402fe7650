package main

import (
	"fmt"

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

// publicsInWords says in a sentence what a spec states, and then gives its public values by their names,
// in the order in which the family declares them.
func publicsInWords(s *rppv1.Spec) ([]*consolev1.Value, error) {
	var values []field.Elem
	for _, table := range s.Publics {
		for _, e := range table.Elements {
			values = append(values, field.KoalaBear.FromUint(uint64(e)))
		}
	}
	sentence, err := publicsInShort(s.Family, s.Variant, values)
	if err != nil {
		return nil, err
	}
	f, err := circuit.ByName(s.Family)
	if err != nil {
		return nil, err
	}
	v, err := f.Variant(s.Variant)
	if err != nil {
		return nil, err
	}
	named, err := v.Values([][]field.Elem{values})
	list := []*consolev1.Value{{Name: "In short", Value: sentence}}
	for _, value := range named {
		list = append(list, &consolev1.Value{Name: value.Name, Value: value.Value})
	}
	return list, err
}

func publicsInShort(family, variant string, values []field.Elem) (string, error) {
	ledger := state.Family
	switch family {
	case consensus.Family:
		p, err := consensus.DecodePublics(values)
		return fmt.Sprintf("Validators with %d of %d in power have signed this vote at height %d.", p.Support, p.Total, p.Vote.Height), err
	case pruning.Family:
		p, err := pruning.DecodePublics(values)
		return fmt.Sprintf("Of the transactions at heights %d to %d, %d are removed and %d kept.", p.From, p.To, p.Removed, p.Kept), err
	case uptime.Family:
		v, err := uptime.VariantByName(variant)
		if err != nil {
			return "", err
		}
		p, err := uptime.DecodePublics(v, values)
		return fmt.Sprintf("Signed heartbeats of epoch %d lead from the timetoke records before to those after.", p.Epoch), err
	case transaction.Family.Name:
		ledger = transaction.Family
	case state.Family.Name:
	default:
		return "", fmt.Errorf("%w: family %.64q", circuit.ErrUnknown, family)
	}
	v, err := ledger.Variant(variant)
	if err != nil {
		return "", err
	}
	p, err := v.DecodePublics(values)
	return fmt.Sprintf("Signed transactions, %d in all, lead from the accounts before to those after.", p.Count), err
}

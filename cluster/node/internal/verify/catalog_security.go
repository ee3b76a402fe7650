package verify

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// analyse returns the lowest security that a proof of a variant can have, at any of the variant's heights.
func analyse(id fsm.VariantID) (lowest Security) {
	family, err := circuit.ByName(id.Family)
	if err != nil {
		return Security{}
	}
	variant, err := family.ByKeyName(id.Variant)
	if err != nil {
		return Security{}
	}
	profile, err := soundness.ProfileByName(id.Profile)
	hash, ok := merkle.KindByName(id.Hash)
	if err != nil || !ok {
		return Security{}
	}
	sys, err := derive.Check(variant, profile, hash)
	if err != nil {
		return Security{}
	}
	for i, heights := range variant.Heights {
		r, err := key.Analyse(sys, heights)
		if err != nil {
			return Security{}
		}
		s := Security{Proven: r.Proven().Bits(), Conjectured: r.Conjectured.Bits()}
		if i == 0 {
			lowest = s
		}
		lowest = Security{Proven: min(lowest.Proven, s.Proven), Conjectured: min(lowest.Conjectured, s.Conjectured)}
	}
	return lowest
}

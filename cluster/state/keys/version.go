package keys

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit"
)

// Since returns the log version that introduced a key's circuit. A worker whose release does
// not know that log version does not have the circuit. For an unknown circuit it returns 1.
func Since(id fsm.VariantID) uint32 {
	if kind := jobspec.KindOfFamily(id.Family); kind.Key != jobspec.DerivedKey {
		return kind.LogVersion
	}
	if v := circuitOfKey(id); v != nil {
		return v.LogVersion
	}
	return 1
}

// Shown returns a key's identifier as users see it: with the variant's plain name, and with the
// circuit version as a separate number. The version is 0 for an unknown circuit.
func Shown(id fsm.VariantID) (fsm.VariantID, uint32) {
	v := circuitOfKey(id)
	if v == nil {
		return id, 0
	}
	id.Variant = v.Name
	return id, v.Version
}

// CheckProvable refuses a key whose circuit version is superseded.
func CheckProvable(id fsm.VariantID) error {
	if v := circuitOfKey(id); v != nil {
		return v.CheckProvable()
	}
	return nil
}

// circuitOfKey returns nil if this release does not have the circuit.
func circuitOfKey(id fsm.VariantID) *circuit.Variant {
	f, err := circuit.ByName(id.Family)
	if err != nil {
		return nil
	}
	v, err := f.ByKeyName(id.Variant)
	if err != nil {
		return nil
	}
	return v
}

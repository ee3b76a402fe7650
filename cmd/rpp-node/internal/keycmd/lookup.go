package keycmd

import (
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// verifyingKey finds a variant's verifying key: in the key directory, or derived.
func verifyingKey(v *circuit.Variant, p soundness.Profile, hash merkle.Kind, dir string, dev device.Device) (*key.Verifying, error) {
	if dir == "" {
		return derive.Verifying(v, p, hash, dev)
	}
	d, err := OpenDir(dir)
	if err != nil {
		return nil, err
	}
	vk, _, err := d.Verifying(v, p, hash, dev)
	return vk, err
}

// ProvingKey returns a variant's keys for a chain. It uses the key directory dir, or derives the
// keys if dir is empty.
func ProvingKey(v *circuit.Variant, p soundness.Profile, hash merkle.Kind, chainID uint64, dir string, dev device.Device) (*key.Verifying, *stark.Key, error) {
	if dir != "" {
		d, err := OpenDir(dir)
		if err != nil {
			return nil, nil, err
		}
		vk, pk, _, err := d.proving(v, p, hash, chainID, dev)
		if err != nil {
			return nil, nil, err
		}
		pk.Programs.Compile()
		return vk, pk, nil
	}
	vk, err := derive.Verifying(v, p, hash, dev)
	if err != nil {
		return nil, nil, err
	}
	pk, err := derive.Proving(vk, v.Circuit(), chainID, dev)
	if err != nil {
		return nil, nil, err
	}
	pk.Programs.Compile()
	return vk, pk, nil
}

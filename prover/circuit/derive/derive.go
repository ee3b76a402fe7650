package derive

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

// Check makes the system of a variant under a profile and a hash. Its error wraps
// system.ErrHeights if the profile rules the variant's heights out: such a variant has no
// key under that profile.
func Check(v *circuit.Variant, p soundness.Profile, hash merkle.Kind) (*system.System, error) {
	c := v.Circuit()
	s, err := system.New(c, field.ExtOf(c.Field, p.Degree), hash, key.Params(p), nil)
	if err != nil {
		return nil, err
	}
	for _, h := range v.Heights {
		if err := s.CheckHeights(h); err != nil {
			return nil, fmt.Errorf("%s/%s has no keys under profile %s: %w", v.Family, v.Name, p.Name, err)
		}
	}
	return s, nil
}

// Verifying derives the verifying key of a variant under a profile and a hash. What takes
// time of it is done once in a process.
func Verifying(v *circuit.Variant, p soundness.Profile, hash merkle.Kind, dev device.Device) (*key.Verifying, error) {
	s, err := Check(v, p, hash)
	if err != nil {
		return nil, err
	}
	return key.Own(v.Family, v.Name, v.Version, s, p, v.Heights, dev), nil
}

// System makes the system that a key is for, on a chain, if the key is one of this release's:
// of a circuit that it has, with the heights of that circuit and the figures of a profile
// that it knows, or of one that the caller names. Every part is compared with what this
// program derives itself, so it does not matter where the key came from. Whoever judges
// proofs, or keeps keys that others made, asks here.
func System(k *key.Verifying, chainID uint64, own ...soundness.Profile) (*system.System, *circuit.Variant, error) {
	v, err := circuit.Find(k.Family, k.Variant, k.Version)
	if errors.Is(err, circuit.ErrVersion) {
		return nil, nil, fmt.Errorf("%w: %w", key.ErrMismatch, err)
	}
	if err != nil {
		return nil, nil, err
	}
	if !slices.Contains(append(soundness.Profiles(), own...), k.Profile) {
		return nil, nil, fmt.Errorf("%w: %s/%s: parameters: the key's profile %q does not match any profile of this software version", key.ErrMismatch, v.Family, v.Name, k.Profile.Name)
	}
	if !slices.EqualFunc(k.Heights, v.Heights, slices.Equal) {
		return nil, nil, fmt.Errorf("%w: %s/%s: heights: the key allows %v, but the circuit allows %v", key.ErrMismatch, v.Family, v.Name, k.Heights, v.Heights)
	}
	s, err := k.System(v.Circuit(), chainID)
	return s, v, err
}

// Proving makes the proving key for a chain, from a verifying key and its circuit.
func Proving(k *key.Verifying, c *air.Circuit, chainID uint64, dev device.Device) (*stark.Key, error) {
	s, err := k.System(c, chainID)
	if err != nil {
		return nil, err
	}
	pk := stark.NewKey(s, dev)
	if !slices.Equal(s.PrepCap, k.PrepCap) {
		return nil, fmt.Errorf("%w: the preprocessed commitment differs", key.ErrMismatch)
	}
	return pk, nil
}

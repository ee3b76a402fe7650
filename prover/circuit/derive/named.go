package derive

import (
	"fmt"
	"strings"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// Named derives the verifying key that a proof file names: of the versions that this release
// has of the variant, the one with the fingerprint. The error wraps key.ErrMismatch if there
// is none, and circuit.ErrUnknown for names that this release does not know.
func Named(family, variant, profile, hash string, fingerprint key.Digest, dev device.Device) (*key.Verifying, error) {
	p, err := soundness.ProfileByName(profile)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", circuit.ErrUnknown, err)
	}
	h, ok := merkle.KindByName(hash)
	if !ok {
		return nil, fmt.Errorf("%w: hash %q, want poseidon2 or keccak", circuit.ErrUnknown, hash)
	}
	f, err := circuit.ByName(family)
	if err != nil {
		return nil, err
	}
	if _, err := f.Variant(variant); err != nil {
		return nil, err
	}
	var own []string
	for _, v := range f.Versions(variant) { // newest first: most proofs are of it
		vk, err := Verifying(v, p, h, dev)
		if err != nil {
			return nil, err
		}
		if vk.Fingerprint() == fingerprint {
			return vk, nil
		}
		own = append(own, vk.Fingerprint().String())
	}
	return nil, fmt.Errorf("%w: key %s was requested, but this software version derives %s for %s/%s; use the software version that made the key", key.ErrMismatch, fingerprint, strings.Join(own, ", "), family, variant)
}

package derive

import (
	"errors"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// A kept key is the one that was derived, and no answer to another question.
func TestKeeper(t *testing.T) {
	vk, _, _ := small(t, merkle.Poseidon2, 1)
	var k Keeper
	first, err := k.Named("pruning", smallVariant, smallProfile, "poseidon2", vk.Fingerprint())
	if err != nil || first.Fingerprint() != vk.Fingerprint() {
		t.Fatalf("%v, %v", first, err)
	}
	if again, err := k.Named("pruning", smallVariant, smallProfile, "poseidon2", vk.Fingerprint()); again != first {
		t.Errorf("derived twice: %v", err)
	}
	for _, c := range []struct {
		family, variant, profile, hash string
		want                           error
	}{
		{"pruning", "range-4x16", smallProfile, "poseidon2", key.ErrMismatch},
		{"pruning", smallVariant, "bench", "poseidon2", system.ErrHeights},
		{"pruning", smallVariant, smallProfile, "keccak", key.ErrMismatch},
		{"pruning", smallVariant, smallProfile, "sha", circuit.ErrUnknown},
		{"none", smallVariant, smallProfile, "poseidon2", circuit.ErrUnknown},
	} {
		if got, err := k.Named(c.family, c.variant, c.profile, c.hash, vk.Fingerprint()); got != nil || !errors.Is(err, c.want) {
			t.Errorf("%s/%s %s %s: %v, %v, want %v", c.family, c.variant, c.profile, c.hash, got, err, c.want)
		}
	}
	if k.keys[vk.Fingerprint()] != first || len(k.keys) != 1 {
		t.Errorf("%d keys are kept", len(k.keys))
	}
}

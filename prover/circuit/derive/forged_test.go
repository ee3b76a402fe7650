package derive_test

import (
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/forged"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
)

// A key is one of this release's or none: of every variant, under both trees, whatever part
// of it differs.
func TestSystemRefusesForgedKeys(t *testing.T) {
	testenv.Long(t)
	dev, profile := device.NewCPU(2), soundness.Profiles()[0]
	for _, f := range circuit.Families() {
		all := slices.Concat(f.Variants, f.Former)
		for i := range all {
			v := &all[i]
			hashes := []merkle.Kind{merkle.Poseidon2, merkle.Keccak}
			if testing.Short() {
				hashes = hashes[i%2 : i%2+1]
			}
			for _, hash := range hashes {
				name := v.Family + "/" + v.Name + " " + hash.String()
				honest, err := derive.Verifying(v, profile, hash, dev)
				if err != nil {
					t.Fatal(err)
				}
				for range 2 { // computed, and remembered
					if s, found, err := derive.System(honest, 7); err != nil || found.Name != v.Name || len(s.PrepCap) == 0 {
						t.Errorf("%s: the honest key: %v", name, err)
					}
				}
				for _, k := range forged.Keys(honest, v.Circuit()) {
					if _, _, err := derive.System(k.Verifying, 7); !errors.Is(err, key.ErrMismatch) && !errors.Is(err, circuit.ErrUnknown) {
						t.Errorf("%s: another %s: %v", name, k.Part, err)
					}
				}
			}
		}
	}
}

// Parameters of a profile that nobody has named are no profile, however strong they are.
func TestSystemTakesNamedProfiles(t *testing.T) {
	f := circuit.Families()[0]
	own := soundness.Profiles()[0]
	own.NumQueries++
	k, err := derive.Verifying(&f.Variants[0], own, merkle.Poseidon2, device.NewCPU(1))
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := derive.System(k, 0); !errors.Is(err, key.ErrMismatch) {
		t.Errorf("an unnamed profile: %v", err)
	}
	if _, _, err := derive.System(k, 0, own); err != nil {
		t.Errorf("a named one: %v", err)
	}
}

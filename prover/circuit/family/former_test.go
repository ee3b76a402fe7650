package family

import (
	"errors"
	"os"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// A proof of version 1 of a circuit that has a later one, as a release made it, verifies.
func TestFormerProof(t *testing.T) {
	b, err := os.ReadFile("testdata/transaction-1.proof")
	if err != nil {
		t.Fatal(err)
	}
	f, err := container.Decode(b)
	if err != nil {
		t.Fatal(err)
	}
	vk, err := derive.Named(f.Family, f.Variant, f.Profile, f.Hash, f.Fingerprint, cpu)
	if err != nil || vk.Version != 1 {
		t.Fatalf("its key: %v", err)
	}
	j, err := Begin(vk, f.ChainID, f.LogHeights, 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := j.Verify(f.Publics, f.Proof); err != nil {
		t.Error(err)
	}
}

// Neither a witness of a superseded version nor a key of that version gives a proof.
func TestFormerVersionsAreNotProved(t *testing.T) {
	profile, err := soundness.ProfileByName("fast")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"transaction", "state"} {
		witness, err := os.ReadFile("../ledger/testdata/" + name + "-witness-1.bin")
		if err != nil {
			t.Fatal(err)
		}
		_, prepared := Prepare(name, witness)

		f, err := circuit.ByName(name)
		if err != nil {
			t.Fatal(err)
		}
		w, err := f.Decode(witness)
		if err != nil {
			t.Fatal(err)
		}
		former, keys := f.Versions(w.Variant())[1], &Keys{}
		if keys.VK, err = derive.Verifying(former, profile, merkle.Poseidon2, cpu); err != nil {
			t.Fatal(err)
		}
		if keys.PK, err = derive.Proving(keys.VK, former.Circuit(), chain, cpu); err != nil {
			t.Fatal(err)
		}
		p := &Prepared{Variant: former, Witness: w}
		_, proved := p.Prove(keys, chain, onCPU)
		_, _, specified := p.Spec(keys.VK, chain)
		keys.Release()
		for step, err := range map[string]error{"Prepare": prepared, "Prove": proved, "Spec": specified} {
			if !errors.Is(err, circuit.ErrMinVersion) {
				t.Errorf("%s, %s: %v", name, step, err)
			}
		}
	}
}

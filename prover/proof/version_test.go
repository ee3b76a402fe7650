package proof

import (
	"errors"
	"os"
	"testing"

	"rpp-node/prover/bundle"
	"rpp-node/prover/circuit"
	"rpp-node/prover/container"
	"rpp-node/prover/device"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
)

// versionOneProof proves a witness that lacks what version 2 needs.
func versionOneProof(t *testing.T) *container.File {
	t.Helper()
	witness, err := os.ReadFile("../circuit/ledger/testdata/transaction-witness-1.bin")
	must := func() {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must()
	p, err := proving.Prepare("transaction", witness)
	must()
	profile, err := soundness.ProfileByName("fast")
	must()
	dev := device.NewCPU(1)
	vk, err := derive.Verifying(p.Variant, profile, merkle.Poseidon2, dev)
	must()
	pk, err := derive.Proving(vk, p.Variant.Circuit(), 0, dev)
	must()
	made, err := p.Prove(&proving.Keys{VK: vk, PK: pk}, 0, proving.Options{Device: dev, Plan: shard.DefaultPlan()})
	must()
	return made.File
}

func TestMinVersion(t *testing.T) {
	file := versionOneProof(t).Encode()
	bundled, err := bundle.Encode([][]byte{file})
	if err != nil {
		t.Fatal(err)
	}
	lenient, strict := Verifier{Floor: 1}, Verifier{Floor: 1, MinVersion: 2}
	if p, err := lenient.Verify(file, 0); err != nil || p.Version != 1 || p.Weakness == "" || p.Statement[0].Name != "before" {
		t.Errorf("without a minimum: %+v, %v", p, err)
	}
	if _, err := lenient.VerifyBundle(bundled, 0); err != nil {
		t.Errorf("a bundle without a minimum: %v", err)
	}
	_, alone := strict.Verify(file, 0)
	_, child := strict.VerifyBundle(bundled, 0)
	for _, err := range []error{alone, child} {
		if !errors.Is(err, ErrRejected) || !errors.Is(err, circuit.ErrMinVersion) {
			t.Errorf("with a minimum: %v", err)
		}
	}
	if p, err := strict.Verify(golden(t), 7); err != nil || p.Version != 1 || p.Weakness != "" {
		t.Errorf("a family that has only version 1: %+v, %v", p, err)
	}
}

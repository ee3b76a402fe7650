package engine

import (
	"bytes"
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system/verifier"
)

// Plonky3 0.8.0 made the proofs in testdata/upstream. For the hiding ones, its generators replayed
// masks that were derived in Rust. prover/rust/conformance/README.md says how to write them anew.
func TestProofsEqualPlonky3s(t *testing.T) {
	circuits, err := filepath.Glob("testdata/upstream/*.circuit")
	if err != nil || len(circuits) == 0 {
		t.Fatalf("found %d circuits: %v", len(circuits), err)
	}
	for _, circuit := range circuits {
		stem := strings.TrimSuffix(circuit, ".circuit")
		t.Run(filepath.Base(stem), func(t *testing.T) { checkUpstreamProof(t, stem) })
	}
}

func checkUpstreamProof(t *testing.T, stem string) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	read := func(extension string) []byte {
		t.Helper()
		file, err := os.ReadFile(stem + extension)
		check(err)
		return file
	}
	s, err := definition.Decode(read(".circuit"))
	check(err)
	st, err := definition.DecodeStatement(read(".statement"), s)
	check(err)
	want, witness := read(".proof"), read(".traces")
	check(verifier.VerifyBytes(s, st, want, len(want)))

	var seed *[32]byte
	if s.Hides() {
		digits, err := hex.DecodeString(string(read(".seed")))
		check(err)
		seed = (*[32]byte)(digits)
	}
	cpu := device.NewCPU(2)
	c, err := NewKey(s, cpu)
	check(err)
	defer c.Release()
	for _, frugal := range []bool{false, true} {
		file := definition.TraceFile{Data: bytes.NewReader(witness), Size: int64(len(witness))}
		traces, err := file.Read(s, st.LogHeights, tree.Sequential)
		check(err)
		got, err := proveLocally(c, st, traces, seed, Options{Device: cpu, Frugal: frugal})
		check(err)
		if !bytes.Equal(got, want) {
			t.Errorf("the proof differs from Plonky3's (frugal mode: %t)", frugal)
		}
	}
}

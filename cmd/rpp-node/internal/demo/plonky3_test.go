package demo

import (
	"bytes"
	"os"
	"path"
	"testing"

	"rpp-node/prover/engine/device"
	_ "rpp-node/prover/platform/testenv" // removes the variables of a real cluster
)

// The conformance program writes the originals with released Plonky3.
func TestRecordedCaseIsPlonky3s(t *testing.T) {
	for _, extension := range []string{".circuit", ".statement", ".traces", ".proof"} {
		original := "../../../../prover/engine/testdata/upstream/" + path.Base(recordedStem) + extension
		want, err := os.ReadFile(original)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := recorded.ReadFile(recordedStem + extension); err != nil || !bytes.Equal(got, want) {
			t.Errorf("copy %s to the folder recorded again (%v)", original, err)
		}
	}
}

func TestProofEqualsTheRecordedProof(t *testing.T) {
	if p, err := compareWithPlonky3(t.TempDir(), device.NewCPU(1)); err != nil || !p.Equal {
		t.Errorf("%+v, %v", p, err)
	}
}

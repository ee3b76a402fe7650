package demo

import (
	"bytes"
	"embed"
	"os"
	"path/filepath"

	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/prover/engine/device"
)

// recorded is a copy of one case of prover/engine/testdata/upstream. Released Plonky3 made its proof.
//
//go:embed recorded
var recorded embed.FS

const (
	recordedStem    = "recorded/uni-babybear8-poseidon2w16-plain"
	recordedRelease = "0.8.0"
)

// demoPlonky3 is the result of the comparison with Plonky3's proof.
type demoPlonky3 struct {
	Release    string `json:"release"`
	ProofBytes int    `json:"proof_bytes"` // of Plonky3's proof
	Equal      bool   `json:"equal"`
}

// compareWithPlonky3 proves the recorded case in this process, because its few queries are below the security floor of a
// cluster. It writes the case's files below dir.
func compareWithPlonky3(dir string, dev *device.CPU) (demoPlonky3, error) {
	if err := os.CopyFS(dir, recorded); err != nil {
		return demoPlonky3{}, err
	}
	want, err := recorded.ReadFile(recordedStem + ".proof")
	if err != nil {
		return demoPlonky3{}, err
	}
	own, err := readOwnJob(offline.CircuitFilesAt(filepath.Join(dir, recordedStem)))
	if err != nil {
		return demoPlonky3{}, err
	}
	made, err := own.prove(dev)
	if err != nil {
		return demoPlonky3{}, err
	}
	return demoPlonky3{Release: recordedRelease, ProofBytes: len(want), Equal: bytes.Equal(made, want)}, nil
}

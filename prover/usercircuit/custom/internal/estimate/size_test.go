package estimate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/definition"
)

// The recorded proofs have few queries, so their sizes vary more than those of usual proofs.
func TestProofBytesOfRecordedProofs(t *testing.T) {
	proofs, _ := filepath.Glob("../../../../definition/testdata/*.proof")
	if len(proofs) == 0 {
		t.Fatal("there are no recorded proofs")
	}
	for _, name := range proofs {
		read := func(suffix string) []byte {
			b, err := os.ReadFile(strings.TrimSuffix(name, ".proof") + suffix)
			if err != nil {
				t.Fatal(err)
			}
			return b
		}
		s, err := definition.Decode(read(".circuit"))
		if err != nil {
			t.Fatal(err)
		}
		st, err := definition.DecodeStatement(read(".statement"), s)
		if err != nil {
			t.Fatal(err)
		}
		got, want := ProofBytes(s, st.LogHeights), len(read(".proof"))
		t.Logf("%s: estimated %d bytes, actual %d", filepath.Base(name), got, want)
		if ratio := float64(got) / float64(want); ratio < 0.8 || ratio > 1.2 {
			t.Errorf("%s: the estimate is %.2f of the size", name, ratio)
		}
	}
}

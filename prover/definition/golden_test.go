package definition_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/system/verifier"
)

// The files in testdata are version 1 of the three formats as the Rust crate writes them, for
// cases of its differential test. Released Plonky3 made each proof on one thread. Unlike the
// vectors, they cover BabyBear, uni-stark in format 0.7, other round constants and other starts of
// the transcript.
func TestGoldenFiles(t *testing.T) {
	circuits, err := filepath.Glob("testdata/*.circuit")
	if err != nil || len(circuits) != 10 {
		t.Fatalf("%d golden definitions, want 10 (%v)", len(circuits), err)
	}
	for _, circuit := range circuits {
		name := strings.TrimSuffix(circuit, ".circuit")
		t.Run(filepath.Base(name), func(t *testing.T) {
			read := func(extension string) []byte {
				b, err := os.ReadFile(name + extension)
				if err != nil {
					t.Fatal(err)
				}
				return b
			}
			f, want := files{read(".circuit"), read(".statement"), read(".traces")}, read(".proof")
			if err := readAll(t, f); err != nil {
				t.Fatal(err)
			}
			if err := f.verify(t, want); err != nil {
				t.Errorf("Plonky3's proof: %v", err)
			}
			if got, err := f.prove(t, whole()); err != nil || !bytes.Equal(got, want) {
				t.Errorf("the proof differs from Plonky3's (%v)", err)
			}
		})
	}
}

func Example() {
	const name = "testdata/08-batch-babybear-bytes"
	circuitFile, _ := os.ReadFile(name + ".circuit")
	statementFile, _ := os.ReadFile(name + ".statement")
	proof, _ := os.ReadFile(name + ".proof")

	s, err := definition.Decode(circuitFile)
	if err != nil {
		fmt.Println(err)
		return
	}
	statement, err := definition.DecodeStatement(statementFile, s)
	if err == nil {
		err = verifier.VerifyBytes(s, statement, proof, definition.MaxProofBytes)
	}
	fmt.Println(s.Protocol().Kind, s.Protocol().Format, s.Hash, err)
	// Output: batch-stark 0.8 keccak-bytes <nil>
}

package registered

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
)

func TestGoldenWitness(t *testing.T) {
	want := must(os.ReadFile("testdata/witness.v1"))
	if got := EncodeWitness([]byte("a statement"), []byte("traces")); !bytes.Equal(got, want) {
		t.Errorf("the encoding is %x, want %x", got, want)
	}
	statement, traces, err := decodeWitness(want)
	if err != nil || string(statement) != "a statement" || string(traces) != "traces" {
		t.Errorf("got %q and %q (%v)", statement, traces, err)
	}
	for n := range len(want) - len(traces) {
		if _, _, err := decodeWitness(want[:n]); !errors.Is(err, ErrWitness) {
			t.Errorf("the first %d bytes: %v", n, err)
		}
	}
	padded := bytes.Clone(want)
	padded[len(want)-len(traces)-1] = 1
	if _, _, err := decodeWitness(padded); !errors.Is(err, ErrWitness) {
		t.Errorf("padding that is not zero: %v", err)
	}
	want[len(witnessMagic)]++
	if _, _, err := decodeWitness(want); !errors.Is(err, ErrWitness) {
		t.Errorf("version 2: %v", err)
	}
}

// FuzzPrepare feeds the leader's side with a definition and a witness.
func FuzzPrepare(f *testing.F) {
	for _, name := range goldenNames(f) {
		b, _ := golden(name)
		f.Add(b.body, b.witness)
	}
	f.Fuzz(func(t *testing.T, body, witness []byte) {
		if statement, traces, err := decodeWitness(witness); err == nil && !bytes.Equal(EncodeWitness(statement, traces), witness) {
			t.Fatal("the witness has two encodings")
		}
		s, err := Open(body)
		if err != nil {
			if !errors.Is(err, ErrLimit) && !errors.Is(err, ErrDefinition) {
				t.Fatalf("an error of no known kind: %v", err)
			}
			return
		}
		if definition.Fingerprint(s) != blake3.Sum256(body) {
			t.Fatal("the fingerprint is not the digest of the body")
		}
		_, job, err := Prepare(s, "acme", witness)
		if c := job.Cost; err == nil && (c.Cells == 0 || c.Cells > MaxCells || c.PeakBytes < int64(len(witness))) {
			t.Fatalf("an accepted job costs %+v", c)
		}
	})
}

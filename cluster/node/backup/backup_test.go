package backup_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"testing"

	"rpp-node/cluster/node/backup"
)

// stateOnly is a backup as cluster/internal/replication/raft writes it.
func stateOnly(t testing.TB) []byte {
	b, err := os.ReadFile("../../internal/replication/raft/testdata/backup.v1")
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func withProofs(t testing.TB, proofs ...string) []byte {
	var b bytes.Buffer
	b.Write(stateOnly(t))
	w, err := backup.NewWriter(&b)
	for _, p := range proofs {
		err = errors.Join(err, w.Add([]byte(p)))
	}
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestOpenSeparatesTheStateFromTheProofs(t *testing.T) {
	f, err := backup.Open(bytes.NewReader(withProofs(t, "one")))
	if err != nil {
		t.Fatal(err)
	}
	if state, err := io.ReadAll(f.Restorable()); err != nil || !f.HasProofs || !bytes.Equal(state, stateOnly(t)) {
		t.Errorf("the part for a running cluster is another: %v", err)
	}
	if f, err = backup.Open(bytes.NewReader(stateOnly(t))); err != nil || f.HasProofs {
		t.Errorf("a state alone: %v", err)
	}
}

func TestGolden(t *testing.T) {
	golden, err := os.ReadFile("testdata/proofs.v1")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(withProofs(t, "one", "two")[len(stateOnly(t)):], golden) {
		t.Error("the format changed under its version")
	}
}

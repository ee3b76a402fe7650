package testenv

import (
	"bytes"
	"os"
	"testing"
)

// Golden fails the test unless a golden file contains got, and returns the file's contents. If update is true, it
// writes the file first. Callers pass their -update flag.
func Golden(tb testing.TB, path string, got []byte, update bool) []byte {
	tb.Helper()
	if update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			tb.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		tb.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		at := 0
		for at < min(len(got), len(want)) && got[at] == want[at] {
			at++
		}
		tb.Errorf("%s differs from byte %d on: got %.80q, want %.80q; a change to a released format needs a new version",
			path, at, got[at:], want[at:])
	}
	return want
}

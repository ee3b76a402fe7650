package main

import (
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

func TestFieldOfLinuxIsReported(t *testing.T) {
	testenv.Long(t)
	if _, err := check("linux", "./testdata/planted"); err != nil {
		t.Errorf("for Linux: %v", err)
	}
	if _, err := check("darwin", "./testdata/planted"); err == nil || !strings.Contains(err.Error(), "Pdeathsig") {
		t.Errorf("for macOS: %v, want an error about Pdeathsig", err)
	}
}

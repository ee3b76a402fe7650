package main

import (
	"path/filepath"
	"testing"
)

// Each requirement from 1 to 89 is listed once, with a check that exists. Only the requirement
// of identity proofs and recursive proofs may be marked as not met.
func TestEveryRowIsShown(t *testing.T) {
	if _, err := page(filepath.Join("..", "..", "..")); err != nil {
		t.Error(err)
	}
	next := 1
	for _, p := range parts {
		for _, r := range p.rows {
			if r.number != next {
				t.Errorf("row %d stands where %d should", r.number, next)
			}
			next++
			if r.notYet != "" && r.number != 28 {
				t.Errorf("row %d: not yet", r.number)
			}
		}
	}
	if next != 93 {
		t.Errorf("the last row is %d", next-1)
	}
}

func TestMissingChecksAreFound(t *testing.T) {
	for _, check := range []string{"make gate-none", "cluster/local.TestNone", "prover/verifier.FuzzNone", "scripts/none.sh"} {
		if find(filepath.Join("..", "..", ".."), check) == nil {
			t.Errorf("%s does not exist, but it is accepted", check)
		}
	}
}

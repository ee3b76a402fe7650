package main

import (
	"path/filepath"
	"testing"
)

// Every promise from 1 to 86 is there once, shown by a test that exists; only the promise
// of proofs of proofs may say "not kept".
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
	if next != 87 {
		t.Errorf("the last row is %d", next-1)
	}
}

package keys

import (
	"testing"

	"rpp-node/cluster/fsm"
	"rpp-node/prover/circuit"
)

// Every version of every circuit came with some version of the log, the newest with the one
// that this release announces at the latest; and the first of all may always be used.
func TestEveryCircuitIsAllowed(t *testing.T) {
	before := Allowed(1)
	for _, f := range circuit.Families() {
		for _, name := range f.Variants {
			for _, v := range f.Versions(name.Name) {
				if !Allowed(fsm.CommandVersion)(v) {
					t.Errorf("%s/%s version %d: list it in brought", v.Family, v.Name, v.Version)
				}
				if before(v) != (v.Version == 1) {
					t.Errorf("%s/%s version %d: allowed under version 1 of the log: %v", v.Family, v.Name, v.Version, before(v))
				}
			}
		}
		for commands, newest := range map[uint32]bool{1: false, fsm.CommandVersion: true} {
			list := Wanted(&f, commands)
			count := len(f.Variants)
			if !newest && f.Name == "state" {
				count -= 2 // segments came with version 2
			}
			if len(list) != count {
				t.Errorf("%s: %d variants are wanted, want %d", f.Name, len(list), count)
			}
			for i, id := range list {
				shown, version := Shown(id)
				want := uint32(1)
				if newest {
					want = f.Variants[i].Version
				}
				if shown.Variant != f.Variants[i].Name || version != want {
					t.Errorf("%s: %v is shown as %v version %d, want version %d", f.Name, id, shown, version, want)
				}
			}
		}
	}
}

// What a key needs of a worker follows from the circuit that it is for.
func TestSince(t *testing.T) {
	f, err := circuit.ByName("state")
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range append(f.Versions(f.Default), f.Versions(f.Variants[0].Name)...) {
		if got := Since(fsm.VariantID{Family: "state", Variant: v.KeyName()}); got != v.Version {
			t.Errorf("%s version %d came with version %d of the log", v.Name, v.Version, got)
		}
	}
	if got := Since(fsm.VariantID{Family: "none"}); got != 1 {
		t.Errorf("an unknown family came with version %d", got)
	}
}

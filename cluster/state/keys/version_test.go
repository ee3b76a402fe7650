package keys

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
)

// Once the upgrade to this release is finalised, jobs may use every circuit. Under the first log
// version they may use only the circuits of the first release.
func TestEveryCircuitIsAllowed(t *testing.T) {
	before := jobspec.Allowed(1)
	for _, f := range circuit.Families() {
		for _, name := range f.Variants {
			for _, v := range f.Versions(name.Name) {
				if !jobspec.Allowed(fsm.CommandVersion)(v) {
					t.Errorf("%s/%s version %d: its log version is not one of this release", v.Family, v.Name, v.Version)
				}
				if before(v) != (v.LogVersion == 1) {
					t.Errorf("%s/%s version %d: allowed under version 1 of the log: %v", v.Family, v.Name, v.Version, before(v))
				}
			}
		}
		for commands, newest := range map[uint32]bool{1: false, fsm.CommandVersion: true} {
			list := Wanted(&f, commands)
			count := len(f.Variants)
			if !newest && f.Variants[0].LogVersion > 1 {
				count = 0 // A superseded version never stands in for one that came later.
			}
			if len(list) != count {
				t.Errorf("%s: %d variants are wanted, want %d", f.Name, len(list), count)
			}
			for i, id := range list {
				shown, version := Shown(id)
				want := f.Variants[i].Version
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

// A new family has circuit version 1, but it must still wait until the upgrade is finalised.
func TestNewFamilyIsRefusedUntilFinalise(t *testing.T) {
	f, err := circuit.ByName("pruning")
	if err != nil {
		t.Fatal(err)
	}
	w, err := f.Sample(1, 1)
	if err != nil {
		t.Fatal(err)
	}
	for i := range f.Variants {
		f.Variants[i].LogVersion = fsm.CommandVersion // as if this release introduced the family
	}
	for commands := uint32(1); commands <= fsm.CommandVersion; commands++ {
		_, err := family.PrepareWithin(f.Name, w.Binary(), func(v *circuit.Variant) bool {
			return jobspec.Allowed(commands)(f.Versions(v.Name)[0])
		})
		keys := len(Wanted(f, commands))
		var invalid *engine.InvalidWitness
		mustWait := errors.As(err, &invalid) && errors.Is(err, circuit.ErrUnknown) // the API answers "not finalised"
		if commands < fsm.CommandVersion && (!mustWait || keys != 0) || commands == fsm.CommandVersion && (err != nil || keys != len(f.Variants)) {
			t.Errorf("log version %d: %d keys are preloaded, and the job gets: %v", commands, keys, err)
		}
	}
	if jobspec.Allowed(fsm.CommandVersion)(&circuit.Variant{Version: 1}) {
		t.Error("a circuit without a log version is allowed")
	}
}

// A circuit that no release has must not claim the log version of a release, or a cluster would
// accept its jobs while voters of that release are running. A released circuit keeps its log version.
func TestUnreleasedCircuitsHaveAnUnreleasedLogVersion(t *testing.T) {
	const file = "testdata/released-circuits.txt"
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	released := slices.DeleteFunc(strings.Split(string(b), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
	newest := newestReleasedLogVersion(t)
	var declared []string
	for _, f := range circuit.Families() {
		for _, v := range slices.Concat(f.Variants, f.Former) {
			line := fmt.Sprintf("%s/%s/%d %d", v.Family, v.Name, v.Version, v.LogVersion)
			declared = append(declared, line)
			if int(v.LogVersion) <= newest && !slices.Contains(released, line) {
				t.Errorf("%q is not in %s: a new circuit needs a log version above %d", line, file, newest)
			}
		}
	}
	for _, line := range released {
		if !slices.Contains(declared, line) {
			t.Errorf("%q was released, but the registry does not have it", line)
		}
	}
}

// newestReleasedLogVersion reads the table of releases, whose rows begin with a commit and its log version.
func newestReleasedLogVersion(t *testing.T) (newest int) {
	const page = "../../../docs/reference/compatibility.md"
	b, err := os.ReadFile(page)
	for _, row := range regexp.MustCompile("(?m)^\\| `[0-9a-f]{7,}` \\| (\\d+) \\|").FindAllSubmatch(b, -1) {
		version, _ := strconv.Atoi(string(row[1])) // the pattern matches only digits
		newest = max(newest, version)
	}
	if newest == 0 {
		t.Fatalf("%s has no table of releases: %v", page, err)
	}
	return newest
}

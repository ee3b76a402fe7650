//go:build !race

// Under the race detector, a sync.Pool drops values at random, which inflates the allocations that this file measures.

package main

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// initCost is what the runtime reports about the initialisation of packages.
type initCost struct{ bytes, allocations int }

// initCosts starts the program, and returns the costs of its packages in the order of their initialisation.
func initCosts(t *testing.T) (order []string, costs map[string]initCost) {
	t.Helper()
	cmd := exec.Command("rpp-node", "version")
	cmd.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	costs = map[string]initCost{}
	for line := range strings.Lines(string(out)) {
		var name string
		var at, clock float64
		var c initCost
		if _, err := fmt.Sscanf(line, "init %s @%f ms, %f ms clock, %d bytes, %d allocs", &name, &at, &clock, &c.bytes, &c.allocations); err == nil {
			order, costs[name] = append(order, name), c
		}
	}
	if len(order) == 0 {
		t.Fatalf("the runtime has reported no package:\n%s", out)
	}
	return order, costs
}

// Every command and every first proof of the crate pays for what a package computes at its initialisation. Use
// sync.OnceValue for a table or a regular expression.
func TestInitialisationIsSmall(t *testing.T) {
	const allocationsOfOneMax = 400
	ownMax, wholeMax := initCost{300 << 10, 2000}, initCost{1700 << 10, 8500}
	order, costs := initCosts(t)
	var own, whole initCost
	for _, name := range order {
		if name == "main" || name == "rpp-node/cmd/rpp-node" || strings.Contains(name, "test") { // These have the tests' variables.
			continue
		}
		c := costs[name]
		whole = initCost{whole.bytes + c.bytes, whole.allocations + c.allocations}
		if strings.HasPrefix(name, "rpp-node/") && !strings.Contains(name, "/proto/") {
			own = initCost{own.bytes + c.bytes, own.allocations + c.allocations}
			if c.allocations > allocationsOfOneMax {
				t.Errorf("%s makes %d allocations", name, c.allocations)
			}
		}
	}
	t.Logf("our packages: %+v; with generated code and libraries: %+v", own, whole)
	if own.bytes > ownMax.bytes || own.allocations > ownMax.allocations {
		t.Errorf("our packages allocate %+v, want at most %+v", own, ownMax)
	}
	if whole.bytes > wholeMax.bytes || whole.allocations > wholeMax.allocations {
		t.Errorf("all packages allocate %+v, want at most %+v", whole, wholeMax)
	}
	if at := slices.Index(order, "rpp-node/cmd/rpp-node/internal/prefault"); at > slices.Index(order, "reflect") {
		t.Errorf("the heap's pages are brought in only after %d packages", at)
	}
}

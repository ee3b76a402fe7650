package circuittest_test

import (
	"fmt"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/platform/testenv"
)

// gateScale is what the sampled work is divided by: SCALE in a gate.
func gateScale(tb testing.TB) int {
	if testenv.InGate() {
		return testenv.Scale(tb)
	}
	if testing.Short() {
		return 200
	}
	return 40
}

// TestCircuitsGate is `make gate-circuits`: all that the tests of this package do, at full
// size.
func TestCircuitsGate(t *testing.T) {
	testenv.Gate(t, "gate-circuits")
	scale := gateScale(t)
	cases, accepted := force(t, scale)
	tampered := manipulate(t, scale, false)
	mutants := mutate(t, scale)
	mutants.report(t)
	score := 100 * len(mutants.noticed) / (len(mutants.noticed) + len(mutants.missed))
	fmt.Printf("circuits families=%d never_provable=%d accepted=%d tamper=%d tamper_accepted=%d mutation_score=%d%%\n",
		len(circuit.Families()), cases, accepted, tampered.tried, tampered.accepted, score)
}

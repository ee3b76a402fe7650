package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
	"rpp-node/prover/internal/asm"
)

func TestProofRefusesMissingSteps(t *testing.T) {
	for width := range plan.Diagonals {
		for _, missing := range []plan.Kernel{plan.Carry, plan.Settle} {
			t.Run(fmt.Sprint(width, names[missing]), func(t *testing.T) {
				defer func() {
					if reason, _ := recover().(string); !strings.Contains(reason, "may round") {
						t.Errorf("the proof ended with %q, want a rounding error", reason)
					}
				}()
				prove(asm.AVX512, width, func(width, full, _ int) []plan.Step {
					return slices.DeleteFunc(plan.Steps(width, full, 22), func(s plan.Step) bool { return s.Kernel == missing })
				})
			})
		}
	}
}

package steps

import (
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/matrix"
)

// Only the built-in families have tables of Poseidon2 permutations, and none of them uses Goldilocks.

// FillsPermutations implements shard.Accelerator.
func (*Device) FillsPermutations(*field.Field) bool { return false }

func (*Device) permutations(*field.Field, matrix.Matrix, ...view) {
	panic("steps: a trace over Goldilocks is deferred") // FillsPermutations rules that out.
}

func (*Device) checkPermutations(*field.Field, int, int, int) error { return nil }

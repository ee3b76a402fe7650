package steps

import (
	"testing"

	narrowdevice "rpp-node/prover/engine/device"
	narrowshard "rpp-node/prover/engine/shard"
	"rpp-node/prover/goldilocks/engine"
	"rpp-node/prover/goldilocks/engine/shard"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/merkle"
)

const (
	proverFolder = "../../../../"
	goldenFolder = proverFolder + "usercircuit/testdata"
)

var suites = []merkle.Kind{
	merkle.Poseidon2W8, merkle.Keccak, merkle.Poseidon2W12, merkle.KeccakBytes, merkle.SHA256, merkle.BLAKE3, merkle.Poseidon2W12W8,
}

var wrongKernels = []wrongKernel{
	{usualScheme(field.Goldilocks, 2, merkle.Poseidon2W8), mutant{nil, "poseidon2_w8_goldilocks", "P >> 61", "P >> 62"}},
	{usualScheme(field.Goldilocks, 2, merkle.Keccak), mutant{nil, "keccak_goldilocks", "setElement(s, i, AT(m, r, c))", "setElement(s, i, (uint)AT(m, r, c))"}},
	{usualScheme(field.Goldilocks, 2, merkle.Keccak), mutant{nil, "air_goldilocks2", "(ulong)sum.top << 32", "sum.top"}},
	{usualScheme(field.Goldilocks, 3, merkle.Keccak), mutant{nil, "fri_goldilocks3", "(4u << step) - 1", "4u << step"}},
	{usualScheme(field.Goldilocks, 2, merkle.Keccak), mutant{nil, "ntt_goldilocks", "difference.low - difference.high", "difference.low"}},
}

// wideOnly is an accelerator of the options that serves only Goldilocks.
type wideOnly struct {
	narrowshard.Accelerator
	wide shard.Accelerator
}

func (w wideOnly) Goldilocks() shard.Accelerator { return w.wide }

// optionsWith returns the options of a proof on an accelerator, which may be nil.
func optionsWith(a shard.Accelerator) engine.Options {
	o := engine.Options{Device: narrowdevice.NewCPU(cpu.Workers()), Plan: lowCrown}
	if a != nil {
		o.Accelerator = wideOnly{wide: a}
	}
	return o
}

// TestOnStandIn runs the other tests with the PTX.
func TestOnStandIn(t *testing.T) { rerunOnStandIn(t, open(t), "OnStandIn|RacesGate", "gpu") }

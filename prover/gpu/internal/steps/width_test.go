package steps

import (
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

const (
	proverFolder = "../../../"
	goldenFolder = proverFolder + "definition/testdata"
)

var suites = []merkle.Kind{merkle.Poseidon2, merkle.Keccak, merkle.Poseidon2W16, merkle.KeccakBytes, merkle.SHA256, merkle.BLAKE3}

var wrongKernels = []wrongKernel{
	{usualScheme(field.KoalaBear, 8, merkle.Keccak), mutant{nil, "fri_koalabear8", "EACH(k, D - 1) {", "EACH(k, D - 2) {"}},
	{usualScheme(field.KoalaBear, 4, merkle.SHA256), mutant{nil, "sha256_koalabear", "words << 5", "words << 4"}},
	{usualScheme(field.KoalaBear, 4, merkle.BLAKE3), mutant{nil, "blake3_koalabear", "last && sizes == 0", "sizes == 0"}},
}

// optionsWith returns the options of a proof on an accelerator, which may be nil.
func optionsWith(a shard.Accelerator) engine.Options {
	return engine.Options{Device: cpu, Plan: lowCrown, Accelerator: a}
}

package keccak

import (
	"testing"

	"rpp-node/prover/platform/kernels"
)

// withoutSHA3 repeats a test with the rounds in plain NEON, if it has run with the SHA-3 instructions.
func withoutSHA3(t *testing.T, test func(t *testing.T)) {
	if kernels.Active() == kernels.NEON && hasSHA3 {
		hasSHA3 = false
		defer func() { hasSHA3 = true }()
		t.Run("neon without SHA-3", test)
	}
}

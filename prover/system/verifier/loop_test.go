package verifier_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// Concurrent checks give the result of checks in order, also for a proof that fails several of them.
func TestLoopKeepsTheResult(t *testing.T) {
	f, rng := loadFixture(t, "mixed_p2_d5_odd"), rand.New(rand.NewPCG(1, 2))
	codes := map[verifier.Code]bool{}
	for round := range 300 {
		b := slices.Clone(f.bin)
		for range round % 4 {
			b[rng.IntN(len(b))] ^= 1
		}
		want := verifier.VerifyBytes(f.sys, f.st, b, codec.MaxProofBytes)
		if got := verifier.VerifyBytesOn(parallel.On(8), f.sys, f.st, b, codec.MaxProofBytes); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("round %d: %v, want %v", round, got, want)
		}
		if want != nil {
			codes[codeOf(t, want)] = true
		}
	}
	if len(codes) < 3 {
		t.Errorf("the changed proofs were refused only with %v", codes)
	}
}

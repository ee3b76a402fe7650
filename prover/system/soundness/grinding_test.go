package soundness

import (
	"errors"
	"math"
	"testing"
)

// Grinding before a challenge adds its bits to the term of that challenge, and to no other.
func TestGrindingAddsToItsOwnTerm(t *testing.T) {
	p := Params{ExtensionBits: 124, LogBlowup: 1, NumQueries: 100, MaxLogArity: 1, DigestBits: ClaimCap}
	s := Shape{LogHeight: 16, Constraints: 10, Degree: 3, OpeningPoints: 2, Functions: 100, Interactions: 1 << 16, MessageWidth: 2}
	plain, err := Analyse(p, s)
	if err != nil {
		t.Fatal(err)
	}
	ground, err := AnalyseWith(p, s, Grinding{LookupBits: 3, OODBits: 5, BatchBits: 7})
	if err != nil {
		t.Fatal(err)
	}
	gains := map[Source]float64{LogUp: 3, DEEP: 5, Batch: 7}
	for _, term := range plain.UniqueDecoding.Terms() {
		if bits, _ := ground.UniqueDecoding.Term(term.Source); math.Abs(bits-term.Bits-gains[term.Source]) > 1e-9 {
			t.Errorf("%s gains %g bits, want %g", term.Source, bits-term.Bits, gains[term.Source])
		}
	}
	if _, err := AnalyseWith(p, s, Grinding{OODBits: MaxPoWBits + 1}); !errors.As(err, new(*InputError)) {
		t.Errorf("too many bits: %v", err)
	}
}

package gadget

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/field"
)

// The index finds what a map finds, also while it grows past what was expected.
func TestQuestionIndex(t *testing.T) {
	for _, expected := range []int{-1, 0, 1, 64, 5000} {
		rng, p, want := rand.New(rand.NewPCG(1, 2)), NewPermutations(), map[State]field.Elem{}
		if expected >= 0 {
			p.Expect(expected)
		}
		for range 3000 {
			var in State
			in[rng.IntN(StateLen)] = field.Elem(rng.IntN(100))
			p.Record(in)
			want[in] = Field.Add(want[in], Field.One())
		}
		if p.Count() != len(want) {
			t.Fatalf("%d expected: %d questions, want %d", expected, p.Count(), len(want))
		}
		for q := p.questions; len(q) > 0; q = q[questionWidth:] {
			if q[questionCount] != want[State(q)] {
				t.Fatalf("%d expected: %v has another count", expected, State(q))
			}
		}
	}
}

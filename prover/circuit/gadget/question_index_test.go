package gadget

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/field"
)

// The index finds what a map finds, also while it grows past what was expected, and for inputs that collide.
func TestQuestionIndex(t *testing.T) {
	var colliding []State
	for in := (State{}); len(colliding) < 3*indexProbes; in[0]++ {
		if hashOf(&in)%(1<<14) == 0 {
			colliding = append(colliding, in)
		}
	}
	for _, expected := range []int{-1, 0, 1, 64, 5000} {
		rng, p, want := rand.New(rand.NewPCG(1, 2)), NewPermutations(), map[State]field.Elem{}
		if expected >= 0 {
			p.Expect(expected)
		}
		for i := range 3000 {
			var in State
			in[rng.IntN(StateLen)] = field.Elem(rng.IntN(100))
			if i%10 == 0 {
				in = colliding[rng.IntN(len(colliding))]
			}
			p.Record(in)
			want[in] = Field.Add(want[in], Field.One())
		}
		if p.Count() != len(want) || len(p.index.crowded) == 0 {
			t.Fatalf("%d expected: %d questions, %d without a slot; want %d, and some", expected, p.Count(), len(p.index.crowded), len(want))
		}
		for q := p.questions; len(q) > 0; q = q[questionWidth:] {
			if q[questionCount] != want[State(q)] {
				t.Fatalf("%d expected: %v has another count", expected, State(q))
			}
		}
	}
}

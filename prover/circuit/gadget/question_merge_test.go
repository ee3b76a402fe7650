package gadget

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
)

// The rows of P2 are those that a map finds, in the order of the first question. This also holds for inputs
// whose hashes collide, for questions that tasks record, and for questions that follow a count.
func TestMergedQuestions(t *testing.T) {
	var colliding []State // of one class and one slot
	for in := (State{}); len(colliding) < 3*indexProbes; in[0]++ {
		if hash := hashOf(&in); hash%(1<<13) == 0 && hash>>30 == 0 {
			colliding = append(colliding, in)
		}
	}
	rng := rand.New(rand.NewPCG(1, 2))
	asked := make([]State, 3*listLen+7)
	var order []State
	answers := map[State][2]field.Elem{}
	for i := range asked {
		asked[i][rng.IntN(StateLen)] = field.Elem(rng.IntN(200))
		if i%10 == 0 {
			asked[i] = colliding[rng.IntN(len(colliding))]
		}
		counts, seen := answers[asked[i]]
		if !seen {
			order = append(order, asked[i])
		}
		counts[i%2] = Field.Add(counts[i%2], Field.One())
		answers[asked[i]] = counts
	}
	ask := func(from, to int, p *Permutations) {
		for i := from; i < to; i++ {
			[]func(State){p.Record, p.RecordFull}[i%2](asked[i])
		}
	}
	for name, record := range map[string]func(*Permutations){
		"at once":  func(p *Permutations) { ask(0, len(asked), p) },
		"expected": func(p *Permutations) { p.Expect(listLen + 5); ask(0, len(asked), p) },
		"counted":  func(p *Permutations) { ask(0, 3000, p); p.Count(); ask(3000, len(asked), p) },
		"in tasks": func(p *Permutations) { p.Chunks(len(asked), 37, ask) },
	} {
		p := NewPermutations()
		record(p)
		m, err := p.Trace(12)
		if err != nil || p.Count() != len(order) {
			t.Fatalf("%s: %d different questions, want %d (%v)", name, p.Count(), len(order), err)
		}
		for r := range m.Height() {
			var want question
			if r < len(order) {
				want = question{in: order[r], answers: answers[order[r]]}
			}
			if row := m.Row(r); State(row) != want.in || !slices.Equal(row[p2Count:], want.answers[:]) {
				t.Fatalf("%s: row %d has another input or other counts", name, r)
			}
		}
		m.Put()
	}
}

package engine_test

import (
	"errors"
	"testing"

	"rpp-node/prover/goldilocks/engine"
	"rpp-node/prover/goldilocks/engine/mask"
	"rpp-node/prover/goldilocks/engine/shard"
	"rpp-node/prover/goldilocks/engine/stark"
	"rpp-node/prover/goldilocks/field"
)

// unsaltedFold loses the salts of one round of FRI, apart from the first few.
type unsaltedFold struct {
	mask.Generator
	round int
}

func (g unsaltedFold) Fill(dst []field.Elem, s mask.Stream, from int) {
	const kept = 64
	if g.Generator.Fill(dst, s, from); s.Commitment == mask.Folding && s.Index == g.round {
		clear(dst[min(max(kept-from, 0), len(dst)):])
	}
}

// Only the coordinator salts the trees of FRI's last rounds.
func TestHelperConfirmsTheSaltsOfTheCrown(t *testing.T) {
	g := newHeavyGroup(t)
	proof, err := g.prove(0, func(s stark.Stage, _ *engine.Group) error {
		if j := g.states[0].Job; s == stark.StagePrepare {
			round := 0
			for j.Cut(shard.TreeID{Folding: true, Index: round}) {
				round++
			}
			j.Masks = unsaltedFold{j.Masks, round}
		}
		return nil
	})
	if proof != nil || !errors.Is(err, engine.ErrFault) {
		t.Errorf("the proof has %d bytes (%v), want a fault", len(proof), err)
	}
}

package registered

import (
	"fmt"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/key"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
	"rpp-node/prover/system/weakness"
)

// The leader refuses the leaks of a circuit unless the request accepts them. A worker does not learn what was accepted,
// so it refuses the leaks that nobody can accept on a cluster: those below, a short table (readStatement), too few
// codewords (Check), and traces that do not send their blinding (engine.Job).

// checkSeed refuses a seed that is clearly not random. The witness must be complete.
func (in *inputs) checkSeed() error {
	if in.seed == nil {
		return nil
	}
	if err := mask.CheckSeed(in.seed); err != nil {
		return &engine.InvalidWitness{Err: fmt.Errorf("%w, so anyone can confirm a guess of the witness; draw 32 random bytes for each job", err)}
	}
	return nil
}

// checkBlindingWidth refuses a circuit whose blinding messages would connect its tables, but have too few adjacent fields
// for its extension. Its author means to hide the buses, and a leader of 0.9.0 admits its jobs although nothing was accepted.
func checkBlindingWidth(s *system.System) error {
	if !s.Hides() || !lookup.HasNonces(s.Circuit) {
		return nil
	}
	refusal := key.Weaknesses(s, nil, weakness.Of(weakness.RevealedBus)).Refusal()
	return weakness.Forbid(refusal, engine.ShortBlinding)
}

package split

import (
	"slices"

	"rpp-node/prover/system"
)

// fillsStage reports whether the step is nearly all the work of its stage.
func (s *step) fillsStage() bool {
	return s.heavy || s.commits && !s.tree.Folding && s.tree.Round != system.Random
}

// reportProgress tells the listener how far the step has come.
func (b *barrier) reportProgress() {
	if !b.open() || b.listener.Advance == nil || !b.fillsStage() {
		return
	}
	var done, underWay float64
	for i := range b.done {
		if b.done[i] {
			done++
		} else {
			underWay += b.underWay(i)
		}
	}
	shards := float64(len(b.done))
	b.listener.Advance(done/shards, (done+underWay)/shards)
}

// extensionShare is about the largest part of a commitment's work that its extension takes.
const extensionShare = 0.5

// underWay is the part of a shard's work that its member has been asked for. In the first step, a member extends
// shards before their own request.
func (b *barrier) underWay(shard int) float64 {
	switch m := b.assignee(shard); {
	case m == nil || m.inFlight == nil:
	case slices.Contains(m.inFlight.shards, shard):
		return 1
	case b.first && slices.Contains(m.requested, shard):
		return extensionShare
	}
	return 0
}

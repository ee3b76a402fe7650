package footprint

import (
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// ParticipantProcessBytes is the memory of a participant's process beside its proof.
const ParticipantProcessBytes = 24 << 20

// Every participant keeps the quotient's chunks. Until they are in order, the coordinator also has the values as frames and as results.
const passingCopies = 2

// Participant predicts the memory of a participant of a split with 2^logShards shards.
func (p Proof) Participant(logShards int) ParticipantMemory {
	l := p.layout(logShards)
	z := ParticipantMemory{Blocks: 1 << l.logBlocks}
	heap := l.storedKey()
	// These parts of a block are made only after the last use of the traces.
	var laterRows, laterTrees int64
	for _, r := range l.rounds {
		if r.Kind == system.Preprocessed && !l.DividedKey {
			heap += tree.KeptBytes(1 << l.logLeaves(r.Mats))
			continue
		}
		var rows int64
		for _, m := range r.Mats {
			if !l.cut(m) {
				heap += m.times(2 * l.block(m))
				continue
			}
			rows += m.times(l.block(m))
			traces, other := l.sources(r.Kind, m)
			z.Traces += m.times(traces)
			z.Mapped += m.times(other)
		}
		z.Rows += rows
		switch r.Kind {
		case system.Quotient, system.Random:
			laterRows += rows
			laterTrees += l.blockTree(l.logLeaves(r.Mats))
		case system.Main, system.Permutation:
			z.Trees += l.blockTree(l.logLeaves(r.Mats))
		}
	}
	words, foldTrees := l.blockFolds()
	laterTrees += words + foldTrees
	constants, blockConstants := l.participantConstants()
	z.Trees += laterTrees + blockConstants
	later := laterRows + int64(min(Overload, z.Blocks))*laterTrees
	// Two blocks that are extended together have not been folded yet, so the second NTT buffer can use the memory of
	// their folds. The traces have the first claim to it, and the codewords of one block are left for the passing copies.
	foldedWords := words - l.reduced()>>l.logBlocks
	z.Overlap = min(l.secondBufferBytes(), foldedWords+2*foldTrees, max(0, later-z.Traces))
	z.Traces = max(0, z.Traces-later)
	z.Mapped += l.participantScratch()
	passing := max(0, passingCopies*l.quotient()-words) // The codewords are made later.
	heap += l.quotient() + l.packed(l.quotient()) + passing
	z.Relayed = max(0, l.quotient()-WithGarbage(passing)) // The worker's copy is made after the passing copies have served.
	z.Other = ParticipantProcessBytes + WithGarbage(heap+constants) + int64(l.Workers)*l.thread()
	return z
}

// sources is the memory of a matrix's values while they exist beside its first block. That block replaces
// the values if they need no masks, no lookup reads them, and the block has their height.
func (l layout) sources(k system.RoundKind, m mat) (trace, other int64) {
	s := l.Sys
	if l.logCosets(m) > 0 && k != system.Preprocessed {
		other = l.values(m)
	}
	switch unmasked := l.values(m) >> s.LogMasking(); {
	case k == system.Main && (s.Hides() || s.Circuit.HasLookups()):
		trace = unmasked
	case k == system.Permutation && s.Hides():
		other += unmasked
	}
	return trace, other
}

// blockTree is what one block keeps of a tree.
func (l layout) blockTree(logLeaves int) int64 {
	count, bytes := l.subtrees(logLeaves)
	return count * bytes >> l.logBlocks
}

// blockFolds is what one block keeps of FRI's codewords and of their trees.
func (l layout) blockFolds() (words, trees int64) {
	words = l.reduced()
	before := l.logLeaves(l.mats(system.Main))
	for _, log := range l.foldLeaves() {
		words += l.elements(log) + l.packed(l.elements(before))
		trees += l.blockTree(log)
		before = log
	}
	return words >> l.logBlocks, trees
}

// participantConstants is the memory of the twiddle factors. A matrix has its own for the inverse NTT. Those of the forward NTT to
// a block are shared by all matrices of a height, except for the chunks of a quotient that is not sampled.
func (l layout) participantConstants() (inverse, perBlock int64) {
	heights := map[int]bool{}
	for _, r := range l.rounds {
		for _, m := range r.Mats {
			inverse += m.times(ntt.ConstantBytes(m.LogHeight))
			unsampled := r.Kind == system.Quotient && l.Sys.LogExtension(m.Table) == l.Sys.Layout.Tables[m.Table].LogChunks
			if unsampled {
				perBlock += m.times(ntt.ConstantBytes(m.LogHeight))
			} else if !heights[m.LogHeight] {
				perBlock += ntt.ConstantBytes(m.LogHeight)
			}
			heights[m.LogHeight] = true
		}
	}
	return min(inverse, ntt.MaxConstantBytes), min(perBlock, ntt.MaxConstantBytes>>1)
}

// blockScratch is the NTT scratch memory of the two ways in which a participant extends a round's matrices.
type blockScratch struct {
	// Several blocks are extended together, one matrix after the other.
	severalBlocks, severalBlocksPerWorker int64
	// A single block is extended, possibly with all matrices side by side.
	oneBlock, oneBlockPerWorker int64
}

// blockScratch returns the largest need of any round.
func (l layout) blockScratch() (s blockScratch) {
	for _, r := range l.rounds {
		var sideBySide int64
		for _, m := range r.Mats {
			bytes := func(logCosets, workers int) int64 {
				return int64(ntt.ScratchBytes(m.Width, m.LogHeight, logCosets, workers))
			}
			s.severalBlocks = max(s.severalBlocks, bytes(l.logBlowup, l.Workers))
			s.severalBlocksPerWorker = max(s.severalBlocksPerWorker, bytes(l.logBlowup, 1))
			sideBySide += m.times(bytes(l.logCosets(m), l.Workers))
			s.oneBlockPerWorker = max(s.oneBlockPerWorker, bytes(l.logCosets(m), 1))
		}
		s.oneBlock = max(s.oneBlock, sideBySide)
	}
	return s
}

// participantScratch bounds the buffers that a step needs only while it runs. No worker adds more than the second worker does.
func (l layout) participantScratch() int64 {
	var wider int64
	for _, mats := range l.widened() {
		wider = max(wider, sum(mats, l.block))
	}
	s := l.blockScratch()
	return min(max(s.severalBlocks, s.oneBlock), int64(l.Workers)*s.severalBlocksPerWorker) + wider
}

// secondBufferBytes is the scratch memory that is needed only while several blocks are extended together. It is 0 if
// a single block needs as much.
func (l layout) secondBufferBytes() int64 {
	s := l.blockScratch()
	oneBlock := min(s.oneBlock, int64(l.Workers)*s.oneBlockPerWorker)
	// With at most one buffer, a further worker never lowers the prediction.
	return min(max(0, s.severalBlocks-oneBlock), s.oneBlockPerWorker)
}

package footprint

import (
	"slices"

	"rpp-node/prover/air/packet"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// The memory of a process beside what it proves: at first with the program, all that a node is
// made of, and then with the part of it that a proof runs (memory.ReleaseProgram).
const (
	LoadedBytes  = 50 << 20
	ProcessBytes = 18 << 20
)

// Whole predicts the memory of a participant that is alone, and holds all rows. consume and mapped say whether the traces
// may be used up, and whether they lie outside the Go heap.
func (p Proof) Whole(consume, mapped bool) Footprint { return p.layout(0).follow(consume, mapped) }

// Frugal predicts the memory of a participant that is alone, and holds one coset at a time.
func (p Proof) Frugal() Footprint { return p.layout(p.Sys.FRI.LogBlowup).follow(true, true) }

// timeline follows the buffers of a layout through the stages.
type timeline struct {
	layout
	result Footprint

	mapped  int64 // what is held outside the Go heap
	small   int64 // the part of it that is too small for a mapping
	again   int64 // the part of it that is scratch memory for the next coset
	callers int64 // the key, and traces in the heap
	lasting int64 // what stays in the heap to the end, and so leaves no garbage
	threads int64
	cached  int64 // the most that callers and the constants take

	// The heap keeps the constants of each transform. The map counts the cosets of a series that have them.
	transforms         map[transform]int
	constants, largest int64
}

// transform names the transforms of one size and direction on a series of cosets.
type transform struct {
	log     int
	inverse bool
	series  series
}

type series uint8

const (
	wholeDomain series = iota
	committedCosets
	quotientChunks
)

func (l layout) follow(consume, mapped bool) Footprint {
	t := &timeline{layout: l, result: Footprint{Mapped: map[Stage]int64{}}, transforms: map[transform]int{}, threads: l.threadBytes()}
	t.loadKey()
	t.commitTraces(consume, mapped)
	t.commitQuotient()
	t.fold()
	f := t.result
	f.Heap += t.small
	f.Constants = t.heldConstants()
	f.Excess = max(0, ProcessBytes+f.Buffers+withPace(f.Heap+t.cached)-f.Peak)
	return f
}

// withPace adds the garbage that the heap holds at the collector's default pace of this product.
func withPace(live int64) int64 { return live * 6 / 5 }

// at records a moment with so much passing memory outside the Go heap and inside it.
func (t *timeline) at(stage Stage, outside, heap int64) {
	f := &t.result
	outside += t.mapped
	constants := t.heldConstants()
	if total := ProcessBytes + t.MoreKeyBytes + t.threads + outside + t.lasting + withPace(t.callers+heap+constants); total > f.Peak {
		f.Peak = total
		f.Stage = stage
	}
	f.Mapped[stage] = max(f.Mapped[stage], outside)
	f.Buffers = max(f.Buffers, outside)
	f.Heap = max(f.Heap, t.threads+t.lasting+heap)
	t.cached = max(t.cached, t.callers+constants)
}

// heldConstants is the memory of the constants so far. While constants beyond the bound are made, about half of those that
// they replace wait for the collector.
func (t *timeline) heldConstants() int64 { return min(t.constants, ntt.MaxConstantBytes+t.largest/2) }

// learn adds the constants of the transforms on the first cosets of a series.
func (t *timeline) learn(log int, inverse bool, s series, cosets int) {
	key := transform{log, inverse, s}
	if known := t.transforms[key]; cosets > known {
		t.transforms[key] = cosets
		t.constants += int64(cosets-known) * ntt.ConstantBytes(log)
		t.largest = max(t.largest, ntt.ConstantBytes(log))
	}
}

// learnExtension adds the constants with which a matrix is extended.
func (t *timeline) learnExtension(stage Stage, m mat) {
	if t.logCosets(m) < t.logBlowup {
		t.learn(m.LogHeight, false, committedCosets, 1<<t.logBlowup)
	}
	t.learn(m.LogHeight+t.logCosets(m), false, wholeDomain, 1)
	if stage != StageCommit {
		t.learn(m.LogHeight, true, wholeDomain, 1)
		return
	}
	t.learn(m.LogHeight, true, quotientChunks, m.copies)
	if t.Sys.Hides() { // Masking a chunk takes two transforms of half the height.
		t.learn(m.LogHeight-1, true, quotientChunks, m.copies)
		t.learn(m.LogHeight-1, false, quotientChunks, m.copies)
	}
}

// addTree adds what the subtrees of all shards keep of a tree.
func (t *timeline) addTree(logLeaves int) {
	const heapTreeBytes = 1 << 20 // Such a tree lies in the Go heap, where it takes a third more.
	count, bytes := t.subtrees(logLeaves)
	if bytes <= heapTreeBytes {
		bytes += bytes / 3
	}
	t.mapped += count * bytes
}

// extend adds the blocks of some matrices, which lie beside their values or in place of them.
func (t *timeline) extend(stage Stage, mats []mat, inPlace bool) {
	t.mapped -= t.again
	scratch := t.sideBySide(stage, mats)
	// The masks of one matrix, and the unmasked columns of all, exist beside the capacity reserved for all extensions.
	var masks, sources int64
	if t.Sys.Hides() && stage != StageTrace {
		sources = sum(mats, t.unmasked)
	}
	for _, m := range mats {
		t.learnExtension(stage, m)
		if t.Sys.Hides() {
			masks = max(masks, bufferBytes((t.Sys.Ext.D+t.Sys.Hiding().RandomCodewords)<<m.LogHeight))
		}
		if memory.InHeap(field.ElemWords * m.Width << (m.LogHeight + t.logCosets(m))) {
			t.small += m.times(t.block(m))
		}
		t.mapped += m.times(t.block(m)) // The memory only grows from copy to copy, so the last copy decides.
		if inPlace {
			t.mapped -= t.values(m)
		}
		if !device.SideBySide(m.Width, t.Workers) {
			own := t.extensionScratch(stage, m)
			scratch = max(scratch, own)
			t.at(stage, own, 0)
		}
	}
	t.at(stage, t.sideBySide(stage, mats), 0)
	t.result.Buffers = max(t.result.Buffers, t.mapped+sources+max(masks+scratch, t.masking()))
	if t.logBlocks > 0 {
		t.at(stage, sources+t.masking(), 0) // No unwritten capacity makes up for them.
		t.again = max(t.again, scratch)
	}
	t.mapped += t.again
}

func (t *timeline) loadKey() {
	prep := t.mats(system.Preprocessed)
	t.callers = t.storedKey()
	switch {
	case prep == nil:
	case t.DividedKey: // An earlier proof may have left the blocks.
		t.extend(StageTrace, prep, false)
	default:
		t.addTree(t.logLeaves(prep))
	}
}

// hashKey records the extension of a divided key, and the subtree of one shard.
func (t *timeline) hashKey() {
	if !t.DividedKey {
		return
	}
	for _, m := range t.mats(system.Preprocessed) {
		_, subtree := t.subtrees(m.LogHeight + t.logBlowup)
		t.at(StageTrace, max(subtree, t.scratch(m.Width, m.LogHeight, t.logCosets(m))-t.again), 0)
	}
}

func (t *timeline) commitTraces(consume, mapped bool) {
	main, lookups := t.mats(system.Main), t.mats(system.Permutation)
	traces := sum(main, t.unmasked)
	inPlace := consume && mapped && lookups == nil && !t.Sys.Hides()
	where := &t.mapped
	if !mapped {
		where = &t.callers
	}
	*where += traces
	t.result.Peak = LoadedBytes + t.mapped + t.callers + min(0, t.MoreKeyBytes)
	t.result.Stage = StagePrepare
	t.extend(StageTrace, main, inPlace)
	t.addTree(t.logLeaves(main))
	t.hashKey()
	if lookups != nil {
		t.mapped += sum(lookups, t.values)
		t.at(StageLookup, 0, 0)
	}
	if consume && !inPlace {
		*where -= traces
	}
	if lookups != nil {
		t.extend(StageLookup, lookups, true)
		t.addTree(t.logLeaves(lookups))
	}
}

func (t *timeline) commitQuotient() {
	var wider int64
	for table, mats := range t.widened() {
		log := t.LogHeights[table] + t.Sys.LogExtension(table)
		var rows, scratch int64
		for _, m := range mats {
			rows += bufferBytes(m.Width << log)
			scratch = max(scratch, t.scratch(m.Width, m.LogHeight, log-m.LogHeight))
			t.learn(m.LogHeight, true, committedCosets, 1)
			t.learn(log, false, wholeDomain, 1)
		}
		wider = max(wider, rows+scratch)
	}
	chunks := t.mats(system.Quotient)
	t.at(StageQuotient, max(wider, sum(chunks, t.block)), t.quotient())
	t.extend(StageCommit, chunks, false)
	t.addTree(t.logLeaves(chunks))
	if random := t.mats(system.Random); random != nil {
		t.extend(StageCommit, random, false)
		t.addTree(t.logLeaves(random))
		t.at(StageCommit, 0, 0)
	}
}

func (t *timeline) fold() {
	b, top := t.logBlowup, slices.Max(t.LogHeights)+t.Sys.LogMasking()
	t.at(StageOpen, 0, 2*t.reduced()>>b) // barycentric weights at two points
	if t.logBlocks > 0 {                 // The codeword is extended from the coset that is held, into one coset at a time.
		t.learn(top+b, false, wholeDomain, 1)
	}
	if t.logBlocks > 0 || t.extendsCodeword(top) {
		t.at(StageReduce, t.scratch(t.stride, top, max(b-1, 0)), t.reduced())
	}
	arity := min(t.Sys.FRI.MaxLogArity, max(top, 1))
	codewords := t.reduced() << arity / (1<<arity - 1)
	t.lasting = codewords + t.packed(codewords)
	for _, log := range t.foldLeaves() {
		t.addTree(log)
	}
	t.at(StageFold, 0, 0)
}

// threadBytes is what the workers hold in the Go heap, beyond the two that ProcessBytes covers.
func (l layout) threadBytes() int64 {
	blocks := 0
	for _, r := range l.rounds {
		for _, m := range r.Mats {
			if ntt.InBlocks(min(m.Width, field.MaxDegree), m.LogHeight, l.Workers) {
				blocks = max(blocks, ntt.BlockBytes(m.LogHeight))
			}
		}
	}
	return int64(max(0, l.Workers-2))*l.thread() + int64(l.Workers*(blocks+packet.LongPacketBytes))
}

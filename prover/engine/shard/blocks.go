package shard

import (
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// The low-degree extension (LDE) of a committed matrix may be too large for one device. Its rows are therefore divided
// into equal ranges, the shards, and a participant (one device) computes only the rows that its steps are about to read.
// The main path is extendShards -> extendMatrices -> extendMissingBlocks, after which slotRows returns the rows.
//
// The LDE of a trace of N rows consists of cosets of N rows each, and one NTT yields a whole coset. Rows are therefore
// computed and stored in blocks: a block is one shard or one coset, whichever is larger. At blow-up 2 with 4 shards:
//
//	rows    0         N/2       N         3N/2      2N
//	shard   |    0    |    1    |    2    |    3    |
//	block   |         0         |         1         |
//
// Any coset determines the polynomials, so a block can be computed from another block as well as from the trace.
//
// A slot is the buffer that holds a block. If memory is limited, several blocks take turns in the last slot, the shared
// slot (see buffers). With a single slot, reading shards 0, 1 and 2 above computes block 0, uses it twice, and then
// overwrites it with block 1.
//
// Below, k names a commitment (also called a round), and mat is the index of a matrix in it.

// logBlocks is the log of the number of blocks.
func (j *Job) logBlocks() int { return min(j.Plan.LogShards, j.Sys.FRI.LogBlowup) }

// blockOf is the block that holds a shard's rows.
func (j *Job) blockOf(shard int) int { return shard >> (j.Plan.LogShards - j.logBlocks()) }

// blockHeight is the number of rows in each block of a sharded matrix.
func (j *Job) blockHeight(m *system.Mat) int { return 1 << (j.LDELog(m) - j.logBlocks()) }

// slotRows returns a shard's rows from the slot of its block. In the example above, shard 3 is the second half of the
// slot of block 1. The caller must have extended that block, because slotRows does not check what the slot holds.
func (p *participant[T]) slotRows(k system.RoundKind, mat, shard int) matrix.Matrix {
	j := p.job
	held := p.blocks[slotKey{k, mat, p.slotOf(j.blockOf(shard))}]
	shardsPerBlock := 1 << (j.Plan.LogShards - j.logBlocks())
	shardHeight := held.Height() / shardsPerBlock
	return held.Rows(shard%shardsPerBlock*shardHeight, (shard%shardsPerBlock+1)*shardHeight)
}

// extensionSource is the input of an LDE. The destination (Rows) is not set yet.
type extensionSource struct {
	device.Extension
	isCoefficients bool // Values are the coefficients of the polynomials
	// reusable is the buffer of Values if the source owns it, and is empty if Values are borrowed. The user of the source
	// may extend into it (takeBuffer), and must call its Put method after the extension.
	reusable matrix.Matrix
}

// ownsBuffer reports whether the source has a buffer to free after the extension.
func (e *extensionSource) ownsBuffer() bool { return e.reusable.Width != 0 }

// extensionSource chooses the data from which a matrix is extended. It prefers a coset that is already extended,
// because the original values may have been freed.
//
// blockHeight is the height of the block that the caller will keep in a slot, or 0 if it wants something else. Such a
// block makes the original values redundant, so the source takes over their buffer unless another step needs them.
func (p *participant[T]) extensionSource(k system.RoundKind, mat, blockHeight int) (e extensionSource) {
	j, f := p.job, p.job.Sys.Ext.Base
	m := &j.Round(k).Mats[mat]
	if p.extendsWhole(k) { // A participant that is alone extends the whole commitment once, and then holds every coset.
		p.extendAll(k)
	}
	coset, held := p.heldCoset(k, mat)
	switch {
	case held: // Borrow a coset that is already extended.
		e.Extension = device.Extension{Values: coset.values, Order: coset.order, From: coset.shift}
	case j.keyHoldsRows(k): // Borrow the first coset of the preprocessed LDE in the proving key.
		e.Extension = device.Extension{Values: j.Prep.LDE[mat].Rows(0, 1<<m.LogHeight), Order: ntt.Reversed, From: f.Generator()}
	case k == system.Preprocessed: // The key has no LDE, so copy the circuit's values.
		e.reusable = divided.CopyValues(j.Sys, m.Table, blockHeight, p.dev.For)
		e.Extension = device.Extension{Values: e.reusable, Order: ntt.Natural, From: f.One()}
	default: // Use the values that this proof has computed.
		e.Extension = p.extensionOfValues(k, mat)
		e.isCoefficients = k == system.Quotient && j.isQuotientSampled(m.Table) // see even.go
		values, isLastUse := p.sourceValues(k)
		if resultIsKept := blockHeight > 0; isLastUse && resultIsKept {
			// values is the participant's own list, so this moves the buffer from the participant to the source.
			e.reusable = values[mat]
			values[mat] = matrix.Matrix{}
		}
	}
	return e
}

// heldCoset returns the first coset of any block of a matrix, and whether the participant holds one.
func (p *participant[T]) heldCoset(k system.RoundKind, mat int) (traceForm, bool) {
	j := p.job
	m := &j.Round(k).Mats[mat]
	held, ok := p.anyBlock(k, mat)
	if !ok {
		return traceForm{}, false
	}
	firstRow := held.index * held.Height()
	return traceForm{values: held.Rows(0, 1<<m.LogHeight), order: ntt.Reversed, shift: j.rowPoint(j.LDELog(m), firstRow)}, true
}

// missingBlocks returns the blocks that must be extended before the given shards of a matrix can be read. If several
// of the blocks share a slot, it considers only the first, because the others would overwrite it.
//
// On the way, it assigns slots to the blocks. It also fills the empty slots of a preprocessed matrix with blocks that
// earlier proofs have left in the proving key's cache.
func (p *participant[T]) missingBlocks(k system.RoundKind, mat int, shards []int) (missing []int) {
	var slotsSeen []int
	for _, shard := range shards {
		blockIndex := p.job.blockOf(shard)
		key := slotKey{k, mat, p.slotOf(blockIndex)}
		if slices.Contains(slotsSeen, key.slot) {
			continue
		}
		slotsSeen = append(slotsSeen, key.slot)
		if k == system.Preprocessed {
			p.takeCachedBlock(key, blockIndex)
		}
		if held, ok := p.blocks[key]; !ok || held.index != blockIndex {
			missing = append(missing, blockIndex)
		}
	}
	return missing
}

// shardedMatrices lists the matrices of a commitment that are tall enough to be divided into shards.
func (j *Job) shardedMatrices(k system.RoundKind) (mats []int) {
	for i, m := range j.Round(k).Mats {
		if j.Sharded(&m) {
			mats = append(mats, i)
		}
	}
	return mats
}

// extendShards computes the blocks of the given shards for every sharded matrix of a commitment, as far as the slots
// allow. It does nothing if the proving key has the rows, or if the participant is alone and extends them all at once.
func (p *participant[T]) extendShards(k system.RoundKind, shards ...int) {
	p.extendSelected(k, func(*system.Mat) bool { return true }, shards...)
}

// extendSelected is extendShards for the matrices that a step needs.
func (p *participant[T]) extendSelected(k system.RoundKind, needs func(*system.Mat) bool, shards ...int) {
	r := p.job.Round(k)
	if r == nil || p.job.keyHoldsRows(k) || p.extendsWhole(k) {
		return
	}
	p.extendMatrices(k, slices.DeleteFunc(p.job.shardedMatrices(k), func(mat int) bool { return !needs(&r.Mats[mat]) }), shards)
}

// extendMatrices is extendShards for some matrices. It overwrites the slice mats.
func (p *participant[T]) extendMatrices(k system.RoundKind, mats, shards []int) {
	mats = slices.DeleteFunc(mats, func(mat int) bool { return p.missingBlocks(k, mat, shards) == nil })
	if len(mats) == 0 {
		return
	}
	p.ensureValuesMasked(k)     // Masking takes the same lock as the next line, so it must come first.
	defer p.lockTraceForms(k)() // Other goroutines may recover the traces from these buffers (recover.go).
	// A refused allocation panics (memory.ExhaustedError). The flag then stays set, so that no unfilled slot is cached.
	p.hasUnfilledSlots = true
	p.extendMissingBlocks(k, mats, shards)
	p.hasUnfilledSlots = false
	memory.Shed() // Return surplus free buffers to the operating system.
}

// ensureValuesMasked masks the values of a commitment in a hiding (zero-knowledge) proof, if that has not happened yet.
func (p *participant[T]) ensureValuesMasked(k system.RoundKind) {
	if k != system.Preprocessed {
		p.sourceValues(k) // It masks them at their first use.
	}
}

// extendMissingBlocks allocates and fills the blocks that the matrices lack. The caller holds lockTraceForms.
func (p *participant[T]) extendMissingBlocks(k system.RoundKind, mats, shards []int) {
	j := p.job
	// A narrow matrix occupies few threads, so matrices are extended side by side where that needs little scratch memory:
	//
	//   - batched: one block from borrowed values, which leaves nothing to free. These share one call of Extend.
	//   - concurrent: the source is coefficients, or is too narrow to keep the threads busy (ntt.InBlocks).
	//   - Any other matrix is extended at once, by itself.
	var batched []device.Extension
	var concurrent []func()
	for _, mat := range mats {
		m := &j.Round(k).Mats[mat]
		e, blocks := p.allocateBlocks(k, mat, p.missingBlocks(k, mat, shards))
		extend := func() {
			p.extendOnDevice(j.cosetsOf(m, blocks...), e, j.LDELog(m))
			e.reusable.Put()
		}
		switch {
		case len(blocks) == 1 && !e.isCoefficients && !e.ownsBuffer():
			e.Rows = blocks[0].Matrix
			e.Shift = j.rowPoint(j.LDELog(m), blocks[0].index*j.blockHeight(m))
			batched = append(batched, e.Extension)
		case e.isCoefficients || ntt.InBlocks(m.Width, m.LogHeight, p.dev.Workers()):
			concurrent = append(concurrent, extend)
		default:
			extend()
		}
	}
	device.Each(p.dev, len(concurrent), func(i int) { concurrent[i]() })
	if batched != nil {
		p.dev.Extend(j.Sys.Ext.Base, batched)
	}
}

// allocateBlocks puts the buffers for some blocks of a matrix into their slots. The caller extends the returned source
// into them.
func (p *participant[T]) allocateBlocks(k system.RoundKind, mat int, blockIndices []int) (e extensionSource, blocks []block) {
	m := &p.job.Round(k).Mats[mat]
	height := p.job.blockHeight(m)
	if k == system.Preprocessed {
		p.evictCachedRows(mat, blockIndices)
	}
	e = p.extensionSource(k, mat, height)
	for _, blockIndex := range blockIndices {
		key := slotKey{k, mat, p.slotOf(blockIndex)}
		rows := p.blocks[key].Matrix
		if rows.Width == 0 { // The slot is empty. Otherwise, its previous block is overwritten.
			rows = e.takeBuffer(height, m.Width)
		}
		blocks = append(blocks, block{rows, blockIndex})
		p.setSlot(key, block{rows, blockIndex})
		p.work.RowsExtended += int64(height)
	}
	return e, blocks
}

// takeBuffer returns a matrix for extended rows. It reuses the buffer of the source values if that is reusable and
// large enough.
func (e *extensionSource) takeBuffer(height, width int) matrix.Matrix {
	if rows, fits := e.reusable.Grow(height); fits && rows.Width > 0 {
		e.reusable = matrix.Matrix{}
		return rows
	}
	return matrix.Get(height, width)
}

// cosetsOf returns, for each coset of a matrix's LDE, its memory within the given blocks, or nil if it is in none of
// them.
func (j *Job) cosetsOf(m *system.Mat, blocks ...block) [][]field.Elem {
	cosets := make([][]field.Elem, 1<<j.Sys.FRI.LogBlowup)
	for _, b := range blocks {
		log := ntt.Log(b.Height()) - m.LogHeight // The block has 2^log cosets.
		copy(cosets[b.index<<log:], ntt.Cosets(b.Values, m.Width, m.LogHeight, log))
	}
	return cosets
}

// wholeRows returns a matrix's whole LDE. The first call extends it into an extra slot, allRows, which keeps it.
func (p *participant[T]) wholeRows(k system.RoundKind, mat int) matrix.Matrix {
	key := slotKey{k, mat, allRows}
	if _, ok := p.blocks[key]; !ok {
		j := p.job
		m := &j.Round(k).Mats[mat]
		e := p.extensionSource(k, mat, 0)
		p.blocks[key] = block{Matrix: matrix.Get(1<<j.LDELog(m), m.Width)}
		p.extendOnDevice(j.cosetsOf(m, p.blocks[key]), e, j.LDELog(m))
		e.reusable.Put()
	}
	return p.blocks[key].Matrix
}

// assignSlots assigns slots to the blocks of some shards. It reports whether the participant can hold their rows at
// once, together with those of its earlier shards.
func (p *participant[T]) assignSlots(shards []int) bool {
	for _, shard := range shards {
		p.slotOf(p.job.blockOf(shard)) // A block's first lookup assigns its slot.
	}
	return !p.sharesSlot()
}

// sharedSlotBlockFor returns the block that currently occupies the shared slot, for the commitments that a step reads.
func (p *participant[T]) sharedSlotBlockFor(s *StepOf[T]) int {
	if s.Kind == Query && !s.Tree.Folding { // It reads only one commitment.
		return p.sharedSlotBlockByRound[s.Tree.Round]
	}
	return p.sharedSlotBlock
}

// orderHeldBlockFirst returns the order in which to visit shards, as indices into that slice. It begins with the block
// held, which occupies the shared slot, and so saves refilling the slot once. In the example above, with block 1 held,
// shards 0 to 3 are visited in the order 2, 3, 0, 1.
func (p *participant[T]) orderHeldBlockFirst(held int, shards []int) []int {
	first := max(0, slices.IndexFunc(shards, func(shard int) bool { return p.job.blockOf(shard) == held }))
	order := make([]int, len(shards))
	for k := range order {
		order[k] = (first + k) % len(shards)
	}
	return order
}

// dropExtendedTraces drops the traces that can be recovered from a block or a masked copy. The lookup columns, which
// are computed from the traces, must already exist.
func (p *participant[T]) dropExtendedTraces() {
	defer p.lockTraceForms(system.Main)()
	for table := range p.traces {
		if _, extended := p.anyBlock(system.Main, table); extended || p.maskedValues[system.Main] != nil {
			p.dropTrace(table)
		}
	}
}

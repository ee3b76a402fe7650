package shard

import (
	"slices"
	"unsafe"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// This file answers the FRI queries cheaply on a participant (one device of a proof) that has little memory.
//
// Such a participant cannot store all committed rows of a matrix. The rows are divided into blocks, and several blocks
// take turns in one buffer, the shared slot (see buffers). A block that is in its slot is held. The queries read only a
// few rows of each block, but to bring a block into the slot takes an inverse and a forward NTT. A pruned NTT computes
// just the queried rows, and leaves the slot as it is.
//
// For example, take four blocks of 1024 rows, each of which is one shard. The only slot holds block 0, and the queries
// read rows 5, 1030 and 3000:
//
//  1. At the start of the Query step, computePrunedRows computes rows 1030 and 3000 from block 0.
//  2. While shard 1 is answered, overlayPrunedRows swaps row 1030 with row 6 of the slot (1030 mod 1024), because the
//     shard's Merkle subtree looks for it there. Row 3000 of shard 2 later takes the place of row 952 in the same way.
//
// The pruned NTT needs working memory. Discard and reserveForQueries provide for it in p.unusedBytes. If it does not
// fit, or is not predicted to be faster, the participant holds each block in turn instead.

// prunedRows are the rows that the pruned NTTs have computed for one shard. Each field is indexed by matrix.
type prunedRows struct {
	slotRows   []matrix.Matrix // the shard's part of the slot's buffer
	rowIndices [][]int         // the numbers of the rows in the whole extension
	values     []matrix.Matrix // the rows, in the order of rowIndices
}

// prunedMatrix is the plan for the pruned NTT of one matrix.
type prunedMatrix struct {
	*system.Mat
	index             int   // of the matrix in its commitment
	rows              []int // the rows to compute, in ascending order
	missingBlockCount int   // the number of requested blocks that are not held
	workers           int   // the number of threads; assignWorkers sets it
}

// Discard frees the rows and subtrees of a commitment, and adds their size to p.unusedBytes. Package stark calls it when
// the commitment's queries have been answered. It acts only if the participant is frugal (saves memory by recomputing
// rows) and owns its traces.
//
// Two commitments stay: the traces, because the caller may still recover them for a retry, and the preprocessed columns,
// which belong to the proving key.
func (p *participant[T]) Discard(k system.RoundKind) {
	discardable := k != system.Main && k != system.Preprocessed
	if p.mode == Frugal && p.ownsTraces && discardable {
		p.discard(k)
		memory.Shed()
	}
}

// reserveForQueries adds a fixed allowance, an eighth of one block of each matrix, to p.unusedBytes. Package footprint
// counts this memory. It is for a frugal coordinator of a split proof, which cannot use Discard because its steps may
// be repeated.
func (p *participant[T]) reserveForQueries() {
	const allowancesPerBlock = 8
	for _, r := range p.job.Rounds {
		for _, mat := range p.job.shardedMatrices(r.Kind) {
			m := &r.Mats[mat]
			if p.job.keyHoldsRows(r.Kind) {
				continue
			}
			blockBytes := int64(field.WordBytes * m.Width * p.job.blockHeight(m))
			p.unusedBytes += blockBytes / allowancesPerBlock
		}
	}
}

// planPruning lists the rows that a Query step reads in blocks that are not held. It returns nil if a shard lacks its
// subtree, because its answer then needs long ranges of rows, and its checksum needs all rows.
func (p *participant[T]) planPruning(s *StepOf[T], shards []int) (plan []prunedMatrix) {
	j, k := p.job, s.Tree.Round
	lacksSubtree := func(shard int) bool { return p.trees[treeKey{s.Tree, shard}] == nil }
	if slices.ContainsFunc(shards, lacksSubtree) {
		return nil
	}
	for _, mat := range j.shardedMatrices(k) {
		m := &j.Round(k).Mats[mat]
		absentBlocks := map[int]bool{}
		for _, shard := range shards {
			missing := p.missingBlocks(k, mat, []int{shard})
			if missing != nil {
				absentBlocks[j.blockOf(shard)] = true
			}
		}
		needsNoNTT := func(row int) bool { return !absentBlocks[row/j.blockHeight(m)] }
		rows := slices.DeleteFunc(p.queriedRows(s, m), needsNoNTT)
		plan = append(plan, prunedMatrix{Mat: m, index: mat, rows: rows, missingBlockCount: len(absentBlocks)})
	}
	return plan
}

// computePrunedRows computes the rows that a Query step reads in blocks that are not held, and returns them by shard.
// The result is nil for other steps, and if it is better to hold each block in turn.
func (p *participant[T]) computePrunedRows(s *StepOf[T], shards []int) map[int]prunedRows {
	if s.Kind != Query || s.Tree.Folding || !p.sharesSlot() {
		return nil
	}
	plan := p.planPruning(s, shards)
	fitsMemory := p.assignWorkers(plan)
	if !fitsMemory || !prunedIsFaster(plan, p.dev.Workers()) { // An empty plan fits, but is not faster.
		return nil
	}
	j, k := p.job, s.Tree.Round
	// The lock keeps other goroutines from recovering the traces from their extended rows meanwhile, so that two
	// extensions do not need scratch memory at once.
	defer p.lockTraceForms(k)()
	pruned := map[int]prunedRows{}
	for _, shard := range shards {
		n := len(j.Round(k).Mats)
		pruned[shard] = prunedRows{
			slotRows:   make([]matrix.Matrix, n),
			rowIndices: make([][]int, n),
			values:     make([]matrix.Matrix, n),
		}
	}
	for _, m := range plan {
		values := p.runPrunedNTT(k, m)
		memory.Shed()
		for shard, shardRows := range pruned {
			slotRows := p.slotRows(k, m.index, shard)
			from, _ := slices.BinarySearch(m.rows, shard*slotRows.Height())
			to, _ := slices.BinarySearch(m.rows, (shard+1)*slotRows.Height())
			shardRows.slotRows[m.index] = slotRows
			shardRows.rowIndices[m.index] = m.rows[from:to]
			shardRows.values[m.index] = values.Rows(from, to)
		}
	}
	return pruned
}

// runPrunedNTT computes the planned rows of one matrix from one coset of a block that is held. A coset has enough
// values to determine the matrix's polynomials.
func (p *participant[T]) runPrunedNTT(k system.RoundKind, m prunedMatrix) matrix.Matrix {
	j, f := p.job, p.job.Sys.Ext.Base
	// each divides a loop among only m.workers threads, because each thread needs its own buffer.
	each := func(n int, body func(from, to int)) {
		p.dev.For(m.workers, func(from, to int) { body(from*n/m.workers, to*n/m.workers) })
	}
	held, _ := p.heldCoset(k, m.index)
	values := matrix.New(len(m.rows), m.Width)
	ntt.ExtendRows(f, each, values.Values, m.rows, held.values.Values, m.Width, m.LogHeight, j.Sys.FRI.LogBlowup, held.order, held.shift, f.Generator())
	return values
}

// queriedRows lists the rows of a matrix that a Query step reads, in ascending order. Besides the opened rows, these are
// the rows for the Merkle paths: a large subtree drops its lowest levels, so a requested node of such a level must be
// hashed again from the rows below it.
func (p *participant[T]) queriedRows(s *StepOf[T], m *system.Mat) (rows []int) {
	j := p.job
	leaves, height := 1<<j.LogLeaves(s.Tree), 1<<j.LDELog(m)
	for _, leaf := range s.Rows {
		leavesPerRow := leaves / height // more than 1 if the matrix is shorter than the tree
		rows = append(rows, leaf/leavesPerRow)
	}
	keptWidth := j.widestKeptLevel(leaves)
	for _, n := range s.Nodes {
		if n.Width > keptWidth {
			rowsPerNode := height / n.Width
			for i := range rowsPerNode {
				rows = append(rows, n.Index*rowsPerNode+i)
			}
		}
	}
	slices.Sort(rows)
	return slices.Compact(rows)
}

// widestKeptLevel returns the number of nodes, over all shards, in the widest level that the subtrees of a tree keep.
// That level has half of the kept nodes. For example, four subtrees of 2^16 leaves each drop their two lowest levels, so
// the result is 4·2^14.
func (j *Job) widestKeptLevel(leaves int) int {
	const digestBytes = int64(unsafe.Sizeof(merkle.Digest{}))
	keptNodes := int(tree.KeptBytes(leaves/j.Shards())/digestBytes) * j.Shards()
	return keptNodes / 2
}

// assignWorkers gives each matrix as many workers (threads) as fit in memory, and reports whether every matrix has a
// worker. The budget for the workers' buffers is:
//
//	  unusedBytes
//	+ scratch  what extending whole blocks would take instead; a maximum, because the matrices take turns
//	- heap     the computed rows and the NTT constants; a sum, because they stay in memory together
func (p *participant[T]) assignWorkers(plan []prunedMatrix) bool {
	workers := p.dev.Workers()
	var scratch, heap int64
	for _, m := range plan {
		if !ntt.InBlocks(m.Width, m.LogHeight, workers) {
			scratch = max(scratch, int64(ntt.ScratchBytes(m.Width, m.LogHeight, 0, workers)))
		}
		heap += field.WordBytes*int64(len(m.rows)*m.Width) + ntt.ConstantBytes(m.LogHeight) + ntt.ConstantBytes(p.job.LDELog(m.Mat))
	}
	budget := p.unusedBytes + scratch - heap
	for i := range plan {
		m := &plan[i]
		fitting := budget / int64(prunedWorkerBytes(m.Width, m.LogHeight))
		m.workers = min(workers, ntt.Panels(m.Width), int(fitting))
		if m.workers < 1 || m.LogHeight == 0 { // A single row has no NTT to prune.
			return false
		}
	}
	return true
}

// prunedIsFaster compares the pruned NTTs with holding each block in turn, which can use all workers. The unit of
// time is one NTT of one byte. To hold a block costs 2 (an inverse and a forward NTT). Pruning costs inverseCost once
// and cosetCost for each missing block, and divides the work only by panels, which are groups of adjacent columns.
func prunedIsFaster(plan []prunedMatrix, workers int) bool {
	const (
		panelBytes = 64 // of one row, including the padding of a narrow panel
		// These are estimates. With equal workers and 7, 3 or 1 missing blocks (blow-up 8, 4 or 2), they make pruning take
		// 0.41, 0.55 or 1.05 times as long as holding. The measured ratios are 0.2 to 0.5, 0.4 to 0.65 and 0.9 to 1.15.
		inverseCost, cosetCost = 1.5, 0.6
	)
	var pruned, holding float64
	for _, m := range plan {
		panelsPerWorker := (ntt.Panels(m.Width) + m.workers - 1) / m.workers
		bytesPerWorker := float64((panelsPerWorker * panelBytes) << m.LogHeight)
		blockBytes := float64((field.WordBytes * m.Width) << m.LogHeight)
		pruned += bytesPerWorker * (inverseCost + cosetCost*float64(m.missingBlockCount))
		holding += blockBytes * float64(2*m.missingBlockCount) / float64(workers)
	}
	return pruned < holding
}

// overlayPrunedRows swaps the pruned rows into the positions that they would have if their shard were held, where the
// shard's subtree finds them. The returned function restores the shard that is held.
//
// Until then the slot mixes the rows of two blocks, so the lock keeps other goroutines from recovering traces from it.
func (p *participant[T]) overlayPrunedRows(pruned prunedRows) (restore func()) {
	swap := func() {
		for mat, slotRows := range pruned.slotRows {
			for i, row := range pruned.rowIndices[mat] {
				a, b := slotRows.Row(row%slotRows.Height()), pruned.values[mat].Row(i)
				for c := range a {
					a[c], b[c] = b[c], a[c]
				}
			}
		}
	}
	unlock := p.lockTraceForms(system.Main)
	swap()
	return func() {
		swap()
		unlock()
	}
}

package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// The prover commits to the low-degree extension (LDE) of each matrix, and later steps read those committed rows again.
// A step should not have to know where the rows are stored, or whether they exist yet. It calls shardRows, which
// computes them on first use and returns them from one of three places:
//
//   - The proving key may hold the rows of the preprocessed columns.
//   - A participant (one device) in the mode called alone does all shards itself, and stores all rows. It extends
//     each of the other matrices once, into one buffer (extendAll).
//   - Otherwise, the participant extends only the range of rows that is needed (blocks.go).
//
// Rows are extended from a matrix's source values: a trace, its lookup columns or a chunk of the quotient. These are
// large too, so the extension reuses or frees their buffer if no later step needs them (sourceValues).
//
// A matrix is identified by its commitment, k, and its index in that commitment, mat. A shard is one of the equal
// ranges into which the committed rows are divided.

// Whole returns all committed rows of a matrix that is not sharded.
func (p *participant[T]) Whole(k system.RoundKind, mat int) matrix.Matrix {
	return p.shardRows(k, mat, allRows)
}

// extendsWhole reports whether each matrix of a commitment is extended into one buffer.
func (p *participant[T]) extendsWhole(k system.RoundKind) bool {
	return p.mode == Alone && k != system.Preprocessed
}

// rowCapacity returns how many rows to allocate for 2^log source values. A participant that is alone extends them in
// place, so at blow-up 4 it allocates 4096 rows for 1024 values. A hiding (zero-knowledge) proof gets no extra rows,
// because it extends a masked copy instead.
func (p *participant[T]) rowCapacity(log int) int {
	if p.mode == Alone {
		log += p.job.Sys.LogInPlaceExtension()
	}
	return 1 << log
}

// shardRows returns the committed rows of one shard of a matrix, or all rows if shard is allRows. It computes them if
// they are not in memory. If memory is limited, a later call for another shard may overwrite the result.
func (p *participant[T]) shardRows(k system.RoundKind, mat, shard int) matrix.Matrix {
	j := p.job
	var all matrix.Matrix
	switch {
	case j.keyHoldsRows(k):
		all = j.Prep.LDE[mat]
	case p.extendsWhole(k):
		p.extendAll(k)
		all = p.blocks[slotKey{k, mat, allRows}].Matrix
	case shard == allRows:
		return p.wholeRows(k, mat)
	default:
		p.extendMatrices(k, []int{mat}, []int{shard})
		return p.slotRows(k, mat, shard)
	}
	if shard == allRows {
		return all
	}
	logHeight := j.LDELog(&j.Round(k).Mats[mat])
	shardHeight := (1 << logHeight) >> j.Plan.LogShards
	end := min((shard+1)*shardHeight, all.Height()) // A compact proving key stores only the first rows.
	return all.Rows(shard*shardHeight, end)
}

// sourceValues returns the values from which the matrices of a commitment are extended. In a hiding proof, these are
// the masked values. isLastUse says that the extension may overwrite or free them.
func (p *participant[T]) sourceValues(k system.RoundKind) (mats []matrix.Matrix, isLastUse bool) {
	if p.job.Sys.Hides() {
		return p.maskedMatrices(k), true
	}
	return p.unmaskedSourceValues(k)
}

// unmaskedSourceValues is sourceValues without the masks of a hiding proof. Values that the participant has only
// borrowed must stay intact, so isLastUse is false for them.
func (p *participant[T]) unmaskedSourceValues(k system.RoundKind) (mats []matrix.Matrix, isLastUse bool) {
	switch k {
	case system.Random: // Only a hiding proof has this commitment, which consists of random values alone.
		return nil, false
	case system.Permutation: // This is the commitment to the lookup columns.
		return p.lookups, true
	case system.Quotient:
		return p.chunks, p.ownsChunks
	}
	// The traces are also the input of the lookup columns, so they must stay until the CPU has computed those columns.
	cpuHasMadeLookups := p.terminals != nil && p.accel == nil // makeLookups sets p.terminals.
	return p.traces, p.ownsTraces && (!p.job.Sys.Circuit.HasLookups() || cpuHasMadeLookups)
}

// extensionOfValues describes the extension of a matrix from its source values. The destination (Rows) is not set.
func (p *participant[T]) extensionOfValues(k system.RoundKind, mat int) device.Extension {
	f, m := p.job.Sys.Ext.Base, &p.job.Round(k).Mats[mat]
	if k == system.Main && !p.job.Sys.Hides() {
		p.completeTrace(m.Table) // The writing of its cells may have been deferred.
	}
	values, _ := p.sourceValues(k)
	// The values lie on the coset that begins at From, and are extended to the coset that begins at Shift. A trace lies
	// on the subgroup itself, in natural order. Each quotient chunk lies on its own coset, in bit-reversed order.
	e := device.Extension{Values: values[mat], Order: ntt.Natural, From: f.One(), Shift: f.Generator()}
	if k == system.Quotient {
		e.Order, e.From = ntt.Reversed, p.job.chunkShift(m)
	}
	return e
}

// shardShift is the evaluation point of a shard's first row, in a matrix that has 2^log committed rows.
func (j *Job) shardShift(log, shard int) field.Elem {
	firstRow := shard << (log - j.Plan.LogShards)
	return j.rowPoint(log, firstRow)
}

// extendAll extends all matrices of a commitment for a participant that is alone. Later calls do nothing.
func (p *participant[T]) extendAll(k system.RoundKind) {
	if _, ok := p.blocks[slotKey{k, 0, allRows}]; ok {
		return
	}
	j := p.job
	values, isLastUse := p.sourceValues(k)
	unlock := p.lockTraceForms(k) // Extending may change the buffers from which the traces can be recovered.
	defer unlock()
	var extensions []device.Extension
	var toFree []matrix.Matrix
	for i, m := range j.Round(k).Mats {
		e := extensionSource{Extension: p.extensionOfValues(k, i)}
		if isLastUse { // Move the buffer out of the participant's list, so that it can be extended in place.
			e.reusable = values[i]
			values[i] = matrix.Matrix{}
		}
		e.Rows = e.takeBuffer(1<<j.LDELog(&m), m.Width)
		p.blocks[slotKey{k, i, allRows}] = block{Matrix: e.Rows}
		extensions = append(extensions, e.Extension)
		toFree = append(toFree, e.reusable) // empty if takeBuffer has reused it
	}
	p.dev.Extend(j.Sys.Ext.Base, extensions)
	putAll(toFree)
	memory.Shed() // Free the extension's scratch memory before the tree is allocated.
}

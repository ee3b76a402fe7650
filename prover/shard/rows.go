package shard

import (
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/memory"
	"rpp-node/prover/ntt"
	"rpp-node/prover/system"
)

// This file gives access to the committed rows of a matrix, which are its low-degree extension, and selects the values
// from which they are extended. A participant that is alone (Part.Alone) and not frugal extends whole matrices. Other
// participants extend blocks of rows on demand (blocks.go).
//
// A matrix is identified by its commitment, k, and its index in that commitment, mat. A shard is one of the equal
// ranges into which the committed rows are divided, and a block holds the rows of one or more shards.

// Whole returns all committed rows of a matrix that is not sharded.
func (p *participant[T]) Whole(k system.RoundKind, mat int) matrix.Matrix {
	return p.shardRows(k, mat, allRows)
}

// extendsWhole reports whether each matrix of a commitment is extended into one buffer.
func (p *participant[T]) extendsWhole(k system.RoundKind) bool {
	return p.alone && k != system.Preprocessed
}

// rowCapacity returns the capacity, in rows, to allocate for 2^log unmasked rows, so that a participant that is alone
// can extend them in place.
func (p *participant[T]) rowCapacity(log int) int {
	if p.alone {
		log += p.job.Sys.LogRoom()
	}
	return 1 << log
}

// shardRows returns the committed rows of one shard of a matrix, or all rows if shard is allRows. It computes them if
// they are not in memory. If blocks share a buffer, a later call may overwrite the rows.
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
	h := 1 << j.LDELog(&j.Round(k).Mats[mat]) >> j.Plan.LogShards // the height of a shard
	return all.Rows(shard*h, min((shard+1)*h, all.Height()))      // A compact proving key stores only the first rows.
}

// sourceValues returns the values from which the matrices of a commitment are extended, and whether their first
// extension is their last use. In a hiding proof, these are the masked values.
func (p *participant[T]) sourceValues(k system.RoundKind) (mats []matrix.Matrix, isLastUse bool) {
	if p.job.Sys.Hides() {
		return p.maskedMatrices(k), true
	}
	return p.unmaskedSourceValues(k)
}

// unmaskedSourceValues is sourceValues without the masks of a hiding proof.
func (p *participant[T]) unmaskedSourceValues(k system.RoundKind) (mats []matrix.Matrix, isLastUse bool) {
	switch k {
	case system.Random: // Only a hiding proof has this commitment, which consists of random values alone.
		return nil, false
	case system.Permutation:
		return p.lookups, true
	case system.Quotient:
		return p.chunks, p.ownsChunks
	}
	// The lookup columns are computed from the traces, so the traces must stay until the CPU has computed those columns.
	// p.terminals is set once they have been computed, but with an accelerator (p.accel) that does not count.
	hasLookupColumns := p.terminals != nil && p.accel == nil
	return p.traces, p.ownsTraces && (!p.job.Sys.Circuit.HasLookups() || hasLookupColumns)
}

// extensionOfValues describes the extension of a matrix from its source values. The destination (Rows) is not set.
func (p *participant[T]) extensionOfValues(k system.RoundKind, mat int) device.Extension {
	f, m := p.job.Sys.Ext.Base, &p.job.Round(k).Mats[mat]
	if k == system.Main && !p.job.Sys.Hides() {
		p.completeTrace(m.Table) // The writing of its cells may have been deferred.
	}
	values, _ := p.sourceValues(k)
	// The values lie on the coset that begins at From, and are extended to the coset that begins at Shift.
	e := device.Extension{Values: values[mat], Order: ntt.Natural, From: f.One(), Shift: f.Generator()}
	if k == system.Quotient {
		e.Order, e.From = ntt.Reversed, p.job.chunkShift(m)
	}
	return e
}

// shardShift is the evaluation point of a shard's first row, in a matrix that has 2^log committed rows.
func (j *Job) shardShift(log, shard int) field.Elem {
	return j.rowPoint(log, shard<<(log-j.Plan.LogShards))
}

// extendAll extends all matrices of a commitment for a participant that is alone. Later calls do nothing.
func (p *participant[T]) extendAll(k system.RoundKind) {
	if _, ok := p.blocks[slotKey{k, 0, allRows}]; ok {
		return
	}
	j := p.job
	values, isLastUse := p.sourceValues(k)
	defer p.lockTraceForms(k)()
	var list []device.Extension
	var used []matrix.Matrix
	for i, m := range j.Round(k).Mats {
		e := extensionSource{Extension: p.extensionOfValues(k, i)}
		// The values' buffer is taken over: the rows are extended in place if it is large enough, and otherwise it is
		// freed below. values aliases the participant's own list, so clearing the entry ends its ownership.
		if isLastUse {
			e.reusable = values[i]
			values[i] = matrix.Matrix{}
		}
		e.Rows = e.takeBuffer(1<<j.LDELog(&m), m.Width)
		p.blocks[slotKey{k, i, allRows}] = block{Matrix: e.Rows}
		list = append(list, e.Extension)
		used = append(used, e.reusable)
	}
	p.dev.Extend(j.Sys.Ext.Base, list)
	putAll(used)
	memory.Shed() // Free the extension's scratch memory before the tree is allocated.
}

package driver

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// KeyPlan says how much of the preprocessed LDE a proving key stores, and predicts the key's memory.
type KeyPlan struct {
	Sys *system.System
	// Compact marks the tables whose LDE is stored only on the quotient domain. It is nil for an ordinary key.
	Compact []bool
	divided bool
}

// Kind is the kind of the planned key.
func (p KeyPlan) Kind() KeyKind {
	switch {
	case p.divided:
		return KeyDivided
	case p.Compact != nil:
		return KeyCompact
	}
	return KeyOrdinary
}

// panelsPerWorker limits the workers that recompute the queried rows of a table, so that their buffers
// take at most half the size of its values.
const panelsPerWorker = 4

// PlanKey plans a key of one kind. The result is an ordinary key if that kind would store just as much.
func PlanKey(s *system.System, kind KeyKind) KeyPlan {
	if kind != KeyCompact {
		return KeyPlan{Sys: s, divided: kind == KeyDivided && s.HasPreprocessed()}
	}
	const leastLogHeight = 10 // each coset has its own subtree, which must be worth its overhead
	ordinary, compact := KeyPlan{Sys: s}, KeyPlan{Sys: s, Compact: make([]bool, len(s.Circuit.Tables))}
	for _, t := range ordinary.tables() {
		compact.Compact[t.index] = ntt.Panels(t.width) >= panelsPerWorker && t.logHeight >= leastLogHeight &&
			t.logLDE > shard.DefaultPlan().CrownLog(max(s.FRI.CapHeight, s.Protocol().FoldCapHeight))
	}
	if !slices.ContainsFunc(compact.tables(), keyTable.partial) {
		return ordinary
	}
	return compact
}

// keyTable is the shape of one table's preprocessed columns in a key.
type keyTable struct {
	index, width int
	// These count the rows of one coset (with the zero rows of a hiding circuit), the stored rows, and all rows.
	logHeight, logStored, logLDE int
	dropsValues                  bool // a proof needs the values themselves only for lookups
}

func (t keyTable) bytes(logRows int) int64 { return field.WordBytes * int64(t.width) << logRows }
func (t keyTable) partial() bool           { return t.logStored < t.logLDE }
func (t keyTable) queryWorkers() int       { return max(1, ntt.Panels(t.width)/panelsPerWorker) }

// tables lists the tables that have preprocessed columns, in the order of the commitment.
func (p KeyPlan) tables() (list []keyTable) {
	s := p.Sys
	for i := range s.Circuit.Tables {
		table, layout := &s.Circuit.Tables[i], &s.Layout.Tables[i]
		if table.PrepWidth == 0 {
			continue
		}
		log := ntt.Log(table.PrepHeight())
		t := keyTable{index: i, width: table.PrepWidth, logHeight: log + s.LogMasking(), logLDE: log + s.LogCosets()}
		t.logStored = t.logLDE
		if p.Compact != nil && p.Compact[i] {
			t.logStored = min(max(log+layout.LogChunks, t.logHeight), t.logLDE)
			t.dropsValues = layout.Width() == 0
		}
		list = append(list, t)
	}
	return list
}

// leaves is the width of the key's Merkle tree.
func (p KeyPlan) leaves() (n int) {
	for _, t := range p.tables() {
		n = max(n, 1<<t.logLDE)
	}
	return n
}

// reusesValues reports whether the table's stored rows take the place of its values.
func (p KeyPlan) reusesValues(t keyTable) bool {
	return t.dropsValues && t.logStored == t.logHeight && !p.Sys.Hides()
}

// Memory predicts the memory of the key, for a device with so many workers.
func (p KeyPlan) Memory(workers int) (m KeyMemory) {
	s, b := p.Sys, p.Sys.FRI.LogBlowup
	if !s.HasPreprocessed() {
		return m
	}
	if p.divided {
		return p.dividedMemory(workers)
	}
	var scratch, panelScratch, constants int64
	logMax := 0
	for _, t := range p.tables() {
		values, salts := t.bytes(t.logHeight-s.LogMasking()), field.WordBytes*s.PrepSaltElements(t.index)
		m.Heap += t.bytes(t.logStored) + salts
		m.InFootprint += (t.bytes(t.logLDE) + salts) * 6 / 5 // with the footprint's allowance for garbage
		m.Omitted += t.bytes(t.logLDE) - t.bytes(t.logStored)
		if t.dropsValues {
			m.Dropped += t.bytes(t.logHeight)
		} else {
			m.Heap += values
		}
		if t.dropsValues && !p.reusesValues(t) {
			m.Building += values
		} else if p.Compact == nil && s.Hides() {
			m.Building += t.bytes(t.logHeight)
		}
		if t.partial() {
			m.Querying = max(m.Querying, int64(rowsScratchBytes(t.width, t.logHeight, b, min(workers, t.queryWorkers()))))
		}
		all, each := ExtensionScratch(t.width, t.logHeight, b, workers)
		scratch += all
		panelScratch = max(panelScratch, each)
		constants += ntt.ConstantBytes(t.logHeight) + ntt.ConstantBytes(t.logLDE)
		logMax = max(logMax, t.logLDE)
	}
	m.Building += min(scratch, int64(workers)*panelScratch) + min(constants, ntt.MaxConstantBytes+ntt.ConstantBytes(logMax))
	m.Tree = tree.KeptBytes(1 << logMax)
	m.InFootprint += m.Tree
	if p.Compact != nil {
		m.Tree = tree.KeptBytes(1<<(logMax-b)) << b
	}
	return m
}

// dividedMemory is Memory for a divided key. Its commitment is made one coset at a time.
func (p KeyPlan) dividedMemory(workers int) KeyMemory {
	values := definition.ValuesBytes(p.Sys)
	m := KeyMemory{Heap: values, InFootprint: values * 6 / 5, Building: CommitKeyBytes(p.Sys)}
	var scratch, constants int64
	logMax := 0
	for _, t := range p.tables() {
		all, _ := ExtensionScratch(t.width, t.logHeight, 0, workers)
		scratch = max(scratch, all)
		constants += ntt.ConstantBytes(t.logHeight) << p.Sys.FRI.LogBlowup
		logMax = max(logMax, t.logHeight)
	}
	m.Building += scratch + min(constants, ntt.MaxConstantBytes) + tree.KeptBytes(1<<logMax)
	return m
}

// ExtensionScratch is the scratch memory with which a CPU extends a matrix of 2^log rows to 2^logCosets cosets, in all and
// for each worker. An extension in blocks needs no buffer of the matrix's height.
func ExtensionScratch(width, log, logCosets, workers int) (all, each int64) {
	if ntt.InBlocks(width, log, workers) {
		each = int64(ntt.BlockBytes(log))
		return int64(workers) * each, each
	}
	return int64(ntt.ScratchBytes(width, log, logCosets, workers)), int64(ntt.ScratchBytes(width, log, logCosets, 1))
}

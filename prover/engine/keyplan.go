package engine

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// A proving key holds a circuit's preprocessed columns. Their low-degree extension (LDE) is several times as large as
// their values, and may not fit in memory. There are therefore three kinds of key (KeyKind), which trade memory for
// time. This file predicts the memory of each kind before a key is built, so that the planner (planner.go) can choose.
//
// For example, take a table with 1 GiB of values, a blowup of 8, two quotient chunks, no lookups and no hiding:
//
//	kind      stores                                size       how a proof gets the other rows of the LDE
//	ordinary  the whole LDE, and the values         8 + 1 GiB  there are none
//	compact   the LDE on the quotient domain only   2 GiB      it recomputes the rows that FRI queries
//	divided   the values only                       1 GiB      each participant of a split proof extends its own part
//
// Package footprint predicts the memory of a whole proof, its footprint. That already includes an amount for the key,
// so the predictions here also say how much that is, and callers avoid counting it twice.

// KeyPlan says how much of the LDE a key stores, and predicts the key's memory before it is built. A plan with only Sys
// set is for an ordinary key.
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

// panelsPerWorker limits the threads (workers) that recompute a compact table's queried rows. The NTT transforms a few
// columns at a time, which are called a panel, and each thread needs buffers for that. With one thread for every four
// panels, those buffers take at most half the size of the table's values.
const panelsPerWorker = 4

// PlanKey plans a key of one kind. The result is an ordinary key if that kind would store just as much. A compact key
// is planned table by table: a narrow or short table keeps its whole LDE.
func PlanKey(s *system.System, kind KeyKind) KeyPlan {
	if kind != KeyCompact {
		return KeyPlan{Sys: s, divided: kind == KeyDivided && s.HasPreprocessed()}
	}
	const logHeightMin = 10 // Each coset has its own Merkle subtree, which must be worth its overhead.
	ordinary := KeyPlan{Sys: s}
	compact := KeyPlan{Sys: s, Compact: make([]bool, len(s.Circuit.Tables))}
	for _, t := range ordinary.tables() {
		wideEnough := ntt.Panels(t.width) >= panelsPerWorker // for one recomputing thread
		highEnough := t.logHeight >= logHeightMin
		// A table that fits within the crown (see defaultCrownLog) is not divided among the subtrees.
		compact.Compact[t.index] = wideEnough && highEnough && t.logLDE > defaultCrownLog(s)
	}
	if !slices.ContainsFunc(compact.tables(), keyTable.isPartlyStored) {
		return ordinary
	}
	return compact
}

// defaultCrownLog returns log2 of the width of the crown under the default plan. A Merkle tree is built as separate
// subtrees, one for each range of rows. The crown is the top of the tree, which joins those subtrees.
func defaultCrownLog(s *system.System) int {
	return shard.DefaultPlan().CrownLog(max(s.FRI.CapHeight, s.Protocol().FoldCapHeight))
}

// keyTable is the shape of one table's preprocessed columns in a key. Its heights are base-2 logarithms. If the table in
// the example above has 2^20 rows, a compact key has logHeight 20, logStored 21 and logLDE 23.
type keyTable struct {
	index       int  // in the circuit
	width       int  // the number of preprocessed columns
	logHeight   int  // of one coset, including the zero rows with which a hiding circuit pads the values
	logStored   int  // of the rows of the LDE that the key stores
	logLDE      int  // of all rows of the LDE
	dropsValues bool // the key discards the values, which a proof needs only for lookups
}

func (t keyTable) bytes(logRows int) int64 { return field.WordBytes * int64(t.width) << logRows }
func (t keyTable) isPartlyStored() bool    { return t.logStored < t.logLDE }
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
			// Store the quotient domain, but at least one coset and at most the LDE.
			t.logStored = min(max(log+layout.LogChunks, t.logHeight), t.logLDE)
			t.dropsValues = layout.Width() == 0 // The table has no lookup columns.
		}
		list = append(list, t)
	}
	return list
}

// reusesValues reports whether the table's stored rows overwrite its values, and so need no further memory. That
// requires that the key drops the values, and that the stored rows have exactly their size.
func (p KeyPlan) reusesValues(t keyTable) bool {
	return t.dropsValues && t.logStored == t.logHeight && !p.Sys.Hides()
}

// withFootprintAllowance adds 20 % for garbage, as package footprint does when it predicts the memory of a proof.
func withFootprintAllowance(bytes int64) int64 { return bytes * 6 / 5 }

// Memory predicts the memory of the key, for a device with that many threads. Package footprint treats a compact key
// as an ordinary key, so KeyMemory.FootprintShare includes the whole LDE for both kinds.
func (p KeyPlan) Memory(workers int) (m KeyMemory) {
	s, logBlowup := p.Sys, p.Sys.FRI.LogBlowup
	if !s.HasPreprocessed() {
		return m
	}
	if p.divided {
		values := definition.ValuesBytes(s)
		return KeyMemory{Heap: values, FootprintShare: withFootprintAllowance(values), Building: CommitKeyBytes(s, workers)}
	}
	for _, t := range p.tables() {
		p.addTableMemory(&m, t, workers)
	}
	// The tables' Merkle tree remains to be counted. newWalk(n) models building it as 2^n subtrees.
	onePiece := p.newWalk(0 /* one subtree */).memory(workers)
	// Count the NTT constants of the whole LDE. A compact key is built coset by coset, but the garbage collector may not
	// run before the constants of all cosets have accumulated.
	m.Building += onePiece.transforms
	m.FootprintShare += onePiece.subtree
	m.Tree = onePiece.subtree
	if p.Compact != nil { // A compact key has one subtree for each coset.
		m.Tree = p.newWalk(logBlowup).memory(workers).subtree << logBlowup
	}
	return m
}

// addTableMemory adds to m the rows, values and salts of one table of an ordinary or a compact key.
func (p KeyPlan) addTableMemory(m *KeyMemory, t keyTable, workers int) {
	s := p.Sys
	values, paddedValues := t.bytes(t.logHeight-s.LogMasking()), t.bytes(t.logHeight)
	storedRows, allRows := t.bytes(t.logStored), t.bytes(t.logLDE)
	salts := field.WordBytes * s.PrepSaltElements(t.index)

	m.Heap += storedRows + salts
	m.FootprintShare += withFootprintAllowance(allRows + salts)
	m.Omitted += allRows - storedRows
	if t.dropsValues {
		m.Dropped += paddedValues
	} else {
		m.Heap += values
	}
	// While the key is built, it also holds the values that it then drops, or a hiding circuit's padded copy.
	if t.dropsValues && !p.reusesValues(t) {
		m.Building += values
	} else if p.Compact == nil && s.Hides() {
		m.Building += paddedValues
	}
	if t.isPartlyStored() {
		scratch := rowsScratchBytes(t.width, t.logHeight, s.FRI.LogBlowup, min(workers, t.queryWorkers()))
		m.Querying = max(m.Querying, int64(scratch))
	}
}

// DeviceValuesBytes is the memory of the copies of the preprocessed values that a worker's device keeps beside a key of
// this kind. The footprint of a proof omits them, so a caller adds them to Dimensions.OtherBytes.
func DeviceValuesBytes(s *system.System, kind KeyKind) int64 {
	return kind.Traits().ValuesCopies * definition.ValuesBytes(s)
}

// DeviceKeyBytes predicts the memory that a worker's device holds for a finished key, and the memory that it needs
// while it builds the key. whileBuilding includes held.
func DeviceKeyBytes(s *system.System, kind KeyKind, workers int) (held, whileBuilding int64) {
	key, traits := PlanKey(s, kind).Memory(workers), kind.Traits()
	held = key.Heap + key.Tree
	whileBuilding = held
	if traits.ValuesCopies > 0 { // One copy counts here, as the input of the build. DeviceValuesBytes counts all copies.
		whileBuilding += definition.ValuesBytes(s)
	}
	if !traits.ModelledByFootprint { // For the other kinds, the footprint of a proof covers the build's scratch memory.
		whileBuilding += key.Building
	}
	return held, whileBuilding
}

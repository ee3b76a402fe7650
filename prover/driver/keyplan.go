package driver

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// A proving key holds a circuit's preprocessed columns, whose low-degree extension (LDE) can take much memory. The three
// kinds of key (KeyKind) trade that memory for time:
//
//   - An ordinary key stores the whole LDE.
//   - A compact key stores only the rows of the quotient domain. A proof recomputes any other row that it queries.
//   - A divided key stores only the columns' values. Each participant of a proof extends the part that it needs.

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

// A panel is a group of columns that the NTT transforms together. One thread for every panelsPerWorker panels of a table
// recomputes its queried rows, so that the threads' buffers take at most half the size of its values.
const panelsPerWorker = 4

// PlanKey plans a key of one kind. The result is an ordinary key if that kind would store just as much.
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
		// Only a table that is higher than the crown has its rows divided among the subtrees.
		compact.Compact[t.index] = wideEnough && highEnough && t.logLDE > defaultCrownLog(s)
	}
	if !slices.ContainsFunc(compact.tables(), keyTable.isPartlyStored) {
		return ordinary
	}
	return compact
}

// defaultCrownLog returns the log of the width of the crown under the default plan. The crown is the top of a Merkle
// tree, which the coordinator builds on the shards' subtrees.
func defaultCrownLog(s *system.System) int {
	return shard.DefaultPlan().CrownLog(max(s.FRI.CapHeight, s.Protocol().FoldCapHeight))
}

// keyTable is the shape of one table's preprocessed columns in a key.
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

// reusesValues reports whether the table's stored rows take the place of its values.
func (p KeyPlan) reusesValues(t keyTable) bool {
	return t.dropsValues && t.logStored == t.logHeight && !p.Sys.Hides()
}

// withFootprintAllowance adds 20 % for garbage, as package footprint does when it predicts the memory of a proof.
func withFootprintAllowance(bytes int64) int64 { return bytes * 6 / 5 }

// Memory predicts the memory of the key, for a device with that many threads. KeyMemory.FootprintShare is what the
// footprint of a proof already counts for the key, which for a compact key is the whole LDE.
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
	// newWalk(n) describes committing to the LDE in 2^n pieces, each with its own subtree.
	onePiece := p.newWalk(0).memory(workers)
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

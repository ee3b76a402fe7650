package driver

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// KeyPlan says how much of the preprocessed LDE a proving key stores, and predicts the key's memory. An ordinary key
// stores all of the LDE, a compact key only the rows of the quotient domain, and a divided key only the preprocessed
// values (see KeyKind). A plan with only Sys set is for an ordinary key.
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

// panelsPerWorker limits the threads that recompute the queried rows of a table, so that their buffers take at most
// half the size of its values. A panel is a group of columns that the NTT transforms together.
const panelsPerWorker = 4

// PlanKey plans a key of one kind. The result is an ordinary key if that kind would store just as much.
func PlanKey(s *system.System, kind KeyKind) KeyPlan {
	if kind != KeyCompact {
		return KeyPlan{Sys: s, divided: kind == KeyDivided && s.HasPreprocessed()}
	}
	const logHeightMin = 10 // each coset has its own subtree, which must be worth its overhead
	ordinary, compact := KeyPlan{Sys: s}, KeyPlan{Sys: s, Compact: make([]bool, len(s.Circuit.Tables))}
	for _, t := range ordinary.tables() {
		// A table is compact if it is wide enough for one recomputing thread, high enough for its subtrees, and higher
		// than the crown, so that its rows are divided among the subtrees.
		compact.Compact[t.index] = ntt.Panels(t.width) >= panelsPerWorker && t.logHeight >= logHeightMin &&
			t.logLDE > defaultCrownLog(s)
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
	index, width int // the table's index in the circuit, and its number of preprocessed columns
	// The logs of the heights of one coset (with the zero rows of a hiding circuit), of the stored rows, and of the LDE.
	logHeight, logStored, logLDE int
	dropsValues                  bool // the key discards the values, which a proof needs only for lookups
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

// Memory predicts the memory of the key, for a device with that many threads.
func (p KeyPlan) Memory(workers int) (m KeyMemory) {
	s, b := p.Sys, p.Sys.FRI.LogBlowup
	if !s.HasPreprocessed() {
		return m
	}
	// FootprintShare has a factor of 6/5, which is the allowance that package footprint makes for garbage.
	if p.divided {
		values := definition.ValuesBytes(s)
		return KeyMemory{Heap: values, FootprintShare: values * 6 / 5, Building: CommitKeyBytes(s, workers)}
	}
	for _, t := range p.tables() {
		values, salts := t.bytes(t.logHeight-s.LogMasking()), field.WordBytes*s.PrepSaltElements(t.index)
		m.Heap += t.bytes(t.logStored) + salts
		m.FootprintShare += (t.bytes(t.logLDE) + salts) * 6 / 5
		m.Omitted += t.bytes(t.logLDE) - t.bytes(t.logStored)
		if t.dropsValues {
			m.Dropped += t.bytes(t.logHeight)
		} else {
			m.Heap += values
		}
		// While the key is built, it also holds the values that it then drops, or a hiding circuit's padded copy.
		if t.dropsValues && !p.reusesValues(t) {
			m.Building += values
		} else if p.Compact == nil && s.Hides() {
			m.Building += t.bytes(t.logHeight)
		}
		if t.isPartlyStored() {
			m.Querying = max(m.Querying, int64(rowsScratchBytes(t.width, t.logHeight, b, min(workers, t.queryWorkers()))))
		}
	}
	// newWalk(n) describes committing to the LDE in 2^n pieces, each with its own subtree. A compact key is built coset by
	// coset, but its NTTs are predicted as for one piece: the key's rows enlarge the Go heap, so the garbage collector may
	// not run before the NTT constants of all cosets have accumulated.
	whole := p.newWalk(0).memory(workers)
	m.Building += whole.transforms
	m.Tree = whole.subtree
	m.FootprintShare += m.Tree
	if p.Compact != nil {
		m.Tree = p.newWalk(b).memory(workers).subtree << b
	}
	return m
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

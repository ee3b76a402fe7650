package gpusize

import (
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
)

const (
	// smallCells is what Footprint allows for partial pages, and for the constants and results of a batch.
	smallCells = 2 << 20 / field.ElemWords
	// AllowanceBytes is the part of a Footprint that a small job hardly uses.
	AllowanceBytes = field.WordBytes * (smallCells + scratchCells)
	// treeCells is the size of a tree for each leaf.
	treeCells = 2 * poseidon2.DigestLen
)

// Planned is the Footprint by which a job of a user's circuit is scheduled, whole or split. It compiles no programs, and
// leaves out the periodic columns, whose length only the statement gives.
func Planned(s *system.System, logHeights []int) int64 {
	plan := shard.DefaultPlan()
	plan.LogShards = engine.MaxLogShards
	plan.Even = true
	return Footprint(shard.NewJob(s, nil, nil, logHeights, nil, plan))
}

// Footprint bounds the bytes that a job takes on a device.
func Footprint(j *shard.Job) int64 {
	s, top := j.Sys, j.LogMax()
	// Commitments are kept to the end. Beside them lie first the traces for the lookups, then the values of the
	// quotient, and at last the codewords. The parts of an opening come before the codewords.
	kept := smallCells + 2<<top
	var traces, quotient, passing, parts, words int
	for _, r := range j.Rounds {
		if id := (shard.TreeID{Round: r.Kind}); j.Cut(id) && r.Kind != system.Preprocessed { // The CPU hashes a divided key.
			kept += treeCells << j.LogLeaves(id)
		}
		for _, m := range r.Mats {
			if !j.Sharded(&m) {
				continue
			}
			values := m.Width << m.LogHeight
			kept += m.Width << j.LDELog(&m)
			switch {
			case r.Kind == system.Main && s.Layout.Tables[m.Table].Width() > 0:
				traces += values
			case r.Kind == system.Quotient:
				quotient += values
			}
			passing = max(passing, passingCells(j, r.Kind, &m))
			parts = max(parts, m.Width*s.Ext.D*(1<<(m.LogHeight/2)+2*(j.Shards()-1))) // a further shard adds a part and a sum
		}
	}
	for _, h := range j.CutHeights() {
		words += s.Ext.D << h
	}
	for id := (shard.TreeID{Folding: true}); j.Cut(id); id.Index++ {
		words += (s.Ext.D + treeCells) << j.LogLeaves(id)
	}
	return field.WordBytes * int64(kept+userCells(j)+max(max(traces, quotient)+passing, max(parts, words)+2*s.Ext.D<<top))
}

// LargestBuffer bounds the bytes of each single buffer of a job. The matrices of a commitment share a buffer if they have
// the same height.
func LargestBuffer(j *shard.Job) int64 {
	s := j.Sys
	most := max(treeCells, s.Ext.D+max(s.Hiding().Salt, s.Hiding().FoldSalt)) << j.LogMax()
	for _, r := range j.Rounds {
		columns := map[int]int{} // by the logarithm of their height
		for _, m := range r.Mats {
			if log := j.LDELog(&m); j.Sharded(&m) {
				columns[log] += m.Width + SaltOf(j, r.Kind)
				most = max(most, columns[log]<<log, s.Ext.D<<j.LogQuotient(m.Table))
			}
		}
	}
	// All other buffers are parts of these sums.
	return field.WordBytes * int64(max(most, smallCells+scratchCells+passingUserCells(j)))
}

// passingCells bounds the buffers that live only while a matrix is made, or while its table is evaluated.
func passingCells(j *shard.Job, k system.RoundKind, m *system.Mat) int {
	values := m.Width << m.LogHeight
	most := max(stripSize(m.LogHeight, m.Width, ntt.Natural), usedScratchCells(j, m.Table)+j.Sys.Ext.D<<j.LDELog(m))
	switch k {
	case system.Preprocessed:
		if j.Sys.Layout.Tables[m.Table].Width() > 0 { // the lookups read a copy on the trace domain
			most += values
		}
		return max(most, stripSize(j.LDELog(m), m.Width, ntt.Reversed))
	case system.Main:
		given, _ := j.Given(m.Table)
		return max(most+shiftedCells(j, m.Table), len(given.Values))
	case system.Quotient: // the mask of a chunk is transformed whole, beside the sum of the masks
		return max(most, values)
	}
	return most
}

// shiftedCells bounds the further buffers with which a table's quotient is evaluated if it has more chunks than the
// blow-up: a copy of the table's extensions for one part of the domain, and the values of all parts.
func shiftedCells(j *shard.Job, table int) int {
	if j.Sys.LogExtension(table) == j.Sys.LogCosets() {
		return 0
	}
	cells := j.Sys.Ext.D << j.LogQuotient(table)
	t := &j.Sys.Circuit.Tables[table]
	columns := t.Width + t.PrepWidth + j.Sys.Layout.Tables[table].Width()*j.Sys.Ext.D + 2*j.Sys.RandomColumns(system.Main)
	return cells + columns<<(j.LogHeights[table]+j.Sys.LogCosets())
}

// userCells bounds what a user's circuit adds to the Footprint of its commitments: the salts, and the largest of
// the passing buffers that are negligible for the built-in families.
func userCells(j *shard.Job) int {
	s := j.Sys
	if s.Custom == nil {
		return 0
	}
	salts := 0
	for _, r := range j.Rounds {
		for _, m := range r.Mats {
			if j.Sharded(&m) {
				salts += SaltOf(j, r.Kind) << j.LDELog(&m)
			}
		}
	}
	// The weights of the openings, and then salts on their way or the salted copy of a codeword. The weights
	// of the checksums fit beside those, or beside the buffers of hidingCells.
	rows := (s.Ext.D + max(s.Hiding().Salt, s.Hiding().FoldSalt)) << j.LogMax()
	return salts + passingUserCells(j) + rows + hidingCells(j)
}

// passingUserCells bounds the buffers of the interpreter, and those of the rows that queries pick.
func passingUserCells(j *shard.Job) int {
	s := j.Sys
	widest, passing := s.Ext.D<<s.FRI.MaxLogArity+max(system.MaxSalt, s.Hiding().FoldSalt), 0
	for _, r := range j.Rounds {
		columns := 0
		for _, m := range r.Mats {
			if j.Sharded(&m) {
				columns += m.Width + SaltOf(j, r.Kind)
			}
		}
		widest = max(widest, columns)
	}
	for table, m := range j.Round(system.Main).Mats {
		if j.Sharded(&m) {
			passing = max(passing, programCells(j, table))
		}
	}
	// The outbox holds the picked rows while other buffers are in use. The parts of a short matrix's opening are
	// no larger than those rows.
	picked := max(s.FRI.NumQueries, AuditPaths) * widest
	return max(passing, picked) + picked
}

// hidingCells bounds the buffers that a hiding proof adds to the Footprint: a second tree or two copies of a band for
// the checks, or masks on their way.
func hidingCells(j *shard.Job) (most int) {
	if !j.Sys.Hides() {
		return 0
	}
	for _, r := range j.Rounds {
		for _, m := range r.Mats {
			if j.Sharded(&m) && r.Kind != system.Preprocessed {
				most = max(most, 2*BandColumns(m.LogHeight, m.Width, StripCells)<<m.LogHeight, treeCells<<j.LDELog(&m), maskCopyCells(j, r.Kind, &m))
			}
		}
	}
	return most
}

// maskCopyCells is the size of the buffer through which the masks of a matrix pass, if they need one.
func maskCopyCells(j *shard.Job, k system.RoundKind, m *system.Mat) int {
	rows := 1 << m.LogHeight
	cells := rows / 2 * (m.Width + j.Sys.RandomColumns(k))
	if k == system.Random {
		cells = rows * m.Width
	}
	covered, spare := CoveredColumns(cells, 1<<j.LDELog(m), m.Width)
	if spare {
		return 0
	}
	return rows * covered
}

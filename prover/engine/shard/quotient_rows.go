package shard

import (
	"math/bits"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// To evaluate a table's constraints at a point, a goroutine of quotient.go needs two rows of each of the table's
// matrices: the row at that point, and its successor (the next trace row). A rowSource hides where these are stored.
//
// The quotient domain and the committed rows (the low-degree extension) are both in bit-reversed order, so the smaller
// is a prefix of the larger. For example, a matrix of 8 rows with a blow-up of 2 has 16 committed rows. If its quotient
// has 4 chunks of 8 rows, the quotient domain has 32 rows:
//
//	rows 0-15    are committed. The participant supplies them, by shard (a range of rows) or as one matrix.
//	rows 16-31   are not committed. If a range includes any of them, the rowSource computes all of it, in extraRows.

// rowSource supplies the extended rows of one table in one commitment. It is used in two phases. First, one goroutine
// calls prefetch, which may compute rows. Then fill and fillNext, which only read, may run concurrently.
type rowSource[T field.Element] struct {
	p            *participant[T]
	kind         system.RoundKind      // the commitment
	mat          int                   // the index of the table's matrix in that commitment
	sharded      bool                  // the rows are read shard by shard, and not from one matrix
	logShardRows int                   // log of a shard's rows
	byShard      map[int]matrix.Matrix // the prefetched rows; the only key is allRows unless sharded is set
	// extraRows is the buffer for a range that goes beyond the committed rows, and is otherwise empty. It begins at row
	// extraRowsStart of the quotient domain. The user of the rowSource must return it to the pool.
	extraRows      matrix.Matrix
	extraRowsStart int
}

// newRowSource returns a source for a range of a table's rows in a commitment, or nil if the table has no matrix there.
func (p *participant[T]) newRowSource(k system.RoundKind, table int, rows rowRange) *rowSource[T] {
	r := p.job.Round(k)
	if r == nil {
		return nil
	}
	for i := range r.Mats {
		if m := &r.Mats[i]; m.Table == table {
			s := &rowSource[T]{
				p: p, kind: k, mat: i, sharded: p.job.Sharded(m),
				logShardRows: p.job.LDELog(m) - p.job.Plan.LogShards, byShard: map[int]matrix.Matrix{},
			}
			if committedRows := 1 << p.job.LDELog(m); rows.to > committedRows {
				s.extendExtraRows(m, rows)
			}
			return s
		}
	}
	return nil
}

// extendExtraRows computes the given rows of the quotient domain, and stores them in extraRows.
//
// An extension yields a whole coset: an aligned range of rows whose length is a power of two, and at least the matrix's
// height. The smallest such range is used. For a matrix of 8 rows, rows 20-21 need 16-23, and rows 20-27 need 16-31.
func (s *rowSource[T]) extendExtraRows(m *system.Mat, rows rowRange) {
	j := s.p.job
	// The highest bit in which the first and the last row differ gives the smallest aligned range that holds both.
	first, last := rows.from, rows.to-1
	logCosetRows := max(m.LogHeight, bits.Len(uint(first^last)))
	s.extraRowsStart = (first >> logCosetRows) << logCosetRows // rounded down to the start of the coset
	s.extraRows = matrix.Get(1<<logCosetRows, m.Width)

	source := s.p.extensionSource(s.kind, s.mat, 0)
	defer source.reusable.Put()
	source.Rows = s.extraRows
	source.Shift = j.rowPoint(j.LogQuotient(m.Table), s.extraRowsStart)
	s.p.dev.Extend(j.Sys.Ext.Base, []device.Extension{source.Extension})

	// From now on, all rows are read from extraRows.
	s.sharded = false
	s.byShard[allRows] = s.extraRows
}

// prefetch makes the shard that contains row available to fill and fillNext.
func (s *rowSource[T]) prefetch(row int) {
	shard, _ := s.locate(row)
	if _, ok := s.byShard[shard]; !ok {
		s.byShard[shard] = s.p.shardRows(s.kind, s.mat, shard)
	}
}

// locate returns the key of the matrix in byShard that holds a row, and the row's index within that matrix.
func (s *rowSource[T]) locate(row int) (shard, at int) {
	if !s.sharded {
		return allRows, row - s.extraRowsStart
	}
	return row >> s.logShardRows, row & (1<<s.logShardRows - 1)
}

// fill points rows[:n] at the n rows that begin at from, which must lie in one shard. It does nothing if rows is nil.
func (s *rowSource[T]) fill(rows [][]field.Elem, from, n int) {
	if rows == nil {
		return
	}
	shard, at := s.locate(from)
	part := s.byShard[shard]
	for i := range n {
		rows[i] = part.Row(at + i)
	}
}

// fillNext points rows[:n] at the successors of the n rows that begin at from, which must lie in one shard. In
// bit-reversed order the successors are scattered, so each is located separately, but they too lie in a single shard.
func (s *rowSource[T]) fillNext(rows [][]field.Elem, d *quotientDomain, from, n int) {
	shard, _ := s.locate(d.next(from))
	part := s.byShard[shard]
	for i := range n {
		_, at := s.locate(d.next(from + i))
		rows[i] = part.Row(at)
	}
}

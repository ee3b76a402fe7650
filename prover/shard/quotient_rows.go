package shard

import (
	"math/bits"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// source gives the rows of one commitment for one table.
type source[T field.Element] struct {
	p       *participant[T]
	kind    system.RoundKind
	mat     int
	sharded bool
	shift   int // log of a shard's rows
	parts   map[int]matrix.Matrix
	// wider holds rows of the quotient domain from the row first on, if some of them are not committed rows.
	wider matrix.Matrix
	first int
}

// newSource returns the rows of a table in a commitment, or nil if it has none there.
// Shards are fetched by prefetch, before workers start.
func (p *participant[T]) newSource(k system.RoundKind, table int, rows span) *source[T] {
	r := p.job.Round(k)
	if r == nil {
		return nil
	}
	for i := range r.Mats {
		if m := &r.Mats[i]; m.Table == table {
			s := &source[T]{
				p: p, kind: k, mat: i, sharded: p.job.Sharded(m),
				shift: p.job.LDELog(m) - p.job.Plan.LogShards, parts: map[int]matrix.Matrix{},
			}
			if rows.to > 1<<p.job.LDELog(m) {
				s.widen(m, rows)
			}
			return s
		}
	}
	return nil
}

// widen extends the matrix to the smallest coset that holds the given rows of the quotient domain.
func (s *source[T]) widen(m *system.Mat, rows span) {
	j := s.p.job
	log := max(m.LogHeight, bits.Len(uint(rows.from^(rows.to-1))))
	s.first, s.wider = rows.from>>log<<log, matrix.Get(1<<log, m.Width)
	e := s.p.extensionSource(s.kind, s.mat, 0)
	defer e.reusable.Put()
	e.Rows, e.Shift = s.wider, j.rowPoint(j.LogQuotient(m.Table), s.first)
	s.p.dev.Extend(j.Sys.Ext.Base, []device.Extension{e.Extension})
	s.sharded, s.parts[allRows] = false, s.wider
}

// prefetch makes the shard of a row available.
func (s *source[T]) prefetch(row int) {
	shard, _ := s.locate(row)
	if _, ok := s.parts[shard]; !ok {
		s.parts[shard] = s.p.shardRows(s.kind, s.mat, shard)
	}
}

// locate returns a row's shard and place there.
func (s *source[T]) locate(row int) (shard, at int) {
	if !s.sharded {
		return allRows, row - s.first
	}
	return row >> s.shift, row & (1<<s.shift - 1)
}

// fill sets rows to n committed rows of one shard.
func (s *source[T]) fill(rows [][]field.Elem, from, n int) {
	if rows == nil {
		return
	}
	shard, at := s.locate(from)
	part := s.parts[shard]
	for i := range n {
		rows[i] = part.Row(at + i)
	}
}

// fillNext sets rows to the successors of n committed rows of one shard, which are in one
// shard as well.
func (s *source[T]) fillNext(rows [][]field.Elem, d *quotientDomain, from, n int) {
	shard, _ := s.locate(d.next(from))
	part := s.parts[shard]
	for i := range n {
		_, at := s.locate(d.next(from + i))
		rows[i] = part.Row(at)
	}
}

package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/air/packet"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"slices"
)

// A STARK shows that a table satisfies its n constraints C_k by committing to the quotient Σ α^(n-1-k)·C_k(x)/Z(x),
// where Z vanishes on the trace domain. The value at one point depends only on that row of the table's low-degree
// extension (its committed rows) and on the next trace row, so several provers can share the evaluation. Each of them,
// a participant, evaluates the quotient on its own shards, which are ranges of the committed rows.
//
// A participant may lack the memory for all its rows, so it extends and stores them in blocks of one or more shards
// (see buffers). This file divides the work of an Evaluate step as follows:
//
//	participant.evaluate            takes the shards block by block, and each block table by table
//	participant.evaluateBlock       makes the rows of one table available, in a quotientEvaluator
//	quotientEvaluator.evaluate      divides one shard's rows into packets (small batches), for parallel goroutines
//	quotientWorker.evaluatePacket   runs the compiled constraints on one packet

// evaluate returns, for each of the shards, its values of the tables' quotients. It omits the tables that the
// coordinator evaluates itself (see Job.EvaluatedByShards).
func (p *participant[T]) evaluate(shards []int) []ResultOf[T] {
	j := p.job
	out := make([]ResultOf[T], len(shards))
	// A block may replace the previous one in memory, so begin with the block that is already there, and evaluate
	// adjacent shards of one block together.
	order := p.orderHeldBlockFirst(p.sharedSlotBlock, shards)
	var pending []shardValues[T] // the shards of the current block
	for position, i := range order {
		out[i].Values = map[int][]T{}
		pending = append(pending, shardValues[T]{shards[i], out[i].Values})
		next := position + 1
		blockContinues := next < len(order) && j.blockOf(shards[order[next]]) == j.blockOf(shards[i])
		if blockContinues {
			continue
		}
		p.reportProgress(next-len(pending), next, len(shards))
		// Compute the block's committed rows of the tables that it evaluates.
		firstShard := pending[0].shard
		for _, kind := range [...]system.RoundKind{system.Main, system.Permutation, system.Preprocessed} {
			p.extendSelected(kind, func(m *system.Mat) bool { return j.Evaluates(m.Table, firstShard) > 0 }, firstShard)
		}
		for table := range j.Sys.Circuit.Tables {
			p.evaluateBlock(table, pending)
		}
		pending = nil
	}
	// A quotient domain that is smaller than the committed domain would leave some shards without work. Such a quotient
	// may be sampled instead: every shard evaluates it on its first few rows, and returns the coefficients of the
	// polynomial through those values (even.go).
	device.Each(p.dev, len(shards)*len(j.LogHeights), func(task int) {
		table, i := task/len(shards), task%len(shards)
		if j.isQuotientSampled(table) {
			p.interpolateSample(table, shards[i], out[i].Values[table])
		}
	})
	return out
}

// shardValues receives one shard's values of the quotients, by table.
type shardValues[T field.Element] struct {
	shard   int
	byTable map[int][]T
}

// evaluateBlock computes a table's quotient for some shards of one block, and stores it in their byTable.
//
// Constraints of a high degree need a quotient domain that is larger than the committed domain. It is then divided into
// parts of the committed size, and a shard has the same range of rows in each. With 16 committed rows, 4 shards and a
// quotient domain of 32 rows, a block of the shards 0 and 1 evaluates these rows:
//
//	          shard 0    shard 1    parts[k]
//	part 0    [0, 4)     [4, 8)     [0, 8)
//	part 1    [16, 20)   [20, 24)   [16, 24)
//
// The outer loop is over the parts, so that the rows of a part are extended only once for all shards. A quotient domain
// that fits in the committed domain is a single part.
func (p *participant[T]) evaluateBlock(table int, block []shardValues[T]) {
	j := p.job
	block = slices.DeleteFunc(slices.Clone(block), func(s shardValues[T]) bool { return j.Evaluates(table, s.shard) == 0 })
	var parts []rowRange // each covers all shards' rows in one part of the quotient domain
	for _, s := range block {
		for k, rows := range j.evaluatedRows(table, s.shard) {
			if k == len(parts) {
				parts = append(parts, rows)
			}
			parts[k] = rowRange{min(parts[k].from, rows.from), max(parts[k].to, rows.to)}
		}
	}
	for k, part := range parts {
		q := p.newQuotientEvaluator(table, part)
		for _, s := range block {
			rows := j.evaluatedRows(table, s.shard)[k]
			q.prefetch(rows.from, rows.to)
		}
		device.Each(p.dev, len(block), func(i int) {
			s, rows := block[i], j.evaluatedRows(table, block[i].shard)[k]
			values := q.evaluate(rows.from, rows.to)
			if k > 0 {
				values = append(s.byTable[table], values...)
			}
			s.byTable[table] = values
		})
		q.close()
	}
}

// Quotient implements ParticipantOf.Quotient.
func (p *participant[T]) Quotient(table int) ([]T, error) {
	if p.accel != nil && p.job.Sharded(&p.job.Round(system.Main).Mats[table]) {
		values, err := p.accel.Quotient(&p.challenges, table)
		if !p.fallBackToCPU(err) {
			return values, err
		}
	}
	if err := p.SetChallenges(&p.challenges); err != nil { // After a failure, the CPU lacks the lookup columns.
		return nil, err
	}
	rows := rowRange{0, 1 << p.job.LogQuotient(table)}
	q := p.newQuotientEvaluator(table, rows)
	defer q.close()
	q.prefetch(rows.from, rows.to)
	return q.evaluate(rows.from, rows.to), nil
}

// evaluate returns the quotient on rows [from, to), which have been prefetched.
func (q *quotientEvaluator[T]) evaluate(from, to int) []T {
	out := make([]T, to-from)
	workers := &q.workers
	probe := workers.take() // only to learn the size of a packet
	packetRows := min(probe.packetRows, to-from)
	workers.put(probe)
	q.p.dev.For((to-from)/packetRows, func(first, end int) {
		w := workers.take()
		for i := first; i < end; i++ {
			offset := i * packetRows
			w.evaluatePacket(from+offset, out[offset:offset+packetRows])
		}
		workers.put(w)
	})
	return out
}

// quotientEvaluator holds the inputs that the workers of one table share.
type quotientEvaluator[T field.Element] struct {
	p        *participant[T]
	domain   *quotientDomain
	prog     *packet.Program
	publics  []field.Elem   // the table's public values, the lookup challenges, and the total of its lookup fractions
	coefs    [][]field.Elem // the constraints' weights α^(n-1-k)/Z, for each coset of the trace domain
	main     *rowSource[T]
	perm     *rowSource[T]
	prep     *rowSource[T]
	periodic periodicRows
	workers  scratchPool[*quotientWorker[T]]
}

func (p *participant[T]) newQuotientEvaluator(table int, rows rowRange) *quotientEvaluator[T] {
	var terminal *T
	if p.terminals != nil {
		terminal = p.terminals[table]
	}
	e := ConstraintEvaluation(p.job, table, &p.challenges, terminal)
	q := &quotientEvaluator[T]{
		p: p, domain: p.job.quotientDomain(table), prog: e.Program, publics: e.Publics, coefs: e.Coefficients,
		main: p.newRowSource(system.Main, table, rows), perm: p.newRowSource(system.Permutation, table, rows), prep: p.newRowSource(system.Preprocessed, table, rows),
		periodic: p.extendPeriodic(table),
	}
	q.workers.newValue = q.newWorker
	return q
}

// close frees the rows that were made only for this quotient.
func (q *quotientEvaluator[T]) close() {
	for _, s := range q.sources() {
		s.extraRows.Put()
	}
	q.periodic.Put()
}

// quotientProgram compiles a table's constraints and those of its lookups. The
// permutation columns follow the main ones.
func quotientProgram(s *system.System, table int) *packet.Program {
	t, l := &s.Circuit.Tables[table], &s.Layout.Tables[table]
	if l.Width() == 0 {
		return packet.Compile(s.Ext.Base, t, t.Width)
	}
	g := newLookupGraph(s.Ext, t, s.Layout, l)
	for _, id := range t.Constraints {
		g.b.AssertZero(g.b.Node(id))
	}
	g.assertColumns(t.Width) // These are the constraints of the lookups.
	all := g.b.Table()
	return packet.Compile(s.Ext.Base, &all, t.Width, all.Width-t.Width)
}

// prefetch makes every shard available that holds rows [from, to) or their successors (the constraints' "next" rows).
// A shard is a coset, so the successors of its rows lie in a single shard, and one row of each shard is enough.
func (q *quotientEvaluator[T]) prefetch(from, to int) {
	stride := to - from
	if q.main.sharded {
		stride = 1 << q.main.logShardRows
	}
	for r := from; r < to; r += stride {
		for m, s := range q.sources() {
			s.prefetch(r)
			if q.prog.ReadsNext(m) {
				s.prefetch(q.domain.next(r))
			}
		}
	}
}

// sources returns the table's main, permutation and preprocessed rows, in that order, without those that it lacks.
func (q *quotientEvaluator[T]) sources() []*rowSource[T] {
	out := []*rowSource[T]{q.main}
	if q.perm != nil {
		out = append(out, q.perm)
	}
	if q.prep != nil {
		out = append(out, q.prep)
	}
	return out
}

// quotientWorker evaluates packets of rows; it belongs to one goroutine.
type quotientWorker[T field.Element] struct {
	*quotientEvaluator[T]
	machine    *packet.Machine
	packetRows int // rows of a packet
	// The selectors are computed for a batch of rows at a time, and each packet copies its part.
	selectors                       [3][]field.Elem // in the order of selectorOps; nil if the program does not read it
	selectorStart, selectorRowCount int             // the batch's first row (-1 before the first batch) and its length
}

// selectorRowsPerBatch is the number of rows that share one batch inversion, which makes its cost negligible.
const selectorRowsPerBatch = 512

// selectorOps are the selectors, which restrict a constraint to the first row, the last row or the transitions.
var selectorOps = [...]air.Op{air.OpFirst, air.OpLast, air.OpTrans}

func (q *quotientEvaluator[T]) newWorker() *quotientWorker[T] {
	m := q.prog.NewMachine(q.publics)
	w := &quotientWorker[T]{quotientEvaluator: q, machine: m, selectorStart: -1, selectorRowCount: min(selectorRowsPerBatch, 1<<q.domain.logTrace)}
	w.packetRows = min(m.Lanes(), w.selectorRowCount)
	if q.main.sharded {
		w.packetRows = min(w.packetRows, 1<<q.main.logShardRows)
	}
	for k, o := range selectorOps {
		if q.prog.ReadsSelector(o) {
			w.selectors[k] = make([]field.Elem, w.selectorRowCount)
		}
	}
	return w
}

// evaluatePacket computes the quotient on committed rows [from, from+len(out)). The range must be an aligned power of
// two, within one coset of the trace domain and one shard.
func (w *quotientWorker[T]) evaluatePacket(from int, out []T) {
	const currentRow, nextRow = 0, 1
	for m, s := range w.sources() {
		s.fill(w.machine.Rows(m, currentRow), from, len(out))
		if next := w.machine.Rows(m, nextRow); next != nil {
			s.fillNext(next, w.domain, from, len(out))
		}
	}
	if w.periodic.Width > 0 {
		// The program numbers its matrices: main, permutation (only if it exists), preprocessed (always), periodic.
		periodicMatrix := 2
		if w.perm != nil {
			periodicMatrix++
		}
		w.periodic.fill(w.machine.Rows(periodicMatrix, currentRow), from, len(out))
	}
	w.setSelectors(from, len(out))
	// Combine the constraints with the coefficients of this coset. folded has one slice for each of the d coordinates.
	d := w.p.job.Sys.Ext.D
	coset := from >> w.domain.logTrace
	folded := w.machine.FoldWide(len(out), d, w.coefs[coset])
	for e := range d {
		for i, v := range folded[e] {
			out[i][e] = v
		}
	}
}

// setSelectors gives the machine the selectors of rows [from, from+n), after computing their batch if it is a new one.
func (w *quotientWorker[T]) setSelectors(from, n int) {
	batchStart := from &^ (w.selectorRowCount - 1) // from, rounded down to a multiple of the batch size
	for k, o := range selectorOps {
		values := w.selectors[k]
		if values == nil {
			continue
		}
		if batchStart != w.selectorStart {
			w.domain.selector(values, o, batchStart)
		}
		copy(w.machine.Selector(o)[:n], values[from-batchStart:])
	}
	w.selectorStart = batchStart
}

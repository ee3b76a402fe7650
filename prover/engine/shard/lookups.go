package shard

import (
	"fmt"
	"sync/atomic"

	"rpp-node/prover/air"
	"rpp-node/prover/air/packet"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// This file computes the permutation trace (the lookup columns) of the LogUp argument. In each row, a fraction column
// holds Σ count/denominator over its messages. Column 0 holds the sum of all fractions in the earlier rows, and the sum
// over the whole table is its terminal. Every entry is an extension element, stored as D base columns. For example:
//
//	row   column 0   fractions
//	0     0          a, b
//	1     a+b        c, d        terminal = a+b+c+d

func (p *participant[T]) Terminals() []*T { return p.terminals }

// makeLookups computes the whole permutation trace and the terminal of every table with lookups. Field sums are exact
// in any order, so every participant gets the same bytes.
func (p *participant[T]) makeLookups() error {
	s := p.job.Sys
	p.terminals = make([]*T, len(s.Circuit.Tables))
	var tables []int
	for i := range s.Circuit.Tables {
		if s.Layout.Tables[i].Width() > 0 {
			tables = append(tables, i)
		}
	}
	p.lookups = make([]matrix.Matrix, len(tables))
	errs := make([]error, len(tables))
	makeTable := func(k int) {
		var terminal T
		p.lookups[k], terminal, errs[k] = p.makePermutationTrace(tables[k])
		p.terminals[tables[k]] = &terminal
	}
	if p.accel == nil {
		device.Each(p.dev, len(tables), makeTable)
	}
	for k, i := range tables {
		if p.accel != nil { // an accelerator takes one call at a time
			makeTable(k)
		}
		if errs[k] != nil {
			return fmt.Errorf("%w: %s", errs[k], s.Circuit.TableLabel(i))
		}
	}
	return nil
}

func (p *participant[T]) dropLookups() {
	putAll(p.lookups)
	p.lookups, p.terminals = nil, nil
}

// fractionProgram compiles a table's fractions into a program that evaluates a packet (a batch of rows) at a time. Its
// expressions read no permutation column.
func fractionProgram(s *system.System, table int, addOutputs func(*lookupGraph)) *packet.Program {
	t, l := &s.Circuit.Tables[table], &s.Layout.Tables[table]
	g := newLookupGraph(s.Ext, t, s.Layout, l)
	addOutputs(g)
	all := g.b.Table()
	return packet.Compile(s.Ext.Base, &all, t.Width, all.Width-t.Width)
}

// makePermutationTrace returns one table's permutation trace, in natural row order, and its terminal. The buffer may
// have spare capacity for a low-degree extension in place (rowCapacity). For a table that the accelerator (a GPU)
// computes, the matrix is empty.
func (p *participant[T]) makePermutationTrace(table int) (matrix.Matrix, T, error) {
	if p.accel != nil && p.job.Sharded(&p.job.Round(system.Main).Mats[table]) {
		terminal, err := p.accel.Terminal(&p.challenges, table)
		return matrix.Matrix{}, terminal, err
	}
	p.completeTrace(table)
	s := p.job.Sys
	logHeight := p.job.LogHeights[table]
	columns := matrix.GetWithin(1<<logHeight, p.rowCapacity(logHeight), s.Layout.Tables[table].Width()*s.Ext.D)
	memory.ReadyOn(p.dev.For, field.Words(columns.Values))
	// Column 0 is a parallel prefix sum: first within each block of rows, and then across the blocks.
	blockSums := make([]T, (1<<logHeight+fractionRowsPerTask-1)/fractionRowsPerTask)
	ok := p.fillFractions(table, columns, blockSums)
	if !ok {
		columns.Put()
		return matrix.Matrix{}, p.x.Zero(), ErrDenominator
	}
	terminal := p.addEarlierBlocks(columns, blockSums)
	return columns, terminal, nil
}

// fractionBlock returns block b of the rows of a permutation trace.
func fractionBlock(columns matrix.Matrix, b int) matrix.Matrix {
	return columns.Rows(b*fractionRowsPerTask, min((b+1)*fractionRowsPerTask, columns.Height()))
}

// fillFractions computes a table's fraction columns. It sets column 0 to the running sum within each block of rows, and
// blockSums to the blocks' totals. It returns false if a message with a non-zero count has a zero denominator.
func (p *participant[T]) fillFractions(table int, columns matrix.Matrix, blockSums []T) bool {
	eval := fractionEvaluation(p.job, table, &p.challenges)
	periodic := p.job.PeriodicMatrix(table)
	var failed atomic.Bool
	machines := scratchPool[*packet.Machine]{newValue: func() *packet.Machine { return eval.Program.NewMachine(eval.Publics) }}
	p.dev.For(len(blockSums), func(from, to int) {
		w := &fractionWorker[T]{
			p:        p,
			table:    table,
			program:  eval.Program,
			machine:  machines.take(),
			columns:  columns,
			periodic: periodic,
		}
		defer machines.put(w.machine)
		for b := from; b < to; b++ {
			rows, firstRow := fractionBlock(columns, b), b*fractionRowsPerTask
			ok := w.fillRows(firstRow, firstRow+rows.Height()) // This leaves the sum of a row's own fractions in column 0.
			if !ok {
				failed.Store(true)
				return
			}
			blockSums[b] = runningSum(p.x, rows)
		}
	})
	return !failed.Load()
}

// addEarlierBlocks adds the sum of all earlier blocks to column 0 of each block, and returns the sum of all blocks. It
// overwrites blockSums.
func (p *participant[T]) addEarlierBlocks(columns matrix.Matrix, blockSums []T) T {
	x, d := p.x, p.job.Sys.Ext.D
	var total T
	// Replace each block's sum by the sum of all earlier blocks.
	for b, sum := range blockSums {
		blockSums[b], total = total, x.Add(total, sum)
	}
	const blocksPerTask = 16 // because little is left to do for each
	p.dev.For((len(blockSums)+blocksPerTask-1)/blocksPerTask, func(from, to int) {
		for b := max(1, from*blocksPerTask); b < min(to*blocksPerTask, len(blockSums)); b++ {
			rows, before := fractionBlock(columns, b), field.Parts(&blockSums[b])[:d]
			for at := 0; at < len(rows.Values); at += rows.Width {
				for k, v := range before {
					rows.Values[at+k] = x.Base.Add(rows.Values[at+k], v)
				}
			}
		}
	})
	return total
}

// runningSum replaces the element in column 0 of each row by the sum of those in the rows before, and
// returns the sum of all.
func runningSum[T field.Element](x field.Arithmetic[T], rows matrix.Matrix) (total T) {
	sum := field.Parts(&total)[:x.D]
	for at := 0; at < len(rows.Values); at += rows.Width {
		for k, v := range rows.Values[at:][:x.D] {
			rows.Values[at+k], sum[k] = sum[k], x.Base.Add(sum[k], v)
		}
	}
	return total
}

// fractionRowsPerTask is the number of rows in a block (fractionBlock). It is a multiple of every packet's size.
const fractionRowsPerTask = 1 << 8

// loadRows gives the machine n rows of the table and their successors. The program's matrices are the trace (0), the
// permutation trace (1, not read), the preprocessed columns (2) and the periodic columns (3).
func (w *fractionWorker[T]) loadRows(from, n int) {
	t, trace := &w.p.job.Sys.Circuit.Tables[w.table], w.p.traces[w.table]
	prep := matrix.Matrix{Width: t.PrepWidth, Values: t.Prep}
	for offset := range 2 {
		fillTrace(w.machine.Rows(0, offset), trace, from+offset, n)
		renewRows(w.machine.Rows(0, offset), trace, from+offset, n, w.p.job.Renewal.Of(w.table))
		fillTrace(w.machine.Rows(2, offset), prep, from+offset, n)
	}
	if w.periodic.Width > 0 {
		fillTrace(w.machine.Rows(3, 0), w.periodic, from, n)
	}
	w.setSelectors(from, n, trace.Height())
}

// setSelectors sets the selectors that the lookups read to 0 or 1, for n rows of a trace.
func (w *fractionWorker[T]) setSelectors(from, n, height int) {
	for _, o := range selectorOps {
		if !w.program.ReadsSelector(o) {
			continue
		}
		values := w.machine.Selector(o)[:n]
		for i := range values {
			first, last := from+i == 0, from+i == height-1
			values[i] = 0
			switch {
			case o == air.OpFirst && first, o == air.OpLast && last, o == air.OpTrans && !last:
				values[i] = w.p.job.Sys.Ext.Base.One()
			}
		}
	}
}

// renewRows replaces those of the rows from fillTrace that have a new blinding message by changed copies.
func renewRows(rows [][]field.Elem, trace matrix.Matrix, from, n int, changes lookup.Changes) {
	if rows == nil || len(changes) == 0 {
		return
	}
	for i := range n {
		rows[i] = changes.Applied(rows[i], (from+i)%trace.Height()*trace.Width)
	}
}

// fillTrace sets rows to n rows of a trace, wrapping around after the last row.
func fillTrace(rows [][]field.Elem, trace matrix.Matrix, from, n int) {
	if rows == nil {
		return
	}
	for i := range n {
		rows[i] = trace.Row((from + i) & (trace.Height() - 1))
	}
}

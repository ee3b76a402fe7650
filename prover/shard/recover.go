package shard

import (
	"sync"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/memory"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/system"
)

// A participant (one device's side of a proof) may consume its traces: it overwrites or frees them to save memory. It
// then has each trace in one of three forms: the trace itself, its masked copy (in a hiding proof, the rows interleaved
// with random rows), or one coset of its low-degree extension. Each form determines the trace, so the caller need not
// keep a copy for a retry. This file recovers the traces from these forms. H is the subgroup on which the trace, or its
// masked copy, has its values.

// traceForm holds the values of a trace's polynomials on the coset shift·H.
type traceForm struct {
	values matrix.Matrix
	order  ntt.Order  // Natural only for the trace and for its masked copy
	shift  field.Elem // unset if the order is Natural, where the coset is H itself
}

// traceForms lets other goroutines recover the traces while the participant runs its steps.
type traceForms struct {
	// mu is held while a form is changed or read. extendMatrices and extendAll hold it for the other commitments too, so
	// that a recovery does not need scratch memory at the same time as they do.
	mu      sync.Mutex
	byTable []traceForm // nil once the participant is released
}

// lockTraceForms locks p.forms.mu, and must precede a change of the forms' buffers. The returned function records
// the new forms if the commitment is that of the traces, and unlocks.
func (p *participant[T]) lockTraceForms(k system.RoundKind) (done func()) {
	p.forms.mu.Lock()
	return func() {
		defer p.forms.mu.Unlock()
		if k != system.Main {
			return
		}
		for table := range p.forms.byTable {
			p.forms.byTable[table] = p.cheapestTraceForm(table)
		}
	}
}

// cheapestTraceForm returns the form from which a trace is recovered most cheaply.
func (p *participant[T]) cheapestTraceForm(table int) traceForm {
	masked := p.maskedValues[system.Main]
	switch {
	// A matrix that has been consumed has width 0.
	case p.traces[table].Width > 0:
		return traceForm{values: p.traces[table], order: ntt.Natural}
	case masked != nil && masked[table].Width > 0:
		return traceForm{values: masked[table], order: ntt.Natural}
	}
	form, _ := p.heldCoset(system.Main, table)
	return form
}

// copyTraceRows copies the trace's rows to dst, from the values of the columns first, first+1, … on the subgroup.
// In a hiding proof, every second value of the subgroup is a mask.
func copyTraceRows(each tree.For, dst, values matrix.Matrix, order ntt.Order, first int) {
	log, step := ntt.Log(values.Height()), values.Height()/dst.Height()
	parallel.Blocks(each, dst.Height(), foldRowsPerTask, func(from, to int) {
		for r := from; r < to; r++ {
			at := r * step
			if order == ntt.Reversed {
				at = field.ReverseBits(at, log)
			}
			copy(dst.Row(r), values.Row(at)[first:])
		}
	})
}

// unreverseRows turns the bit-reversed order of a matrix's rows into the natural order.
func unreverseRows(each tree.For, m matrix.Matrix) {
	log := ntt.Log(m.Height())
	parallel.Blocks(each, m.Height(), foldRowsPerTask, func(from, to int) {
		for r := from; r < to; r++ {
			if other := field.ReverseBits(r, log); r < other {
				a, b := m.Row(r), m.Row(other)
				for i := range a {
					a[i], b[i] = b[i], a[i]
				}
			}
		}
	})
}

// TraceColumns returns some adjacent columns of a table's trace, even if the participant has consumed that trace. The
// trace must not be deferred. The caller frees the columns with Put. Unlike the other methods, TraceColumns may be
// called from any goroutine at any time, and reports false if the participant has been released.
func (p *participant[T]) TraceColumns(table, first, width int) (columns matrix.Matrix, ok bool) {
	p.forms.mu.Lock()
	defer p.forms.mu.Unlock()
	if p.forms.byTable == nil {
		return matrix.Matrix{}, false
	}
	form, f, height := p.forms.byTable[table], p.job.Sys.Ext.Base, 1<<p.job.LogHeights[table]
	if form.order == ntt.Natural {
		columns = matrix.Get(height, width)
		copyTraceRows(tree.Sequential, columns, form.values, ntt.Natural, first)
		return columns, true
	}
	// Copy the columns from the coset, and move them to H in place. Passing Natural copies the rows without reordering
	// them, so they stay bit-reversed.
	columns = matrix.Get(form.values.Height(), width)
	copyTraceRows(tree.Sequential, columns, form.values, ntt.Natural, first)
	ntt.ExtendTo(f, tree.Sequential, columns.Values, columns.Values, width, ntt.Log(columns.Height()), 0, ntt.Reversed, form.shift, f.One())
	columns = columns.Rows(0, height) // in bit-reversed order, the masks follow all rows of the trace
	unreverseRows(tree.Sequential, columns)
	return columns, true
}

// ReleaseToTraces is Release for a participant that consumes its traces, and returns those traces to the caller. It recovers
// them from the rows that it holds. It returns nil if the participant has been released before.
func (p *participant[T]) ReleaseToTraces() []matrix.Matrix {
	forms := p.takeTraceForms()
	kept := map[*field.Elem]bool{} // the forms' buffers, by the address of their first element
	for _, form := range forms {
		kept[&form.values.Values[0]] = true
	}
	p.releaseExcept(kept)
	memory.Shed() // Return freed buffers to the operating system before the recovery allocates more.
	var traces []matrix.Matrix
	for table, form := range forms {
		traces = append(traces, p.recoverTrace(table, form))
	}
	memory.Shed()
	return traces
}

// takeTraceForms returns the forms, which TraceColumns no longer reads from then on.
func (p *participant[T]) takeTraceForms() (forms []traceForm) {
	p.forms.mu.Lock()
	defer p.forms.mu.Unlock()
	forms, p.forms.byTable = p.forms.byTable, nil
	return forms
}

// recoverTrace converts a form into the trace. It does so in place, unless the form has masks.
func (p *participant[T]) recoverTrace(table int, form traceForm) matrix.Matrix {
	j, values := p.job, form.values
	if f := j.Sys.Ext.Base; form.order == ntt.Reversed {
		// Move the values from the coset to H. They stay bit-reversed.
		p.dev.Extend(f, []device.Extension{{Rows: values, Values: values, Order: ntt.Reversed, From: form.shift, Shift: f.One()}})
	}
	if height := 1 << j.LogHeights[table]; values.Height() > height { // The form has masks.
		defer values.Put()
		trace := matrix.Get(height, j.Sys.Circuit.Tables[table].Width)
		copyTraceRows(p.dev.For, trace, values, form.order, 0)
		return trace
	}
	if form.order == ntt.Reversed {
		unreverseRows(p.dev.For, values)
	}
	return values
}

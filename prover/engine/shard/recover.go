package shard

import (
	"sync"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// Traces are large, so a participant (one device's side of a proof) may consume them: it overwrites or frees them while
// it extends them. Yet they may be needed again, for example to retry a failed proof. Keeping a copy would undo the
// saving, so this file computes the traces back from what the participant still holds. ReleaseToTraces recovers all of
// them and ends the participant's work, and TraceColumns copies some columns while the proof continues.
//
// That is possible because the values of a polynomial on any coset determine its values on H, the subgroup on which it
// was interpolated. The participant holds each trace in at least one of these forms:
//
//	form                                   how the trace is recovered
//	the trace itself                       as it is
//	its masked copy, in a hiding proof     take every second row; the others are random masks
//	one coset of its low-degree extension  move the values to H with NTTs, drop any masks, and undo the bit reversal
//
// For example, the masked copy of the rows t0 to t3 is t0 m0 t1 m1 t2 m2 t3 m3. A coset is stored in bit-reversed order,
// so moving it to H gives t0 t2 t1 t3 m0 m2 m1 m3, whose first half is the trace in bit-reversed order.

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

// copyTraceRows fills dst in natural order from values, whose rows are in the given order. It copies as many columns as
// dst has, beginning with the column first. If values is twice as tall as dst, it skips the masks.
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
		p.undoRenewal(columns, table, first)
		return columns, true
	}
	// Copy the columns from the coset, and move them to H in place. Passing Natural copies the rows without reordering
	// them, so they stay bit-reversed.
	columns = matrix.Get(form.values.Height(), width)
	copyTraceRows(tree.Sequential, columns, form.values, ntt.Natural, first)
	ntt.ExtendTo(f, tree.Sequential, columns.Values, columns.Values, width, ntt.Log(columns.Height()), 0, ntt.Reversed, form.shift, f.One())
	columns = columns.Rows(0, height) // in bit-reversed order, the masks follow all rows of the trace
	unreverseRows(tree.Sequential, columns)
	p.undoRenewal(columns, table, first)
	return columns, true
}

// undoRenewal gives some recovered columns of a table, from column first on, the blinding messages of the witness back.
func (p *participant[T]) undoRenewal(columns matrix.Matrix, table, first int) {
	width := p.job.Sys.Circuit.Tables[table].Width
	for _, change := range p.job.Renewal.Of(table) {
		if column := change.Cell%width - first; 0 <= column && column < columns.Width {
			columns.Row(change.Cell / width)[column] = change.Old
		}
	}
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
		copyTraceRows(p.dev.For, trace, values, form.order, 0 /* first */)
		p.undoRenewal(trace, table, 0 /* first */)
		return trace
	}
	if form.order == ntt.Reversed {
		unreverseRows(p.dev.For, values)
	}
	return values
}

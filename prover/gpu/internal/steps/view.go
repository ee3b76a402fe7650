package steps

import (
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/matrix"
)

// view is a matrix within a buffer.
type view struct {
	buffer        driver.Buffer
	row, column   int // its first
	down, across  int // cells to the next row, and column
	height, width int
}

func (v view) rows(from, to int) view {
	v.row, v.height = v.row+from, to-from
	return v
}

func (v view) columns(from, to int) view {
	v.column, v.width = v.column+from, to-from
	return v
}

// byRows is a buffer that holds one row after another.
func byRows(b driver.Buffer, height, width int) view {
	return view{buffer: b, down: width, across: 1, height: height, width: width}
}

// newColumns allocates a matrix with one column after another: neighbouring items read neighbours.
func (d *Device) newColumns(height, width int) view {
	return view{buffer: d.alloc(height * width), down: 1, across: height, height: height, width: width}
}

// set writes a value to every cell of a view.
func (d *Device) set(v view, value field.Elem) { d.move.set(setArgs{m: v, value: value}) }

func (d *Device) wipe(v view) { d.set(v, 0) }

// newWord returns a new buffer of one cell, whose first word is given. Any further word is zero.
func (d *Device) newWord(word uint32) driver.Buffer {
	v := d.newColumns(1, 1)
	d.set(v, field.Elem(word))
	return v.buffer
}

// arrange copies a matrix into the first rows of another, and reverses so many bits of each row's number: all
// or none.
func (d *Device) arrange(to, from view, bits int) {
	d.move.arrange(arrangeArgs{to: to, from: from, width: from.width, bits: bits})
}

// reversedBits is the argument with which arrange converts between an order and committed order.
func reversedBits(in ntt.Order, height int) int {
	if in == ntt.Natural {
		return ntt.Log(height)
	}
	return 0
}

// pick downloads some rows.
func (d *Device) pick(v view, rows []uint32) matrix.Matrix {
	out := make([]field.Elem, len(rows)*v.width)
	d.move.pick(pickArgs{to: out, from: v, width: v.width, rows: hardware.ConstantsOf(rows)})
	return matrix.Matrix{Width: v.width, Values: out}
}

// extConstants is elementsOf for elements of the extension.
func (r *run[T]) extConstants(values ...T) *hardware.Constants {
	return elementsOf(shard.CodewordRowsOf(r.x, values, 0).Values)
}

// extResult returns elements of the extension, and the cells from which they are taken at the next wait.
func (r *run[T]) extResult(count int) ([]T, []field.Elem) {
	out := make([]T, count)
	if r.x.D == field.Stride[T]() {
		return out, field.Flatten(out)
	}
	cells := make([]field.Elem, count*r.x.D)
	r.then(func() {
		for i := range out {
			copy(field.Parts(&out[i])[:r.x.D], cells[i*r.x.D:])
		}
	})
	return out, cells
}

// downloadExt is download for elements of the extension.
func (r *run[T]) downloadExt(b driver.Buffer, count int) []T {
	out, cells := r.extResult(count)
	r.Download(field.Words(cells), b, 0)
	return out
}

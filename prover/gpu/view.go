package gpu

import (
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/matrix"
)

// view is a matrix within a buffer.
type view struct {
	buffer        driver.Buffer
	row, column   int // its first
	down, across  int // words to the next row, and column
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

var moving = source.Move.For(nil)

// set writes a word to every cell of a view.
func (d *Device) set(v view, word uint32) { d.launch(moving, "set", v.height, v.width, v, int(word)) }

func (d *Device) wipe(v view) { d.set(v, 0) }

// newWord returns a new buffer that begins with a word.
func (d *Device) newWord(word uint32) driver.Buffer {
	v := d.newColumns(1, 1)
	d.set(v, word)
	return v.buffer
}

// arrange copies a matrix into the first rows of another, and reverses so many bits of each row's number: all
// or none.
func (d *Device) arrange(to, from view, bits int) {
	d.launch(moving, "arrange", from.height, pieces(from.width, source.Strip), to, from, from.width, bits)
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
	out := make(result, len(rows)*v.width)
	d.launch(moving, "pick", len(out), 1, out, v, v.width, constantsOf(rows))
	return matrix.Matrix{Width: v.width, Values: out}
}

// extConstants is constantsOf for elements of the extension.
func (r *run) extConstants(values ...field.E) *constants {
	return constantsOf(field.Words(shard.CodewordRows(r.x, values, 0).Values))
}

// extResult returns elements of the extension, and the result from which they are taken at the next wait.
func (r *run) extResult(count int) ([]field.E, result) {
	out := make([]field.E, count)
	if r.x.D == field.Stride[field.E]() {
		return out, field.Flatten(out)
	}
	words := make(result, count*r.x.D)
	r.then(func() {
		for i := range out {
			copy(out[i][:r.x.D], words[i*r.x.D:])
		}
	})
	return out, words
}

// downloadExt is download for elements of the extension.
func (r *run) downloadExt(b driver.Buffer, count int) []field.E {
	out, words := r.extResult(count)
	r.downloadTo(words, b, 0)
	return out
}

package gpu

import (
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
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

// byRows is a buffer that holds one row after another.
func byRows(b driver.Buffer, height, width int) view {
	return view{buffer: b, down: width, across: 1, height: height, width: width}
}

// newColumns allocates a matrix with one column after another: neighbouring items read neighbours.
func (d *Device) newColumns(height, width int) view {
	return view{buffer: d.alloc(height * width), down: 1, across: height, height: height, width: width}
}

var moving = source.Move.For(nil)

func (d *Device) wipe(v view) { d.launch(moving, "wipe", v.height, v.width, v) }

// upload returns a new buffer with these words.
func (d *Device) upload(words []uint32) driver.Buffer {
	b := d.alloc(len(words))
	if d.err == nil && len(words) > 0 {
		d.usage.Uploaded += 4 * int64(len(words))
		d.err = d.driver.Upload(b, words)
	}
	return b
}

func (d *Device) download(b driver.Buffer, from, count int) []field.Elem {
	out := make([]field.Elem, count)
	if d.err == nil && count > 0 {
		d.usage.Downloaded += 4 * int64(count)
		d.err = d.driver.Download(field.Words(out), b, from)
	}
	return out
}

// ship puts a matrix, whose rows are in that order, into the first rows of views, in committed order.
func (d *Device) ship(m matrix.Matrix, in ntt.Order, to ...view) {
	from, bits := byRows(d.upload(field.Words(m.Values)), m.Height(), m.Width), 0
	defer d.free(from.buffer)
	if in == ntt.Natural {
		bits = ntt.Log(m.Height())
	}
	for _, v := range to {
		d.launch(moving, "arrange", from.height, pieces(m.Width, source.Strip), v, from, m.Width, bits)
	}
}

// pick fetches some rows.
func (d *Device) pick(v view, rows []uint32) matrix.Matrix {
	list, out := d.upload(rows), d.alloc(len(rows)*v.width)
	defer d.free(list, out)
	d.launch(moving, "pick", len(rows)*v.width, 1, out, v, v.width, list)
	return matrix.Matrix{Width: v.width, Values: d.download(out, 0, len(rows)*v.width)}
}

func (r *run) uploadExt(values ...field.E) driver.Buffer {
	return r.upload(field.Words(shard.CodewordRows(r.x, values, 0).Values))
}

func (r *run) downloadExt(b driver.Buffer, count int) []field.E {
	out, words := make([]field.E, count), r.download(b, 0, count*r.x.D)
	for i := range out {
		copy(out[i][:r.x.D], words[i*r.x.D:])
	}
	return out
}

package integer

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// busLimbs carries four values, each below 2^16.
const busLimbs = "limbs"

// perMessage is the number of limbs in a message.
const perMessage = gadget.LimbsU64

// Columns of the table: the bytes of the limbs, least significant first, and how often the
// row answers.
const (
	colBytes   = 0
	colCount   = colBytes + 2*perMessage
	tableWidth = colCount + 1
)

// Table vouches for limbs. Every row asks Range8 for its bytes, padding too, so what it
// offers is true, whatever its count says.
func Table() air.Table {
	b := air.NewBuilder(gadget.Field, "limbs", tableWidth, 0)
	b.SetMaxDegree(3) // there is no constraint, but two messages share a column then
	// §G6
	limbs := make([]air.Expr, perMessage)
	for i := range limbs {
		lo, hi := b.Main(colBytes+2*i), b.Main(colBytes+2*i+1)
		gadget.AskByte(b, b.Const(1), lo)
		gadget.AskByte(b, b.Const(1), hi)
		limbs[i] = lo.Add(hi.Scale(1 << 8))
	}
	b.Provide(busLimbs, b.Main(colCount), limbs...)
	return b.Table()
}

// Ask queries that each limb is below 2^16, four to a message.
func Ask(b *air.Builder, count air.Expr, limbs ...air.Expr) {
	for len(limbs) > 0 {
		n := min(perMessage, len(limbs))
		message := append(make([]air.Expr, 0, perMessage), limbs[:n]...)
		for len(message) < perMessage {
			message = append(message, b.Const(0))
		}
		b.Send(busLimbs, count, 1, message...)
		limbs = limbs[n:]
	}
}

// U64 is the integer in the four columns from at on, whose limbs are asked for where real
// is 1.
func U64(b *air.Builder, at int, real air.Expr) []air.Expr {
	return declare(b, at, gadget.LimbsU64, real)
}

// U128 is the integer in the eight columns from at on.
func U128(b *air.Builder, at int, real air.Expr) []air.Expr {
	return declare(b, at, gadget.LimbsU128, real)
}

func declare(b *air.Builder, at, n int, real air.Expr) []air.Expr {
	limbs := gadget.Columns(b, at, n)
	Ask(b, real, limbs...) // §G7
	return limbs
}

// Recorder records the questions that the rows of other tables ask of Table, and makes its
// trace: rows in the order of the first question. The zero value is ready.
type Recorder struct {
	index map[[perMessage]field.Elem]int
	rows  [][perMessage]field.Elem
	count []uint64
}

// Ask records the questions of one call of the package's Ask. One about a value that is no
// limb has no answer.
func (r *Recorder) Ask(limbs ...field.Elem) {
	for len(limbs) > 0 {
		var message [perMessage]field.Elem
		limbs = limbs[copy(message[:], limbs):]
		r.add(message, 1)
	}
}

// Join records the questions of another recorder.
func (r *Recorder) Join(other *Recorder) {
	for i, message := range other.rows {
		r.add(message, other.count[i])
	}
}

// add records a question so many times.
func (r *Recorder) add(message [perMessage]field.Elem, times uint64) {
	if r.index == nil {
		r.index = map[[perMessage]field.Elem]int{}
	}
	i, ok := r.index[message]
	if !ok {
		i = len(r.rows)
		r.index[message] = i
		r.rows, r.count = append(r.rows, message), append(r.count, 0)
	}
	r.count[i] += times
}

// U64 writes v into the first four columns of row and asks for its limbs.
func (r *Recorder) U64(row []field.Elem, v uint64) {
	limbs := gadget.LimbsOfU64(v)
	copy(row, limbs[:])
	r.Ask(limbs[:]...)
}

// U128 writes v into the first eight columns of row and asks for its limbs.
func (r *Recorder) U128(row []field.Elem, v gadget.U128) {
	limbs := gadget.LimbsOfU128(v)
	copy(row, limbs[:])
	r.Ask(limbs[:]...)
}

// Rows is the number of different questions: the rows that Table needs.
func (r *Recorder) Rows() int { return len(r.rows) }

// Trace is the trace of Table in 2^logHeight rows. It asks bytes for its bytes, so the
// trace of Range8 comes after it.
func (r *Recorder) Trace(logHeight int, bytes *gadget.Bytes) (matrix.Matrix, error) {
	if len(r.rows) > 1<<logHeight {
		return matrix.Matrix{}, fmt.Errorf("limbs: %d range checks do not fit 2^%d rows; use a larger variant", len(r.rows), logHeight)
	}
	m := matrix.GetZero(1<<logHeight, tableWidth)
	for i := range m.Height() {
		row := m.Row(i)
		if i < len(r.rows) {
			for k, limb := range r.rows[i] {
				v := uint64(gadget.Field.Uint(limb))
				row[colBytes+2*k], row[colBytes+2*k+1] = gadget.Field.FromUint(v&0xff), gadget.Field.FromUint(v>>8)
			}
			row[colCount] = gadget.Field.FromUint(r.count[i])
		}
		for _, v := range row[colBytes:colCount] {
			bytes.Ask(v)
		}
	}
	return m, nil
}

package main

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

const lanes = 16

var base = field.BabyBear

// A table is RoundsAir of the Rust speed program. Each group of 16 columns is one round of a hash function later than the
// group before it. The round constants come from the preprocessed columns, and are literals after those.
type table struct {
	logRows, width, preprocessed, messages int
	hiding                                 bool
}

// round cubes each lane and applies a linear layer.
func round[R any](lane func(int) R, add, mul func(a, b R) R) (out [lanes]R) {
	var cubes [lanes]R
	for i := range cubes {
		x := lane(i)
		cubes[i] = mul(mul(x, x), x)
	}
	var strides [4]R
	for i := range strides {
		strides[i] = add(add(add(cubes[i], cubes[i+4]), cubes[i+8]), cubes[i+12])
	}
	total := add(add(add(strides[0], strides[1]), strides[2]), strides[3])
	for i := range out {
		neighbour := cubes[(i+1)%lanes]
		out[i] = add(add(add(cubes[i], add(neighbour, neighbour)), strides[i%4]), total)
	}
	return out
}

func (t table) constant(column, row int) field.Elem {
	if column < t.preprocessed {
		return base.FromUint(uint64(row*(column+2) + 1))
	}
	return base.FromUint(uint64(column))
}

func (t table) builder() *air.Builder {
	b := air.NewBuilder(base, "rounds", t.width, 0)
	if t.preprocessed > 0 {
		values := make([]field.Elem, t.preprocessed<<t.logRows)
		for i := range values {
			values[i] = t.constant(i%t.preprocessed, i/t.preprocessed)
		}
		b.SetPreprocessed(t.preprocessed, values)
	}
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(0).AddConst(1)) })
	for start := 0; start < t.width-lanes; start += lanes {
		lane := func(i int) air.Expr {
			if start+i < t.preprocessed {
				return b.Prep(start + i).Add(b.Main(start + i))
			}
			return b.Main(start + i).AddConst(uint64(start + i))
		}
		outputs := round(lane, air.Expr.Add, air.Expr.Mul)
		for i, output := range outputs[:min(lanes, t.width-start-lanes)] {
			b.AssertEqual(output, b.Main(start+lanes+i))
		}
	}
	for column := range t.messages / 2 {
		b.Send("rows", b.Const(1), 1, b.Main(column))
		b.Receive("rows", b.Const(1), 1, b.Next(column))
	}
	return b
}

// trace returns a witness whose first column begins with the given number.
func (t table) trace(first int) matrix.Matrix {
	trace := matrix.New(1<<t.logRows, t.width)
	for r := range trace.Height() {
		row := trace.Row(r)
		for i := range lanes {
			row[i] = base.FromUint(uint64((first + r) * (i + 1)))
		}
		for start := 0; start < t.width-lanes; start += lanes {
			outputs := round(func(i int) field.Elem { return base.Add(row[start+i], t.constant(start+i, r)) }, base.Add, base.Mul)
			copy(row[start+lanes:], outputs[:])
		}
	}
	return trace
}

package check

import (
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// The native verifier passes these names around in place of values. Its own constants remain valid:
// a base element below the modulus, and an extension element that is a base element, stand for
// themselves.

// cellFlag marks a base element that names a cell. No element of the field has this bit.
const cellFlag = 1 << 31

func elemName(c program.Cell) field.Elem { return field.Elem(c) | cellFlag }

func elemNames(cells []program.Cell) []field.Elem {
	names := make([]field.Elem, len(cells))
	for i, c := range cells {
		names[i] = elemName(c)
	}
	return names
}

func elemValue(e field.Elem) program.Value {
	if e&cellFlag == 0 {
		return program.Constant(e)
	}
	return program.Of(program.Cell(e &^ cellFlag))
}

func extName(v program.Value) field.E { return field.E{v.Offset, v.Factor, field.Elem(v.Cell)} }

func extValue(e field.E) program.Value {
	return program.Value{Offset: e[0], Factor: e[1], Cell: program.Cell(e[2])}
}

func extValues(names []field.E) []program.Value {
	values := make([]program.Value, len(names))
	for i, e := range names {
		values[i] = extValue(e)
	}
	return values
}

func digestName(c program.Cell) merkle.Digest { return merkle.Digest{uint32(c)} }

func digestCells(names []merkle.Digest) []program.Cell {
	cells := make([]program.Cell, len(names))
	for i, d := range names {
		cells[i] = program.Cell(d[0])
	}
	return cells
}

// BlockOf returns the elements of a Poseidon2 digest.
func BlockOf(d merkle.Digest) (b program.Block) {
	for i, word := range d {
		b[i] = field.Elem(word)
	}
	return b
}

package packet

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/flat"
	"rpp-node/prover/internal/op"
)

// Flat is the program for this module's GPU kernels. The caller does not change it.
func (p *Program) Flat() *flat.Program {
	p.flatten.Do(p.makeFlat)
	return &p.flat
}

// Scalars are the values that are the same on every row, and a zero after them.
func (p *Program) Scalars(publics []field.Elem) []field.Elem {
	values := make([]field.Elem, len(p.scalars)+1)
	for i := range p.scalars {
		switch s := &p.scalars[i]; {
		case s.known:
			values[i] = s.value
		case s.op == air.OpPublic:
			values[i] = publics[s.a]
		default:
			values[i] = s.eval(p.f, values[s.a], values[s.b])
		}
	}
	return values
}

// flattener follows what the registers of a program hold.
type flattener struct {
	flat.Program
	holds   []uint32         // by register, as an operand
	renamed map[int32]uint32 // registers that hold results, counted without those of columns
	zero    uint32
}

func (p *Program) makeFlat() {
	f := flattener{holds: make([]uint32, p.registers+op.Group), renamed: map[int32]uint32{}, zero: flat.Scalar + flat.Places*uint32(len(p.scalars))}
	for r := range int32(flat.Selectors) {
		f.store(r)
	}
	from, output := 0, uint32(0)
	for _, s := range p.segments {
		for _, in := range p.code[from:s.to] {
			f.add(in)
		}
		for _, r := range s.outputs {
			f.emit(flat.Output, output, f.holds[r], flat.Last)
			output++
		}
		from = s.to
	}
	p.flat = f.Program
}

func (f *flattener) emit(o, dst, a, b uint32) { f.Code = append(f.Code, o, dst, a, b) }

func (f *flattener) store(r int32) uint32 {
	if _, ok := f.renamed[r]; !ok {
		f.renamed[r] = uint32(f.Registers)
		f.Registers++
	}
	f.holds[r] = flat.Register + flat.Places*f.renamed[r]
	return f.renamed[r]
}

func (f *flattener) add(in instr) {
	o, flags := op.Of(in.code)
	readsA, readsB, scalar := o.Shape()
	dst, a, b := flat.Nowhere, flat.Last, flat.Last
	if readsA && flags&op.AccA == 0 {
		a = f.holds[in.a]
	}
	if readsB && flags&op.AccB == 0 {
		b = f.holds[in.b]
	} else if scalar {
		b = flat.Scalar + flat.Places*uint32(in.b)
	}
	if flags&op.Store != 0 {
		dst = f.store(in.dst)
	}
	switch o {
	case op.Load:
		for i := range int32(op.Group) {
			f.holds[in.dst+i] = flat.Matrix + uint32(in.a) + flat.Places*uint32(in.b+i)
		}
	case op.Broadcast:
		f.emit(flat.Add, dst, f.zero, b)
	case op.Neg:
		f.emit(flat.Sub, dst, f.zero, a)
	case op.Double:
		f.emit(flat.Add, dst, a, a)
	case op.Square:
		f.emit(flat.Mul, dst, a, a)
	case op.Cube:
		f.emit(flat.Cube, dst, a, flat.Last)
	case op.CubeSum:
		f.emit(flat.Add, flat.Nowhere, a, b)
		f.emit(flat.Cube, dst, flat.Last, flat.Last)
	case op.Add, op.AddScalar:
		f.emit(flat.Add, dst, a, b)
	case op.Sub:
		f.emit(flat.Sub, dst, a, b)
	case op.SubFromScalar:
		f.emit(flat.Sub, dst, b, a)
	case op.Mul, op.MulScalar:
		f.emit(flat.Mul, dst, a, b)
	}
}

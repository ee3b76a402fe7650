package machine

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// The names of the table and its bus.
const (
	tableName = "machine"
	busName   = "cell"
)

// Circuit returns the machine with the given preprocessed columns, which Code.Columns makes.
func Circuit(columns []field.Elem) *air.Circuit {
	b := air.NewBuilder(Field, tableName, Width, BlockLen)
	b.SetPreprocessed(PrepWidth, columns)
	at := func(u Unit, i int) lane {
		main, prep := u.offsets(i)
		return lane{b, main, prep}
	}
	for i := range UnitALU.Lanes() {
		at(UnitALU, i).alu()
	}
	at(UnitPack, 0).pack()
	at(UnitSponge, 0).sponge()
	at(UnitDot, 0).dot()
	at(UnitNode, 0).node() // last, so that the other messages share lookup columns in pairs
	return &air.Circuit{Name: tableName, Field: Field, Tables: []air.Table{b.Table()}}
}

// lane writes the constraints of one lane.
type lane struct {
	*air.Builder
	firstMain, firstPrep int
}

func (l lane) main(at, n int) []air.Expr { return gadget.Columns(l.Builder, l.firstMain+at, n) }
func (l lane) ext(at int) []air.Expr     { return l.main(at, Degree) }
func (l lane) prep(at int) air.Expr      { return l.Prep(l.firstPrep + at) }

// send puts a cell on the bus. The elements stand in reverse order, because leading zeros cost a
// recursive verifier nothing.
func (l lane) send(count air.Expr, weight uint32, address air.Expr, values []air.Expr) {
	fields := slices.Repeat([]air.Expr{l.Const(0)}, BlockLen)
	copy(fields, values)
	slices.Reverse(fields)
	l.Send(busName, count, weight, append(fields, address)...)
}

// read is an operand that is always read.
func (l lane) read(at int, values ...air.Expr) { l.send(l.Const(1), 1, l.prep(at), values) }

// port is an operand that the program may read or write.
func (l lane) port(at int, values ...air.Expr) { l.send(l.prep(at+1), 1, l.prep(at), values) }

// write is a result. It has no weight, because the weights of its readers bound its count.
func (l lane) write(at int, values ...air.Expr) { l.send(l.prep(at+1), 0, l.prep(at), values) }

func (l lane) assertEqual(u, v []air.Expr) {
	for i := range u {
		l.AssertEqual(u[i], v[i])
	}
}

// mul multiplies two extension elements, where X^5 = 1 - X^2.
func (l lane) mul(u, v []air.Expr) []air.Expr {
	r := slices.Repeat([]air.Expr{l.Const(0)}, 2*Degree-1)
	for i := range Degree {
		for j := range Degree {
			r[i+j] = r[i+j].Add(u[i].Mul(v[j]))
		}
	}
	for i := len(r) - 1; i >= Degree; i-- {
		low := i - Degree
		r[low], r[low+2] = r[low].Add(r[i]), r[low+2].Sub(r[i])
	}
	return r[:Degree]
}

func (l lane) alu() {
	a, b, c, out := l.ext(0), l.ext(Degree), l.ext(2*Degree), l.ext(3*Degree)
	r := l.mul(a, b)
	for i := range r {
		r[i] = l.prep(aluProduct).Mul(r[i]).Add(l.prep(aluOfA).Mul(a[i])).Add(l.prep(aluOfC).Mul(c[i]))
	}
	r[0] = r[0].Add(l.prep(aluConstant))
	l.assertEqual(r, out)
	l.port(aluA, a...)
	l.read(aluB, b...)
	l.read(aluC, c...)
	l.port(aluOut, out...)
}

func (l lane) pack() {
	x, index, count := l.main(0, BlockLen), l.Main(l.firstMain+packIndex), l.Main(l.firstMain+packCount)
	l.port(packX, x...)
	for i := range x {
		l.port(packParts+i*portColumns, x[i])
		l.AssertZero(l.First().Mul(x[i].Sub(l.Public(i))))
	}
	// Only an operation that reads an index uses a list. It asks once, or offers as often as it likes.
	l.port(packIndexPort, index)
	l.send(count, 1, l.prep(packList).Add(index), x)
	l.AssertZero(l.prep(packIndexPort + 1).Not().Mul(count))
	l.AssertZero(l.prep(packAsks).Mul(count.SubConst(1)))
}

func (l lane) node() {
	in, out := nodeColumns.Constrain(l.Builder, l.firstMain)
	bit := l.Main(l.firstMain + nodeColumns.Width())
	l.AssertBool(bit)
	left, right := in[:BlockLen], in[BlockLen:]
	current := make([]air.Expr, BlockLen)
	for i := range current {
		current[i] = left[i].Add(bit.Mul(right[i].Sub(left[i])))
	}
	l.read(nodeBit, bit)
	l.port(nodeSibling, right...)
	l.write(nodeOut, out[:BlockLen]...)
	l.read(nodeCurrent, current...)
}

func (l lane) sponge() {
	in, out := spongeColumns.Constrain(l.Builder, l.firstMain)
	in = slices.Clone(in)
	in[Rate] = in[Rate].Sub(l.prep(spongeLength))
	for i := range SpongeCells {
		l.port(spongeIn+i*portColumns, in[i*BlockLen:][:BlockLen]...)
		l.write(spongeOut+i*portColumns, out[i*BlockLen:][:BlockLen]...)
	}
}

func (l lane) dot() {
	values := l.main(0, Rate)
	power := func(n int) []air.Expr { return l.ext(dotPowers + (n-1)*Degree) }
	sum := func(step int) []air.Expr { return l.ext(dotSums + step*Degree) }
	for n := 2; n <= dotTerms; n++ {
		l.assertEqual(l.mul(power(n-1), power(1)), power(n))
	}
	for step := range dotSteps {
		r := l.mul(sum(step), power(dotTerms))
		for term := range dotTerms {
			j := dotElement(step, term)
			masked := l.prep(dotMask + j).Mul(values[j])
			if term == 0 {
				r[0] = r[0].Add(masked)
				continue
			}
			for i, coefficient := range power(term) {
				r[i] = r[i].Add(masked.Mul(coefficient))
			}
		}
		l.assertEqual(r, sum(step+1))
	}
	for i := range RateCells {
		l.read(dotValues+i, values[i*BlockLen:][:BlockLen]...)
	}
	l.read(dotAlpha, power(1)...)
	l.read(dotSum, sum(0)...)
	l.write(dotOut, sum(dotSteps)...)
}

package main

import (
	"fmt"
	"math"
	"math/big"
	"slices"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// A floatLane is a plan.Lane of the floating-point kernel. The lane of a pair is half the sum of its elements.
// It has two rows, for its last two values, and a round replaces the older value.
type floatLane struct {
	elements  []int
	d, factor float64 // the diagonal entry, and its power by which a round multiplies the lane
	row       int     // A pair's second row follows the first rows of all pairs.
}

// In the partial rounds, the first rows hold element 0 and the sum of the other elements. The lanes follow.
const (
	firstRow = iota
	restRow
	laneRows
)

// floatLanes returns the single lanes, and then the pairs.
func floatLanes(p *plan.Instance) (lanes []floatLane, pairs int) {
	for _, l := range p.Lanes {
		d := math.Ldexp(float64(l.D.Num), -int(l.D.Shift))
		if l.D.Shift == p.Adicity { // 2^-Adicity is -Odd.
			d = -float64(l.D.Num) * float64(p.Odd)
		}
		if l.Pair() {
			lanes = append(lanes, floatLane{elements: []int{l.Plus, l.Minus}, d: d, factor: d * d})
			pairs++
		} else {
			lanes = slices.Insert(lanes, len(lanes)-pairs, floatLane{elements: []int{l.Plus}, d: d, factor: d})
		}
	}
	for i := range lanes {
		lanes[i].row = laneRows + i
	}
	return lanes, pairs
}

func (l floatLane) pair() bool { return len(l.elements) == 2 }

// shrinks reports whether the lane gathers binary places. The other lanes grow.
func (l floatLane) shrinks() bool { return math.Abs(l.factor) < 1 }

// A floatPass adds the instructions for one vector of eight states to a graph.
type floatPass struct {
	exact
	k       *floatKernel
	vector  int
	shift   int          // the rows by which the register floatShifted is ahead of floatRows
	written map[int]size // by row
}

func (p floatPass) address(row int, base string) string {
	return fmt.Sprintf("%d(%s)", plan.RowBytes*row+p.k.vectorBytes()*p.vector-middle, base)
}

func (p floatPass) index(row int, base string) int {
	if base == floatShifted {
		return row + p.shift
	}
	return row
}

// get returns a row as it was before the pass.
func (p floatPass) get(row int, base string) number {
	s, ok := p.k.sizes[p.index(row, base)]
	prove(ok, "a row has been written")
	return number{p.Row(p.address(row, base)), s}
}

func (p floatPass) put(row int, base string, x number) {
	p.Store(p.address(row, base), x.Node)
	p.written[p.index(row, base)] = x.size
}

func (p floatPass) word(i int) *asm.Node { return p.Constant(fmt.Sprintf("%d(%s)", 8*i, floatTable)) }

// addend returns the table's pair i, whose offset has a magnitude of at most most.
func (p floatPass) addend(i int, most float64) addend {
	return addend{p.word(2 * i), p.word(2*i + 1), most}
}

// widened gives x a fixed bound, so that the instructions that follow are the same in every round.
func widened(x number, bound float64) number {
	prove(x.fraction == 0 && x.most() <= bound, "a round's input is within its bound", x.size)
	return number{x.Node, size{bound: bound}}
}

// element finishes the external matrix. Between full rounds, the rows lack the four sums over the blocks, which follow them.
func (p floatPass) element(i int, base string) number {
	x := p.plus(p.get(i, base), 1, p.get(p.k.Width+i%4, floatRows))
	x.offset = min(x.offset, float64(p.k.Headroom))
	return widened(x, p.k.mostInput())
}

// external begins the external matrix.
func (p floatPass) external(element func(i int) number) {
	var sums [4]number
	for block := 0; block < p.k.Width; block += 4 {
		a, b, c, d := element(block), element(block+1), element(block+2), element(block+3)
		ab, cd := p.plus(a, 1, b), p.plus(c, 1, d)
		all := p.plus(ab, 1, cd)
		u, v := p.plus(all, 1, b), p.plus(all, 1, d)
		y := [4]number{p.plus(u, 1, ab), p.plus(u, 2, c), p.plus(v, 1, cd), p.plus(v, 2, a)}
		for j, x := range y {
			p.put(block+j, floatRows, x)
		}
		for j, x := range y {
			if block > 0 {
				x = p.plus(sums[j], 1, x)
			}
			sums[j] = x
		}
	}
	for j, x := range sums {
		p.put(p.k.Width+j, floatRows, x)
	}
}

// first converts the words, which are below p. The table has their offsets less (p - 1)/2.
func (p floatPass) first() {
	p.external(func(i int) number {
		x := p.Op("VCVTDQ2PD", p.Row(fmt.Sprintf("%d(%s)", plan.RowBytes*i+plan.RowBytes/2*p.vector, floatWords)))
		return number{p.Op("VADDPD", x, p.word(i)), size{bound: p.p / 2, offset: float64(p.k.MostOffset())}}
	})
}

func (p floatPass) full() {
	p.external(func(i int) (y number) {
		p.Chain(func() { y = p.power(p.element(i, floatRows), p.addend(i, float64(p.k.MostOffset()))) })
		return y
	})
}

// enter makes the lanes. The first full rounds have raised the factor 2^32 of the words to a power, which it removes.
func (p floatPass) enter() {
	modulus := big.NewInt(int64(p.k.P()))
	exponent := -32 * int64(math.Pow(float64(p.k.Degree), plan.HalfRounds))
	scale := new(big.Int).Exp(big.NewInt(2), big.NewInt(exponent), modulus)
	over := func(x number, divisor float64) number {
		ratio := new(big.Rat).SetFloat64(divisor)
		c := new(big.Int).ModInverse(ratio.Num(), modulus)
		return p.times(x, p.constant(c.Mul(c.Mul(c, ratio.Denom()), scale)), p.nothing())
	}
	p.put(firstRow, floatRows, over(p.element(0, floatRows), 1))
	var lanes []number
	for _, l := range p.k.lanes {
		x, row := p.element(l.elements[0], floatRows), l.row
		if l.pair() { // The older value is half the difference, divided by d.
			y := p.element(l.elements[1], floatRows)
			p.put(row, floatRows, over(p.plus(x, -1, y), 2*l.d))
			x, row = p.plus(x, 1, y), row+p.k.pairs
		}
		x = over(x, float64(len(l.elements)))
		p.put(row, floatRows, x)
		lanes = append(lanes, x)
	}
	p.rest(lanes)
}

// A term is a number that counts weight times in a sum.
type term struct {
	weight float64
	number
}

// total returns a sum with the least of the terms' weights.
func (p floatPass) total(terms []term) term {
	slices.SortStableFunc(terms, func(x, y term) int { return int(x.weight - y.weight) })
	sum := terms[0]
	for _, t := range terms[1:] {
		sum.number = p.plus(sum.number, t.weight/sum.weight, t.number)
	}
	return sum
}

// rest stores the sum of all elements but the first, as an integer.
func (p floatPass) rest(lanes []number) {
	var whole, fractional []term
	for i, x := range lanes {
		t := term{float64(len(p.k.lanes[i].elements)), x}
		if x.fraction == 0 {
			whole = append(whole, t)
		} else {
			fractional = append(fractional, t)
		}
	}
	if len(fractional) > 0 {
		sum := p.total(fractional)
		whole = append(whole, term{sum.weight, p.settle(sum.number)})
	}
	sum := p.total(whole)
	prove(sum.weight == 1, "the sum is complete")
	p.put(restRow, floatRows, sum.number)
}

// partial is one partial round. The S-box's offset gives element 0 the next round constant.
func (p floatPass) partial() {
	y := p.power(widened(p.get(firstRow, floatRows), p.k.reduced()), p.addend(0, p.p/2))
	x := p.reduce(p.plus(p.get(restRow, floatRows), -1, y))
	p.put(firstRow, floatRows, x)
	sum := p.plus(x, 2, y)
	sum.size = size{bound: sum.most()}
	var lanes []number
	for _, l := range p.k.lanes {
		base := floatRows
		if l.pair() {
			base = floatShifted
		}
		lane := p.get(l.row, base)
		if p.k.alwaysTrimmed(l) {
			lane = p.trim(l, lane)
		}
		lane = p.plus(sum, l.factor, lane)
		p.put(l.row, base, lane)
		lanes = append(lanes, lane)
	}
	p.rest(lanes)
}

// trim undoes the growth of a lane's magnitude or of its fraction.
func (p floatPass) trim(l floatLane, x number) number {
	if l.shrinks() {
		return p.settle(x)
	}
	return p.reduce(x)
}

// small returns an integer that leaves headroom for two more terms in the input of a full round.
func (p floatPass) small(x number) number {
	if x.fraction > 0 {
		x = p.settle(x)
	}
	if x.most() > 16*p.p {
		x = p.reduce(x)
	}
	return x
}

// leave turns the lanes into elements, and adds the constants of the next full round, which are at most p/2.
func (p floatPass) leave() {
	finish := func(i int, x number) {
		p.put(i, floatRows, p.plus(x, 1, number{p.word(i), size{bound: p.p / 2}}))
	}
	for _, l := range p.k.lanes {
		if !l.pair() {
			finish(l.elements[0], p.small(p.get(l.row, floatRows)))
			continue
		}
		newer := p.small(p.get(l.row+p.k.pairs*((p.k.Rounds+1)%2), floatRows))
		older, d := p.get(l.row+p.k.pairs*(p.k.Rounds%2), floatRows), l.d
		if !l.shrinks() {
			older = p.reduce(older)
		}
		if l.shrinks() || math.Abs(d) > 4 {
			older, d = p.small(p.scaled(d, older)), 1
		}
		finish(l.elements[0], p.plus(newer, d, older))
		finish(l.elements[1], p.plus(newer, -d, older))
	}
	for j := range 4 {
		p.put(p.k.Width+j, floatRows, number{Node: p.literal(0)})
	}
}

// results stores a group of elements of this vector and the next as Montgomery words below p.
func (p floatPass) results() {
	next := p
	next.vector++
	for i := range plan.GroupLen {
		low, high := p.signedWord(i), next.signedWord(i)
		x := p.Op("VPERMT2D", low, p.Row(evenWords), high)
		positive := p.Op("VPADDD", x, p.Constant(p.literals.at(p.k.P()<<32|p.k.P())))
		p.Store(fmt.Sprintf("%d(%s)", plan.RowBytes*i, floatWords), p.Op("VPMINUD", x, positive))
	}
}

// signedWord returns 2^32 times an element, as an integer of 64 bits between -p and p.
func (p floatPass) signedWord(i int) *asm.Node {
	r, t, s := p.difference(p.element(i, floatShifted), p.constant(big.NewInt(1<<32)), p.nothing())
	prove(s.most() < p.p, "one addition of p makes a word positive", s)
	return p.Op("VPSUBQ", r, t) // Both doubles have the same exponent.
}

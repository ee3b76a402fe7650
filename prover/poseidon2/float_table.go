//width:31

package poseidon2

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2/internal/plan"
)

// floatBuilder lists the constants of the floating-point kernel, in the order in which it reads them.
type floatBuilder struct {
	*Perm
	modulus int64
	words   []float64
	exact   bool // All offsets so far are within the limits for which the generator has proved the kernel.
}

// newFloatTable returns the table for a permutation with the default numbers of rounds. It returns nil if the kernel
// might not be exact with its constants.
func newFloatTable(p *Perm) []float64 {
	t := &floatBuilder{Perm: p, modulus: int64(p.f.Modulus()), exact: true}
	// The kernel reads Montgomery words as integers, so the state has a factor until the partial rounds.
	factor := p.f.FromUint(1 << 32)
	for _, offset := range t.offsets(p.external[0][0], factor, t.modulus/2) {
		t.words = append(t.words, float64(offset-t.modulus/2))
	}
	t.fullRounds(p.external[0], factor, p.internal[:1])
	t.partialRounds()
	t.fullRounds(p.external[1], p.f.One(), nil)
	if !t.exact {
		return nil
	}
	return t.words
}

// centred returns the integer of least magnitude that is congruent to c.
func (t *floatBuilder) centred(c field.Elem) int64 {
	return (int64(t.f.Uint(c))+t.modulus/2)%t.modulus - t.modulus/2
}

// addend appends the two constants with which a product adds an offset. See plan.Bias.
func (t *floatBuilder) addend(offset int64) {
	step := -offset * (2 - t.modulus) & (plan.BiasGrain - 1) // 2 - p is the inverse of p modulo BiasGrain.
	grains := plan.Bias/plan.BiasGrain*t.modulus + (step*t.modulus+offset)/plan.BiasGrain
	t.words = append(t.words, float64(plan.Bias+step), float64(grains)*plan.BiasGrain)
}

// fullRounds lets each round's S-boxes add the constants of the next round. Those after the last round begin with last.
func (t *floatBuilder) fullRounds(rounds [][]field.Elem, factor field.Elem, last []field.Elem) {
	for _, next := range append(slices.Clone(rounds[1:]), last) {
		factor = t.f.Exp(factor, uint64(t.arranged.Degree))
		for _, offset := range t.offsets(next, factor, 0) {
			t.addend(offset)
		}
	}
}

// partialRounds chooses each S-box's offset so that element 0 gets its next constant. The offsets also reach the other
// elements, but that surplus does not depend on the state, so it is taken from the next full round's constants.
func (t *floatBuilder) partialRounds() {
	f, surplus := t.f, make([]field.Elem, t.width)
	for _, next := range append(slices.Clone(t.internal[1:]), t.external[1][0][0]) {
		offset := f.Neg(next)
		for _, s := range surplus {
			offset = f.Add(offset, s)
		}
		t.addend(t.centred(offset))
		for i := 1; i < t.width; i++ {
			surplus[i] = f.Add(f.Mul(t.diagonal[i], surplus[i]), f.Add(next, f.Double(offset)))
		}
	}
	for i, c := range t.external[1][0] {
		t.words = append(t.words, float64(t.centred(f.Sub(c, surplus[i]))))
	}
}

// mostSteps limits the search for small offsets. Random constants need only a few steps.
const mostSteps = 64

// offsets returns the integers that the external matrix turns into factor times the constants, each plus shift.
func (t *floatBuilder) offsets(constants []field.Elem, factor field.Elem, shift int64) []int64 {
	elems, x := make([]field.Elem, t.width), make([]int64, t.width)
	t.f.ScaleVec(elems[:len(constants)], constants, factor)
	t.externalInverse(elems)
	for i, c := range elems {
		x[i] = t.centred(t.f.Add(c, t.f.FromInt(shift)))
	}
	for step := 0; !withinLimits(t.arranged, x); step++ {
		if step == mostSteps || !shorten(x, t.modulus) {
			t.exact = false
			break
		}
	}
	return x
}

// image returns the external matrix times x, over the integers.
func image(x []int64) (y [MaxWidth]int64) {
	copy(y[:], x)
	external(y[:len(x)])
	return y
}

func withinLimits(p *plan.Instance, offsets []int64) bool {
	for i, y := range image(offsets) {
		if i < len(offsets) && (max(y, -y) > p.Headroom || max(offsets[i], -offsets[i]) > p.MostOffset()) {
			return false
		}
	}
	return true
}

// shorten adds ±modulus to the element of x for which the image gets shortest. It reports whether the image got shorter.
func shorten(x []int64, modulus int64) bool {
	y := image(x)
	var most, place, step int64
	for i := range x {
		var unit [MaxWidth]int64
		unit[i] = 1
		var along, squared int64
		for j, entry := range image(unit[:len(x)]) {
			along += entry * y[j]
			squared += entry * entry
		}
		// The square of the image's length would fall by modulus times the gain.
		for _, sign := range [...]int64{1, -1} {
			if gain := -2*sign*along - modulus*squared; gain > most {
				most, place, step = gain, int64(i), sign*modulus
			}
		}
	}
	x[place] += step
	return most > 0
}

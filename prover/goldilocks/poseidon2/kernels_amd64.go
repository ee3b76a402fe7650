package poseidon2

import (
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
	"rpp-node/prover/platform/kernels"
)

var kernelSets = map[kernels.Set]map[int]*kernelSet{
	kernels.AVX2: {
		8:  {loadAVX2, storeAVX2, [...]kernel{carryAVX2, settleAVX2, sboxAVX2, external8AVX2, internal8AVX2}},
		12: {loadAVX2, storeAVX2, [...]kernel{carryAVX2, settleAVX2, sboxAVX2, external12AVX2, internal12AVX2}},
	},
	kernels.AVX512: {
		8:  {loadAVX512, storeAVX512, [...]kernel{carryAVX512, settleAVX512, sboxAVX512, external8AVX512, internal8AVX512}},
		12: {loadAVX512, storeAVX512, [...]kernel{carryAVX512, settleAVX512, sboxAVX512, external12AVX512, internal12AVX512}},
	},
}

// permuteLazily is permutePortable on the fastest code. All vector sets have BMI2, which the scalar kernels need.
func (p *Perm) permuteLazily(state []field.Elem) {
	switch {
	case kernels.Active() == kernels.Portable:
		p.permutePortable(state)
	case p.width == 8:
		permuteOne8AVX2(&state[0], &p.flat[0], &p.diagonal[0], p.FullRoundsHalf(), p.PartialRounds())
	default:
		permuteOne12AVX2(&state[0], &p.flat[0], &p.diagonal[0], p.FullRoundsHalf(), p.PartialRounds())
	}
}

// permuteTwo permutes both states.
func (p *Perm) permuteTwo(s *twoStates) { p.permuteEach(s) }

//go:noescape
func loadAVX2(row *plan.Row, column *field.Elem, stride, size int)

//go:noescape
func storeAVX2(row *plan.Row, column *field.Elem, stride, size int)

//go:noescape
func carryAVX2(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func settleAVX2(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func sboxAVX2(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func external8AVX2(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func internal8AVX2(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func external12AVX2(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func internal12AVX2(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func loadAVX512(row *plan.Row, column *field.Elem, stride, size int)

//go:noescape
func storeAVX512(row *plan.Row, column *field.Elem, stride, size int)

//go:noescape
func carryAVX512(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func settleAVX512(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func sboxAVX512(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func external8AVX512(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func internal8AVX512(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func external12AVX512(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func internal12AVX512(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

//go:noescape
func permuteOne8AVX2(state, constants, diagonal *field.Elem, full, partial int)

//go:noescape
func permuteOne12AVX2(state, constants, diagonal *field.Elem, full, partial int)

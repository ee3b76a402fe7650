//width:31

package packet

import "rpp-node/prover/field"

// constants are what the kernels need beside the registers.
type constants struct {
	mu      uint32   // p^-1 mod 2^32
	scalars []uint32 // pairs (w, w·p^-1 mod 2^32)
}

// scalarBytes is the distance between two scalars.
const scalarBytes = 8

func newConstants(f *field.Field, scalars []field.Elem) constants {
	c := constants{mu: montgomery(f.Modulus())}
	for _, v := range scalars {
		c.scalars = append(c.scalars, uint32(v), uint32(v)*c.mu)
	}
	return c
}

func (c *constants) scalar(i int32) field.Elem { return field.Elem(c.scalars[2*i]) }

// montgomery returns p^-1 mod 2^32 by Newton's method: p is its own inverse mod 8, and each
// step doubles the bits that are right.
func montgomery(p uint32) uint32 {
	mu := p
	for range 4 {
		mu *= 2 - p*mu
	}
	return mu
}

// kernelCode is the code that the kernels run. They keep the accumulator in vector registers.
func (p *Program) kernelCode() []instr { return p.code }

package packet

import (
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/platform/kernels"
)

// runNEON runs instructions from code on, up to the first End. sources holds, for each source, the
// address of its rows' slices.
//
//go:noescape
func runNEON(code *uint32, regs *field.Elem, scalars *uint32, sources *unsafe.Pointer, p, mu uint32)

// fold4NEON and fold5NEON add Σ_k coefs[k]·register(offsets[k]) to the sums. n is positive.
//
//go:noescape
func fold4NEON(sums, regs *field.Elem, offsets *uint32, n int, coefs *field.Elem, p, mu uint32)

//go:noescape
func fold5NEON(sums, regs *field.Elem, offsets *uint32, n int, coefs *field.Elem, p, mu uint32)

// fold4Of8NEON is fold4NEON for four of the eight coefficients that coefs has for each register.
//
//go:noescape
func fold4Of8NEON(sums, regs *field.Elem, offsets *uint32, n int, coefs *field.Elem, p, mu uint32)

// lanes is the number of rows in a packet of a set's kernels.
func lanes(set kernels.Set) int {
	if set == kernels.NEON {
		return 32
	}
	return portableLanes
}

// run runs one segment.
func (m *Machine) run(s int) {
	if m.set != kernels.NEON {
		m.runPortable(s)
		return
	}
	runNEON(&m.code.words[m.code.starts[s]], &m.regs[0], unsafe.SliceData(m.scalars), &m.sources[0], m.p.f.Modulus(), m.mu)
}

// fold adds one segment's outputs, which are at offsets, to the d sums.
func (m *Machine) fold(d int, offsets []uint32, coefs []field.Elem) {
	neon, p := m.set == kernels.NEON, m.p.f.Modulus()
	switch {
	case neon && d == 4:
		fold4NEON(&m.folded(0)[0], &m.regs[0], &offsets[0], len(offsets), &coefs[0], p, m.mu)
	case neon && d == 5:
		fold5NEON(&m.folded(0)[0], &m.regs[0], &offsets[0], len(offsets), &coefs[0], p, m.mu)
	case neon && d == field.WideDegree:
		for e := 0; e < d; e += 4 {
			fold4Of8NEON(&m.folded(e)[0], &m.regs[0], &offsets[0], len(offsets), &coefs[e], p, m.mu)
		}
	default:
		m.foldPortable(d, offsets, coefs)
	}
}

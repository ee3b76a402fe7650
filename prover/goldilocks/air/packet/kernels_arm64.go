package packet

import (
	"unsafe"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/kernels"
)

// runNEON runs instructions from code on, up to the first End. sources holds, for each source, the
// address of its rows' slices. The registers lie stride elements apart, and their first rows are evaluated.
//
//go:noescape
func runNEON(code *uint32, regs, scalars *field.Elem, sources *unsafe.Pointer, rows, stride int)

// foldNEON adds Σ_k coefs[k·degree]·register(offsets[k]) to the elements from sums to last. n is positive.
//
//go:noescape
func foldNEON(sums, last, regs *field.Elem, offsets *uint32, n int, coefs *field.Elem, degree int)

// run runs one segment.
func (m *Machine) run(s int) {
	if m.set != kernels.NEON {
		m.runPortable(s)
		return
	}
	runNEON(&m.code.words[m.code.starts[s]], &m.regs[0], &m.scalars[0], &m.sources[0], m.used, stride(m.lanes))
}

// fold adds one segment's outputs, which are at offsets, to the d sums.
func (m *Machine) fold(d int, offsets []uint32, coefs []field.Elem) {
	if m.set != kernels.NEON {
		m.foldPortable(d, offsets, coefs)
		return
	}
	for e := range d {
		sums := m.folded(e)
		foldNEON(&sums[0], &sums[m.used-1], &m.regs[0], &offsets[0], len(offsets), &coefs[e], d)
	}
}

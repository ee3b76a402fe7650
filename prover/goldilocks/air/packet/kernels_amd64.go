package packet

import (
	"unsafe"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/kernels"
)

//go:generate go run ./internal/gen

// The interpreters run instructions from code on, up to the first End. sources holds, for each source,
// the address of its rows' slices. The registers lie stride elements apart, and their first rows are evaluated.
//
//go:noescape
func runAVX2(code *uint32, regs, scalars *field.Elem, sources *unsafe.Pointer, rows, stride int)

//go:noescape
func runAVX512(code *uint32, regs, scalars *field.Elem, sources *unsafe.Pointer, rows, stride int)

// fold adds Σ_k coefs[k]·register(offsets[k]) to the sums, one for each coefficient. n is positive.
//
//go:noescape
func foldAVX2(sums, regs *field.Elem, offsets *uint32, n int, coefs *field.Elem, degree, rows, stride int)

//go:noescape
func foldAVX512(sums, regs *field.Elem, offsets *uint32, n int, coefs *field.Elem, degree, rows, stride int)

// run runs one segment.
func (m *Machine) run(s int) {
	code := &m.code.words[m.code.starts[s]]
	switch m.set {
	case kernels.AVX512:
		runAVX512(code, &m.regs[0], &m.scalars[0], &m.sources[0], m.used, stride(m.lanes))
	case kernels.AVX2:
		runAVX2(code, &m.regs[0], &m.scalars[0], &m.sources[0], m.used, stride(m.lanes))
	default:
		m.runPortable(s)
	}
}

// fold adds one segment's outputs, which are at offsets, to the d sums.
func (m *Machine) fold(d int, offsets []uint32, coefs []field.Elem) {
	switch m.set {
	case kernels.AVX512:
		foldAVX512(&m.folded(0)[0], &m.regs[0], &offsets[0], len(offsets), &coefs[0], d, m.used, stride(m.lanes))
	case kernels.AVX2:
		foldAVX2(&m.folded(0)[0], &m.regs[0], &offsets[0], len(offsets), &coefs[0], d, m.used, stride(m.lanes))
	default:
		m.foldPortable(d, offsets, coefs)
	}
}

package main

// leafBytes is the size of four rows with two columns.
const leafBytes = 64

// pairs addresses the leaves of a contiguous tile with two columns, for AVX2. Each vector has one row of two
// neighbouring blocks. The pass is described as one block, whose run has a vector for each such pair.
type pairs struct {
	w      arithmetic
	vector int // after the pointers
}

func (p pairs) row(base string, i, block int) string {
	return address(base, (2*p.vector+block)*leafBytes+i*leafBytes/4)
}

func (p pairs) load(base string, i int) *value {
	return p.w.step(fpLatency, func(v *value) {
		p.w.I("VMOVUPD %s, %s", p.row(base, i, 0), lowHalf(v))
		p.w.I("VINSERTF128 $1, %s, %s, %[2]s", p.row(base, i, 1), v.at)
	})
}

func (p pairs) store(base string, i int, x *value) {
	p.w.write(x, func() {
		p.w.I("VMOVUPD %s, %s", lowHalf(x), p.row(base, i, 0))
		p.w.I("VEXTRACTF128 $1, %s, %s", x.at, p.row(base, i, 1))
	})
}

// broadcast gives each half of a vector a part of its own block's twiddle factor.
func (p pairs) broadcast(base string, offset int) *value {
	step := factorBytes
	if base == children {
		step *= 2
	}
	offset += 2 * p.vector * step
	first := p.w.load("VBROADCASTSD", address(base, offset))
	return p.w.integer("VBLENDPD $0xc,", p.w.load("VBROADCASTSD", address(base, offset+step)), first)
}

// lowHalf names the low 128 bits of a value's register.
func lowHalf(v *value) string { return "X" + v.at[1:] }

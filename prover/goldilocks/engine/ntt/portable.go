package ntt

import "rpp-node/prover/goldilocks/field"

// portable runs the passes in Go. Its buffers hold canonical elements, as a matrix does.
var portable = &kernelSet{lanes: 1, kernels: [kinds]func(*pass){
	load: forwardPass, store: forwardPass, scale: scalePass,
	forward2: forwardPass, forward4: forwardPass, forwardFirst: forwardPass, forwardLast: forwardPass,
	inverse2: inversePass, inverse4: inversePass, inverseFirst: inversePass, inverseLast: inversePass,
}}

func forwardPass(p *pass) {
	f := field.Goldilocks
	for b := range p.blocks {
		p.take(b)
		for l := range p.layers {
			for i := range 1 << (p.layers - 1) {
				x, y, w := p.pair(b, l, i)
				for e, u := range x {
					t := f.Mul(y[e], w)
					x[e], y[e] = f.Add(u, t), f.Sub(u, t)
				}
			}
		}
	}
}

func inversePass(p *pass) {
	f := field.Goldilocks
	for b := range p.blocks {
		p.take(b)
		for l := p.layers - 1; l >= 0; l-- {
			for i := range 1 << (p.layers - 1) {
				x, y, w := p.pair(b, l, i)
				for e, u := range x {
					x[e], y[e] = f.Add(u, y[e]), f.Mul(f.Sub(u, y[e]), w)
				}
			}
		}
	}
}

func scalePass(p *pass) {
	f := field.Goldilocks
	f.ScaleVec(p.dst, p.src, field.Elem(f.Modulus()-(f.Modulus()-1)>>p.scaleLog))
}

// take copies the rows of a block from src to dst, where the layers then work.
func (p *pass) take(block int) {
	if &p.src[0] == &p.dst[0] {
		return
	}
	for i := range 1 << p.layers {
		copy(p.dst[block*p.dstStep+i*p.dstGap:][:p.run], p.src[block*p.srcStep+i*p.srcGap:])
	}
}

// pair returns the runs in dst and the twiddle factor of butterfly i in layer l of a block.
func (p *pass) pair(block, l, i int) (x, y []field.Elem, w field.Elem) {
	below := p.layers - 1 - l
	at := block*p.dstStep + (i+i>>below<<below)*p.dstGap
	return p.dst[at:][:p.run], p.dst[at+p.dstGap<<below:][:p.run], p.nodes[(p.node+block*p.nodeStep)<<l+i>>below]
}

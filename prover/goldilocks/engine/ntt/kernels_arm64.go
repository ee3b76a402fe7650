package ntt

import "rpp-node/prover/platform/kernels"

//go:noescape
func expandNEON(p *pass)

//go:noescape
func forward2NEON(p *pass)

//go:noescape
func forward4NEON(p *pass)

//go:noescape
func forwardLastNEON(p *pass)

//go:noescape
func inverse2NEON(p *pass)

//go:noescape
func inverse4NEON(p *pass)

// neon has words in its buffers, so most of its kernels serve both buffers and matrices.
var neon = &kernelSet{lanes: 1, expand: expandNEON, kernels: [kinds]func(*pass){
	load: forwardPass, store: forwardPass, scale: scalePass,
	forward2: forward2NEON, forward4: forward4NEON, forwardFirst: forward4NEON, forwardLast: forwardLastNEON,
	inverse2: inverse2NEON, inverse4: inverse4NEON, inverseFirst: inverse4NEON, inverseLast: inverse4NEON,
}}

// active is the kernel set that runs.
func active() *kernelSet {
	if kernels.Active() == kernels.NEON {
		return neon
	}
	return portable
}

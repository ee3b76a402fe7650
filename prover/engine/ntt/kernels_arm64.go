package ntt

import "rpp-node/prover/platform/kernels"

//go:noescape
func copy1NEON(p *pass)

//go:noescape
func forward2NEON(p *pass)

//go:noescape
func forwardLast2NEON(p *pass)

//go:noescape
func inverse2NEON(p *pass)

//go:noescape
func inverseGather2NEON(p *pass)

//go:noescape
func inverseLast2NEON(p *pass)

//go:noescape
func forward4NEON(p *pass)

//go:noescape
func forwardLast4NEON(p *pass)

//go:noescape
func inverse4NEON(p *pass)

//go:noescape
func inverseGather4NEON(p *pass)

//go:noescape
func inverseLast4NEON(p *pass)

//go:noescape
func forward8NEON(p *pass)

//go:noescape
func forwardLast8NEON(p *pass)

//go:noescape
func inverse8NEON(p *pass)

//go:noescape
func inverseGather8NEON(p *pass)

//go:noescape
func inverseLast8NEON(p *pass)

//go:noescape
func forward16NEON(p *pass)

//go:noescape
func forwardLast16NEON(p *pass)

//go:noescape
func inverse16NEON(p *pass)

//go:noescape
func inverseGather16NEON(p *pass)

//go:noescape
func inverseLast16NEON(p *pass)

var neon = &kernelSet{
	radix:         4,
	lanes:         4,
	copy:          copy1NEON,
	forward:       [maxRadix + 1]kernel{1: forward2NEON, 2: forward4NEON, 3: forward8NEON, 4: forward16NEON},
	forwardLast:   [maxRadix + 1]kernel{1: forwardLast2NEON, 2: forwardLast4NEON, 3: forwardLast8NEON, 4: forwardLast16NEON},
	inverse:       [maxRadix + 1]kernel{1: inverse2NEON, 2: inverse4NEON, 3: inverse8NEON, 4: inverse16NEON},
	inverseGather: [maxRadix + 1]kernel{1: inverseGather2NEON, 2: inverseGather4NEON, 3: inverseGather8NEON, 4: inverseGather16NEON},
	inverseLast:   [maxRadix + 1]kernel{1: inverseLast2NEON, 2: inverseLast4NEON, 3: inverseLast8NEON, 4: inverseLast16NEON},
}

// active is the kernel set that runs.
func active() *kernelSet {
	if kernels.Active() == kernels.NEON {
		return neon
	}
	return portable
}

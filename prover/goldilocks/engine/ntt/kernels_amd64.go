package ntt

import "rpp-node/prover/platform/kernels"

//go:generate go run ./internal/gen

//go:noescape
func expandAVX2(p *pass)

//go:noescape
func loadAVX2(p *pass)

//go:noescape
func storeAVX2(p *pass)

//go:noescape
func scaleAVX2(p *pass)

//go:noescape
func forward2AVX2(p *pass)

//go:noescape
func forward4AVX2(p *pass)

//go:noescape
func forwardFirstAVX2(p *pass)

//go:noescape
func forwardLastAVX2(p *pass)

//go:noescape
func forwardPairsAVX2(p *pass)

//go:noescape
func inverse2AVX2(p *pass)

//go:noescape
func inverse4AVX2(p *pass)

//go:noescape
func inverseFirstAVX2(p *pass)

//go:noescape
func inversePairsAVX2(p *pass)

//go:noescape
func inverseLastAVX2(p *pass)

//go:noescape
func loadAVX512(p *pass)

//go:noescape
func storeAVX512(p *pass)

//go:noescape
func scaleAVX512(p *pass)

//go:noescape
func forward2AVX512(p *pass)

//go:noescape
func forward4AVX512(p *pass)

//go:noescape
func forwardFirstAVX512(p *pass)

//go:noescape
func forwardLastAVX512(p *pass)

//go:noescape
func inverse2AVX512(p *pass)

//go:noescape
func inverse4AVX512(p *pass)

//go:noescape
func inverseFirstAVX512(p *pass)

//go:noescape
func inverseLastAVX512(p *pass)

var avx2 = &kernelSet{lanes: 4, expand: expandAVX2, kernels: [kinds]func(*pass){
	load:         loadAVX2,
	store:        storeAVX2,
	scale:        scaleAVX2,
	forward2:     forward2AVX2,
	forward4:     forward4AVX2,
	forwardFirst: forwardFirstAVX2,
	forwardLast:  forwardLastAVX2,
	forwardPairs: forwardPairsAVX2,
	inverse2:     inverse2AVX2,
	inverse4:     inverse4AVX2,
	inverseFirst: inverseFirstAVX2,
	inversePairs: inversePairsAVX2,
	inverseLast:  inverseLastAVX2,
}}

var avx512 = &kernelSet{lanes: 8, expand: expandAVX2, narrow: avx2, kernels: [kinds]func(*pass){
	load:         loadAVX512,
	store:        storeAVX512,
	scale:        scaleAVX512,
	forward2:     forward2AVX512,
	forward4:     forward4AVX512,
	forwardFirst: forwardFirstAVX512,
	forwardLast:  forwardLastAVX512,
	inverse2:     inverse2AVX512,
	inverse4:     inverse4AVX512,
	inverseFirst: inverseFirstAVX512,
	inverseLast:  inverseLastAVX512,
}}

// active is the kernel set that runs.
func active() *kernelSet {
	switch kernels.Active() {
	case kernels.AVX512:
		return avx512
	case kernels.AVX2:
		return avx2
	}
	return portable
}

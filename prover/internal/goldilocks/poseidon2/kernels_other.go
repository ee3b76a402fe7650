//go:build !amd64

package poseidon2

import "rpp-node/prover/kernels"

var kernelSets map[kernels.Set]map[int]*kernelSet

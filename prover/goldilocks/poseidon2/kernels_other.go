//go:build !amd64 && !arm64

package poseidon2

import (
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/kernels"
)

var kernelSets map[kernels.Set]map[int]*kernelSet

func (p *Perm) permuteLazily(state []field.Elem) { p.permutePortable(state) }

// permuteTwo permutes both states.
func (p *Perm) permuteTwo(s *twoStates) { p.permuteEach(s) }

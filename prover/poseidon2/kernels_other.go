//go:build !amd64 && !arm64

package poseidon2

import "rpp-node/prover/poseidon2/internal/plan"

func kernelsOf(plan.Name) (k kernelSet) { return }

func transpose(_, _ *uint32, _, _ int) {}

// narrowEstimates says whether the narrow kernels estimate the quotients of their full rounds.
const narrowEstimates = false

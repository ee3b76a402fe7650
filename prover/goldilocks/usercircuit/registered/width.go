package registered

import (
	"rpp-node/prover/goldilocks/system"
	"rpp-node/prover/goldilocks/system/verifier"
	narrow "rpp-node/prover/system/verifier"
)

// jobStatement returns nil, because Job.Statement has the type of the 31-bit fields.
func jobStatement(*verifier.Statement) *narrow.Statement { return nil }

// gpuBytes returns 0, because no GPU supports Goldilocks.
func gpuBytes(*system.System, []int) int64 { return 0 }

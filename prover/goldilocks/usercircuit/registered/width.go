package registered

import (
	"rpp-node/prover/goldilocks/system/verifier"
	narrow "rpp-node/prover/system/verifier"
)

// jobStatement returns nil, because Job.Statement has the type of the 31-bit fields.
func jobStatement(*verifier.Statement) *narrow.Statement { return nil }

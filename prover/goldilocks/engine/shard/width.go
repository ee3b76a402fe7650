package shard

import "rpp-node/prover/goldilocks/engine/ntt"

// prunedWorkerBytes is the scratch memory of one worker of ntt.ExtendRows.
func prunedWorkerBytes(width, log int) int { return ntt.RowsScratchBytes(width, log, 1) }

//width:31

package shard

import "rpp-node/prover/engine/ntt"

// This file has the code that depends on the width of a field element. The directive //width:31 marks it as the version
// for the 31-bit fields: the generator that copies this package to prover/goldilocks skips it, and the 64-bit version
// is written by hand.

// prunedWorkerBytes is the scratch memory of one worker (thread) of ntt.ExtendRows, a pruned NTT that computes selected
// rows of an extension. The source matrix has width columns and 2^log rows.
func prunedWorkerBytes(width, log int) int { return ntt.ScratchBytes(width, log, 1, 1) }

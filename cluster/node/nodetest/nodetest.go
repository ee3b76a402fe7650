package nodetest

import "rpp-node/cluster/internal/base/stretch"

// StretchTimeouts multiplies the timeouts with which the nodes of this process wait for each other: those of elections,
// leases, gossip's failure detection, the wait for the first worker, and short calls. A busy machine then causes no
// failures that a test does not expect. Each start of a cluster waits for one election timeout, so a larger factor
// makes the tests slower. Call it from TestMain or init.
func StretchTimeouts(factor int) { stretch.Factor = factor }

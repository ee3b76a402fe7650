package node

import (
	"sync"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/process/ballast"
)

// heapBallast allocates memory that counts as live, but is never read or written. The garbage collector runs when
// the heap has grown by the size of the live data. A voter has little live data, while megabytes of proofs and
// witnesses pass through it. Without ballast the collector would run every few jobs, and each time empty the
// buffer pools and shrink the stacks that the next job needs. The runtime has no setting for a minimum heap size,
// and a higher GOGC would multiply the memory of a voter with a large state.
var heapBallast = sync.OnceValue(ballast.New)

// openHeapBallast allocates the heap ballast on a voter. A worker needs its memory for its devices.
func (n *Node) openHeapBallast() error {
	if n.self.Role == identity.Voter {
		heapBallast()
	}
	return nil
}

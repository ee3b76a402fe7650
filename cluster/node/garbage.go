package node

import (
	"sync"

	"rpp-node/cluster/identity"
)

// garbageBytes is how much more garbage a voter's process gathers before it is collected.
const garbageBytes = 48 << 20

// garbageRoom counts as live, and is never read or written. The collector runs when the heap has
// grown by what is live; of a voter that is little, while proofs and witnesses pass through by the
// megabyte. It would run every few jobs, and each time empty the pools of buffers and shrink the
// stacks that the next job needs. The runtime has no setting for a least size of the heap, and a
// higher percentage would multiply the memory of a voter that holds much.
var garbageRoom = sync.OnceValue(func() []byte { return make([]byte, garbageBytes) })

// openGarbageRoom leaves workers as they are: their memory is for their devices.
func (n *Node) openGarbageRoom() error {
	if n.self.Role == identity.Voter {
		garbageRoom()
	}
	return nil
}

package keys

import (
	"maps"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// The states of a key in the memory of a device, as in rpp.v1.KeyLoad.
const (
	Loaded      = "loaded"
	Loading     = "loading"
	NotLoaded   = "not-loaded"
	Evicted     = "evicted" // for a job, or by a restart of the device's process
	NoCapacity  = "no-room"
	LoadFailed  = "failed"
	LoadUnknown = "unknown"
)

// OnDisk is the API's value in KeyCoverage.nodes for a key that a node has on its disk. People see Ready or Stored instead.
const OnDisk = "ready"

// The states that commands and the console show for a key on a node's disk.
const (
	Ready  = "ready"  // The key is also in the memory of all of the node's devices.
	Stored = "stored" // The key is not known to be in the memory of all of them.
)

// NodeStates returns the state of a key on each node, in the words of the commands and the console.
func NodeStates(k *rppv1.KeyCoverage) map[string]string {
	states := maps.Clone(k.Nodes)
	for _, l := range k.Loads {
		switch state := states[l.Node]; {
		case state != Ready && state != Stored, l.State == Loaded:
		case l.State == NotLoaded || l.State == LoadUnknown:
			states[l.Node] = Stored
		default:
			states[l.Node] = l.State
		}
	}
	return states
}

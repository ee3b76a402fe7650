package discovery

import "rpp-node/cluster/node/internal/view"

// View is the part of view.View that this package uses.
type View interface {
	RaftLeader() (id, address string)
	Told() *view.Told
}

package capacity

import (
	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
)

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	Voters() []fsm.NodeID
}

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	Of(id fsm.NodeID) (*api.Client, bool)
}

// View is the part of view.View that this package uses.
type View interface {
	Leading() bool
	NameOf(id string) string
}

package keyservice

import "rpp-node/cluster/fsm"

// Members is the part of members.Manager that this package uses.
type Members interface {
	Gone(m *fsm.Member) bool
}

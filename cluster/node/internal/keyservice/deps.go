package keyservice

import (
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
)

// Devices is the part of devices.Host that this package uses.
type Devices interface {
	DevicesReport() *internalv1.DevicesReport
}

// Members is the part of members.Manager that this package uses.
type Members interface {
	Gone(m *fsm.Member) bool
}

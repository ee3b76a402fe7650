package reporting

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// Health is the part of status.Local that this package uses.
type Health interface {
	Describe(h health.Health) []byte
	Health() health.Health
	Ready() (missing []string)
	AvailableBytes() uint64
}

// Devices is the part of devices.Host that this package uses.
type Devices interface {
	DevicesReport() *internalv1.DevicesReport
}

// Keyring is the part of members.Rotator that this package uses.
type Keyring interface {
	AddKey(has [][]byte, resp *internalv1.ReportResponse)
	LearnKey(m *internalv1.ReportResponse)
}

// Members is the part of members.Manager that this package uses.
type Members interface {
	AddSessions(caller identity.Identity, resp *internalv1.ReportResponse)
	HeardWorker(id fsm.NodeID, leaving bool)
	LearnSessions(resp *internalv1.ReportResponse)
}

// Settings is the part of policy.Own that this package uses.
type Settings interface {
	Applied() settings.Applied
	Learn(applied settings.Applied)
	Proposal() *internalv1.SettingsProposal
}

// Leader is the part of leader.Leader that this package uses.
type Leader interface {
	Began() (time.Time, bool)
}

package reporting

import (
	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/store/audit"
)

// Health is the part of status.Local that this package uses.
type Health interface {
	Describe(h health.Health) []byte
	Health() health.Health
}

// Keyring is the part of keyring.Rotator that this package uses.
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

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	CloseRevoked()
	Leader() *api.Client
	VoterHints() []string
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	SetAnchor(head *audit.Head)
	VerifiedHead() audit.Head
}

// View is the part of view.View that this package uses.
type View interface {
	Leading() bool
	Learn(t *view.Told) (previous *view.Told)
	LearnRoster(resp *internalv1.ReportResponse)
	PreloadedMS() int64
	RequestPreload(ms int64)
	RosterDigest() []byte
	Told() *view.Told
	VoterAddresses() []string
	Workers() (workers []*fsm.Member)
}

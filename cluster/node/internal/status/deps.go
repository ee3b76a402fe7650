package status

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/cluster/internal/leaderstate"
	"rpp-node/cluster/metrics"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/worker"
)

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	ClockFindings() (list []health.Finding)
}

// Devices is the part of devices.Host that this package uses.
type Devices interface {
	CPUTime() time.Duration
	Findings() (list []health.Finding)
	GPUHealth() health.GPU
	Infos() []worker.Info
	Machine() *rppv1.Machine
	NotReady() string
}

// Identity is the part of pki.Identity that this package uses.
type Identity interface {
	IssuerFindings() (list []health.Finding)
	SetGauges(m *metrics.Metrics)
}

// KeyService is the part of keyservice.Service that this package uses.
type KeyService interface {
	KeyCoverage() []*rppv1.KeyCoverage
}

// Members is the part of members.Manager that this package uses.
type Members interface {
	LivenessCounts() map[string]int
	OverlaySessions(resp *rppv1.StatusResponse, v *leaderstate.View)
}

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	AskLeader(ctx context.Context) (*rppv1.StatusResponse, bool)
	VoterAt(address string) *api.Client
	VoterHints() []string
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	Findings() []health.Finding
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Admit(bytes int64) error
	DiskError(err error) error
}

// View is the part of view.View that this package uses.
type View interface {
	Keys() (list []fsm.Key)
	Leading() bool
	NameOf(id string) string
	RotatedAt() (ms int64)
	Told() *view.Told
	VoterAddresses() []string
}

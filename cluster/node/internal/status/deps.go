package status

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/worker"
)

// Devices is the part of devices.Host that this package uses.
type Devices interface {
	CPUTime() time.Duration
	KeyLookups() map[string]worker.Lookups
	DevicesReport() *internalv1.DevicesReport
	Facts() []health.Device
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

// Leadership is the part of leadership.Watch that this package uses.
type Leadership interface {
	Voters(own []health.Finding) []succession.Voter
}

// Links is the part of leadership.Links that this package uses.
type Links interface {
	Findings() []health.Finding
}

// Members is the part of members.Manager that this package uses.
type Members interface {
	LivenessCounts() map[string]int
	Nodes() []metrics.Node
	OverlaySessions(resp *rppv1.StatusResponse, v *leaderstate.View)
}

// Policy is the part of policy.Keeper that this package uses.
type Policy interface {
	Describe() []*rppv1.Setting
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	CheckSpace() error
	AvailableBytes() uint64
	Allowance(tenant string) replica.Allowance
	DiskError(err error) error
}

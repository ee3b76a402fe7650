package devices

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/transport"
)

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	At(name, address string, want transport.Want) *api.Client
	Leader() *api.Client
	VoterAt(address string) *api.Client
	VoterHints() []string
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	RecordLater(who, action, subject string, details ...string)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	FetchLeased(ctx context.Context, leader *api.Client, g *internalv1.Grant) ([]byte, error)
	FetchUnderLease(ctx context.Context, leader *api.Client, g *internalv1.Grant, digest []byte) ([]byte, error)
	Witness(ctx context.Context, digest fsm.Digest) ([]byte, error)
}

// View is the part of view.View that this package uses.
type View interface {
	Keys() (list []fsm.Key)
	PreloadRequests() <-chan struct{}
	VoterAddresses() []string
}

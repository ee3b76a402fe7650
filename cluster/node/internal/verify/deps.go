package verify

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	AskLeader(ctx context.Context) (*rppv1.StatusResponse, bool)
}

// Recorder is the part of auditlog.Recorder that this package uses.
type Recorder interface {
	RecordAs(who, action, subject string, details ...string)
	RecordLater(who, action, subject string, details ...string)
}

// View is the part of view.View that this package uses.
type View interface {
	Leading() bool
}

package commit

import (
	"context"

	"rpp-node/cluster/state/fsm"
)

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	LeadersIndex(ctx context.Context) (uint64, bool)
}

// View is the part of view.View that this package uses.
type View interface {
	Leading() bool
}

// Audit is the part of auditlog.Recorder that this package uses.
type Audit interface {
	RecordEntry(e *fsm.AuditEvent)
	Flush()
}

package policy

import (
	"context"
	"time"

	"rpp-node/scheduler"
)

// Leader is the part of leader.Leader that this package uses.
type Leader interface {
	Configure(ctx context.Context, c scheduler.Config, heartbeat time.Duration) error
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	UsedBytes() uint64
}

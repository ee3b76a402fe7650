package expiry

import (
	"context"
	"time"
)

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	CatchUp(ctx context.Context) error
}

// Load is the part of capacity.Recorder that this package uses.
type Load interface {
	Expire(now time.Time) error
}

// Timelines is the part of jobs.Timelines that this package uses.
type Timelines interface {
	Expire(now time.Time) error
}

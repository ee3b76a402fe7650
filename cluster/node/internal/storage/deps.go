package storage

import (
	"context"
	"time"
)

// Committer is the part of commit.Log that this package uses.
type Committer interface {
	CatchUp(ctx context.Context) error
}

// Expirer deletes its own records when their retention period has ended.
type Expirer interface {
	Expire(now time.Time) error
}

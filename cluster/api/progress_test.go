package api

import (
	"context"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/base/wait"
	"rpp-node/cluster/internal/transfer/pacing"
)

// movingFiles is a backend whose submissions wait for a transfer. The transfer advances for five minutes, and then ends
// or stalls.
type movingFiles struct {
	Jobs
	stalls bool
}

const moveTime = 5 * time.Minute

func (m movingFiles) Submit(ctx context.Context, c Caller, req *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	ctx, cancel := context.WithCancel(ctx) // A derived context must report the timeout too.
	defer cancel()
	for end := time.Now().Add(moveTime); time.Now().Before(end) && wait.Sleep(ctx, time.Second); {
		pacing.ProgressOf(ctx)(1)
	}
	if m.stalls {
		<-ctx.Done()
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return m.Jobs.Submit(ctx, c, req)
}

func TestCallLastsWhileItsNodeMovesFiles(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		for _, at := range []*node{c.leader, c.follower} {
			began := time.Now()
			if err := submitBytes(c.clientAt(at, 1<<30, false), 100); err != nil || time.Since(began).Round(time.Second) != moveTime {
				t.Errorf("at %s: %v after %s", at.address, err, time.Since(began))
			}
		}
	}, func(c *Config) { c.Jobs = movingFiles{Jobs: c.Jobs} })
}

func TestCallEndsWhenItsNodeStopsMovingFiles(t *testing.T) {
	overSlowLinks(t, func(t *testing.T, c *slowCluster) {
		client := c.clientAt(c.leader, 1<<30, false)
		client.noRetry = true
		for limit, want := range map[time.Duration]string{testLimit.After: "no progress", time.Hour: "the node's limit of 2m0s"} {
			began := time.Now()
			_, err := client.Jobs.Submit(WithStallLimit(ctx, StallLimit{After: limit}), &rppv1.SubmitRequest{Family: "pruning", Tenant: "acme", Witness: []byte{1}})
			took := time.Since(began).Round(time.Second)
			if err == nil || !strings.Contains(err.Error(), want) || took != moveTime+min(limit, largeTimeout) {
				t.Errorf("with a limit of %s: %v after %s", limit, err, took)
			}
		}
	}, func(c *Config) { c.Jobs = movingFiles{c.Jobs, true} })
}

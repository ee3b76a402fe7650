package serve

import (
	"context"
	"errors"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/local"
	"rpp-node/cmd/rpp-node/internal/remote"
)

const (
	// devHealthTimeout limits the wait for health, because a stored cluster may have a problem that only an operator can fix.
	devHealthTimeout = 10 * time.Second
	// devHealthPause is the time between two checks of the status.
	devHealthPause = 25 * time.Millisecond
)

type statusFunc func(context.Context) (*rppv1.StatusResponse, error)

func leaderStatus(c *local.Cluster) statusFunc {
	return func(ctx context.Context) (*rppv1.StatusResponse, error) {
		if n := c.Leader(); n != nil {
			return n.ClusterStatus(ctx)
		}
		return nil, errors.New("there is no leader")
	}
}

// awaitHealth waits until a cluster is healthy, and then returns an empty string. If devHealthTimeout passes or ctx ends
// first, it returns the problem that remains.
func awaitHealth(ctx context.Context, status statusFunc) (problem string) {
	ctx, cancel := context.WithTimeout(ctx, remote.Stretched(devHealthTimeout))
	defer cancel()
	for {
		if s, err := status(ctx); err == nil {
			if problem = firstProblem(s); problem == "" {
				return ""
			}
		} else if problem == "" || ctx.Err() == nil {
			problem = err.Error()
		}
		select {
		case <-ctx.Done():
			return problem
		case <-time.After(devHealthPause):
		}
	}
}

// firstProblem returns why a cluster is not healthy, or an empty string. A cluster that was started without workers is
// expected to have no device.
func firstProblem(s *rppv1.StatusResponse) string {
	hasWorkers := slices.ContainsFunc(s.Members, func(m *rppv1.Member) bool { return m.Role == identity.Worker.String() })
	for _, f := range health.FromMessages(s.Findings) {
		if f.Level != health.Healthy && (hasWorkers || f.Cause != health.NoDevice) {
			return f.Reason
		}
	}
	known := len(s.Reasons)
	if remote.RequireWorkers(s); len(s.Reasons) > known {
		return s.Reasons[known]
	}
	return ""
}

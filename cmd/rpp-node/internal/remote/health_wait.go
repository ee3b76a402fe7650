package remote

import (
	"context"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
)

// healthPause is the time between two attempts of a command that waits for health.
const healthPause = 250 * time.Millisecond

// HealthWait is the flag of the commands that can wait for a healthy answer.
type HealthWait struct {
	WaitHealthy time.Duration `help:"Wait up to this long (such as 5m) for a healthy result, and print the last result. The exit code is then 0 if healthy, 20 if degraded, and 21 if unhealthy. Default: do not wait." placeholder:"DURATION"`
}

// Repeat calls try until it returns true, the time to wait is over, or ctx ends. It calls try
// at least once, and lets the last call finish, so that the caller has a complete answer.
func (w HealthWait) Repeat(ctx context.Context, try func() (done bool)) {
	for end := time.Now().Add(w.WaitHealthy); !try() && time.Now().Before(end); {
		select {
		case <-ctx.Done():
			return
		case <-time.After(min(healthPause, time.Until(end))):
		}
	}
}

// RequireWorkers makes a status degraded while a worker takes no work yet. A worker that has
// just started reports itself as healthy while it measures its devices, but a cluster without
// another worker refuses jobs until it has finished. A worker can also open its session before
// its first report, and until that report the leader knows neither its health nor its keys.
func RequireWorkers(s *rppv1.StatusResponse) {
	if s.Capacity == nil { // Only a leader knows who takes work.
		return
	}
	for _, m := range s.Members {
		if m.Liveness == "alive" && m.Health == "" {
			degrade(s, m.Name+" has not reported its health yet")
			continue
		}
		expected := m.Liveness == "alive" && !m.Draining && !m.Quarantined &&
			slices.ContainsFunc(m.Devices, func(d *rppv1.Device) bool { return !d.Quarantined })
		if !expected || slices.ContainsFunc(s.Capacity.Workers, func(w *rppv1.WorkerCapacity) bool { return w.Name == m.Name }) {
			continue
		}
		degrade(s, m.Name+" does not accept work yet")
	}
}

func degrade(s *rppv1.StatusResponse, reason string) {
	s.Reasons = append(s.Reasons, reason)
	if s.Health == health.Healthy.String() {
		s.Health = health.Degraded.String()
	}
}

package remote_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"

	"rpp-node/cmd/rpp-node/internal/remote"
)

func TestHealthWaitEnds(t *testing.T) {
	for _, c := range []struct {
		name                       string
		wait, healthy, interrupted time.Duration
		want                       time.Duration
	}{
		{"without the flag", 0, time.Hour, time.Hour, 0},
		{"when it is healthy", time.Minute, 2 * time.Second, time.Hour, 2 * time.Second},
		{"when the time is over", 1100 * time.Millisecond, time.Hour, time.Hour, 1100 * time.Millisecond},
		{"when it is interrupted", time.Minute, time.Hour, 600 * time.Millisecond, 600 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.interrupted)
			defer cancel()
			began, calls := time.Now(), 0
			remote.HealthWait{WaitHealthy: c.wait}.Repeat(ctx, func() bool {
				calls++
				return time.Since(began) >= c.healthy
			})
			if took := time.Since(began); took != c.want || calls == 0 {
				t.Errorf("%s: ended after %v and %d calls, want %v", c.name, took, calls, c.want)
			}
		})
	}
}

func TestHealthWaitRequiresWorkers(t *testing.T) {
	devices := []*rppv1.Device{{Name: "0"}}
	s := &rppv1.StatusResponse{
		Health: "healthy",
		Members: []*rppv1.Member{
			{Name: "voter", Liveness: "alive", Health: "healthy"},
			{Name: "working", Liveness: "alive", Health: "healthy", Devices: devices},
			{Name: "draining", Liveness: "alive", Health: "healthy", Devices: devices, Draining: true},
			{Name: "stopped", Liveness: "left", Devices: devices},
		},
		Capacity: &rppv1.Capacity{Workers: []*rppv1.WorkerCapacity{{Name: "working"}}},
	}
	if remote.RequireWorkers(s); s.Health != "healthy" || len(s.Reasons) > 0 {
		t.Errorf("%s: %q, want healthy", s.Health, s.Reasons)
	}
	s.Members = append(s.Members, &rppv1.Member{Name: "starting", Liveness: "alive", Health: "healthy", Devices: devices})
	if remote.RequireWorkers(s); s.Health != "degraded" || !slices.Equal(s.Reasons, []string{"starting does not accept work yet"}) {
		t.Errorf("%s: %q, want degraded by the worker that is starting", s.Health, s.Reasons)
	}
}

func TestHealthWaitRequiresEveryRunningNodeToReport(t *testing.T) {
	s := &rppv1.StatusResponse{
		Health: "healthy", Admission: &rppv1.Admission{}, Capacity: &rppv1.Capacity{},
		Members: []*rppv1.Member{{Name: "voter", Liveness: "alive", Health: "healthy"}, {Name: "stopped", Liveness: "left"}},
	}
	if remote.RequireWorkers(s); s.Health != "healthy" {
		t.Errorf("%s: %q, want healthy", s.Health, s.Reasons)
	}
	s.Members = append(s.Members, &rppv1.Member{Name: "w", Liveness: "alive", Session: true})
	if remote.RequireWorkers(s); s.Health != "degraded" || !slices.Equal(s.Reasons, []string{"w has not reported its health yet"}) {
		t.Errorf("%s: %q, want degraded by the worker that has only a session", s.Health, s.Reasons)
	}
}

package serve

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
)

func TestDevWaitsForHealthWithinALimit(t *testing.T) {
	for name, c := range map[string]struct {
		role         string
		cause        health.Cause
		lasts, waits time.Duration
		want         string
	}{
		"a passing problem": {"worker", health.NotReady, time.Second, time.Second, ""},
		"a lasting problem": {"worker", health.NoDevice, time.Hour, devHealthTimeout, "the reason"},
		"no workers":        {"voter", health.NoDevice, time.Hour, 0, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			got := awaitHealth(t.Context(), func(context.Context) (*rppv1.StatusResponse, error) {
				s := &rppv1.StatusResponse{Members: []*rppv1.Member{{Role: c.role}}}
				if time.Since(began) < c.lasts {
					s.Findings = health.Messages([]health.Finding{{Level: health.Degraded, Cause: c.cause, Reason: "the reason"}})
				}
				return s, nil
			})
			if took := time.Since(began); got != c.want || took != c.waits {
				t.Errorf("%s: got %q after %s, want %q after %s", name, got, took, c.want, c.waits)
			}
		})
	}
}

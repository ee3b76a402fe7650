package workerstate

import (
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

func TestHeartbeatDescribesThePresentStep(t *testing.T) {
	p := &Part{Group: &internalv1.Crew{Open: true, Seats: make([]*internalv1.Seat, 1)}}
	clock := runClock{startedAt: time.Unix(100, 0)}
	want := func(second, steplessMs int64, unaided bool) {
		t.Helper()
		m := new(internalv1.DeviceState)
		p.describeStep(m, clock, time.Unix(second, 0))
		if m.SteplessMs != steplessMs || m.StepUnaided != unaided {
			t.Errorf("at second %d: %v", second, m)
		}
	}
	p.participants.Store(new(make([]*internalv1.Seat, 2)))
	want(107, 7000, true)
	p.SetSteps(1, time.Unix(110, 0))
	p.SetSteps(1, time.Unix(115, 0))
	want(120, 10_000, false)
	clock.pausedAt = time.Unix(122, 0)
	want(200, 12_000, false)
}

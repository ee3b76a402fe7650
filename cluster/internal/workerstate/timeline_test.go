package workerstate

import (
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

func TestStepsAreRepeatedUntilTakenAndStayBounded(t *testing.T) {
	now := time.Unix(100, 0)
	p := &Part{grantedAt: now, fetchedAt: now, phase: running, runClock: runClock{startedAt: now}}
	p.recordWaitSteps()
	for range 3 * maxPartSteps {
		p.AddSteps(&internalv1.PartSteps{Ended: []*internalv1.PartStep{{Name: "grind"}}}, now)
	}
	s := &Session{unanswered: map[uint64]sentHeartbeat{}}
	s.snapshot.Store(&snapshot{parts: []fencedPart{{p, Fence{1, 1}}}})
	received, more := 0, true
	for more {
		s.QueueHeartbeat(now) // This heartbeat is replaced before it is sent.
		s.QueueHeartbeat(now)
		h := s.Next().GetHeartbeat()
		steps := h.Parts[0]
		if int(steps.First) != received || len(steps.Ended) > maxHeartbeatSteps || len(steps.Ended) == 0 {
			t.Fatalf("after %d steps, a heartbeat has %d steps from %d on", received, len(steps.Ended), steps.First)
		}
		received += len(steps.Ended)
		more = steps.More
		s.ackHeartbeat(h.Sequence)
	}
	s.QueueHeartbeat(now)
	if again := s.Next().GetHeartbeat().Parts[0].Ended; received != maxPartSteps || len(again) > 0 {
		t.Errorf("%d steps were sent, and then %d more; want %d", received, len(again), maxPartSteps)
	}
}

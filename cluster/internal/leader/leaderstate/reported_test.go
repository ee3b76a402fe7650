package leaderstate

import (
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestOldestJobAgesBetweenEvents(t *testing.T) {
	r := newRig(t)
	r.clock = r.clock.Add(time.Second)
	if age := r.View().OldestUnproven; age != 0 {
		t.Errorf("without a job, the oldest job is %s old", age)
	}
	r.commit(submission("t", "job"))
	before := r.View().OldestUnproven
	r.clock = r.clock.Add(8 * time.Second)
	if aged := r.View().OldestUnproven - before; aged != 8*time.Second {
		t.Errorf("the job has aged by %s in 8s", aged)
	}
}

func TestJoinedProofIsNoLongerDescribedAsNotSplit(t *testing.T) {
	const reason = "registered; not split: no idle device can help"
	p := &part{group: &internalv1.Crew{Open: true, Seats: []*internalv1.Seat{{}}}, span: &rppv1.Span{Reason: reason}}
	if p.updateSpan(); p.span.Name != "prove" || p.span.Reason != reason {
		t.Errorf("without a helper: %v", p.span)
	}
	p.group.Seats = append(p.group.Seats, &internalv1.Seat{})
	if p.updateSpan(); p.span.Name != "conduct" || strings.Contains(p.span.Reason, "not split") {
		t.Errorf("with a helper: %v", p.span)
	}
}

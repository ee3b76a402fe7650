package timeline

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/prover/platform/testenv"
)

func TestLanesShowRunsStepsStealsAndLosses(t *testing.T) {
	var r Recorder
	End(leaseAt(&r, 0, "prove", "idle/0"), at(1), jobplan.HandedBack)
	lease, helper := leaseAt(&r, 0, "conduct", "a/0"), leaseAt(&r, 3, "help", "b/0")
	steps := tenSeconds()
	steps.Ended[3].Moved = "stolen"
	r.Heard(lease, beatAt(10), steps, twoParticipants)
	r.Heard(helper, beatAt(9), &internalv1.PartSteps{AgeUs: 6e6, Ended: []*internalv1.PartStep{stepAt(Wait, 0, 1, 0)}}, twoParticipants)
	End(helper, at(10), "lost: its worker is gone")
	recent := NewStream(at(-5)).Recent(at(10), []*Work{r.LiveWork([32]byte{7}, at(10))})
	copied := NewStream(at(-5)).Recent(at(10), []*Work{r.Work([32]byte{7}, at(10))})
	r.Heard(lease, beatAt(11), &internalv1.PartSteps{AgeUs: 11e6, UnderWay: []*internalv1.PartStep{stepAt("later", 1, 0, 1, 5)}}, twoParticipants)
	End(lease, at(5), "lost: later changes must not show")
	resp := recent.Lanes(at(10), 10*time.Second, []string{"b/0"})
	if want := copied.Lanes(at(10), 10*time.Second, []string{"b/0"}); !proto.Equal(resp, want) {
		t.Errorf("a live job has the lanes %v, but an ended job has %v", resp, want)
	}
	var got string
	for _, l := range resp.Lanes {
		got += fmt.Sprint(l.Device, " ", l.BusyMs)
		for _, m := range l.Marks {
			got += fmt.Sprint(" ", m.Kind, "@", m.AtMs)
		}
		for _, run := range l.Runs {
			got += fmt.Sprintf(" %s:%d:%d-%d-%d", run.Role, run.Job[0], run.GrantedMs, run.StartMs, run.EndMs)
		}
		for _, s := range l.Steps {
			got += fmt.Sprintf(" %s:%d-%d", s.Name, s.StartMs, s.EndMs)
		}
		got += "; "
	}
	if want := "a/0 [1000 10000]; b/0 [4000 10000] stolen@4000 lost@10000 help:7:3000-4000-10000 commit-trace:4000-6000 evaluate:7000-10000; "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if hidden := recent.Only(func([32]byte) bool { return false }).Lanes(at(10), time.Minute, []string{"b/0"}); len(hidden.Lanes) > 0 {
		t.Errorf("a hidden job has the lanes %v", hidden.Lanes)
	}
}

func TestLiveWorkCopiesNoEndedStep(t *testing.T) {
	var r Recorder
	lease := leaseAt(&r, 0, "conduct", "a/0")
	allocations := func(steps uint32) float64 {
		for i := range steps {
			r.Heard(lease, beatAt(10), &internalv1.PartSteps{AgeUs: 10e6, First: i, Ended: []*internalv1.PartStep{stepAt("evaluate", 1, 1, 1, 5)}}, twoParticipants)
		}
		return testing.AllocsPerRun(10, func() { r.LiveWork([32]byte{}, at(10)) })
	}
	if few, many := allocations(1), allocations(5000); many > few {
		t.Errorf("%v allocations with 5,000 steps, but %v with one", many, few)
	}
}

// shortJob is a job of 50 ms that ends at a time.
func shortJob(end time.Time) *Work {
	var r Recorder
	lease := r.Add(&rppv1.Span{Kind: Lease, Name: "prove", Device: "a/0", Outcome: "proved"}, end.Add(-50*time.Millisecond), end)
	r.Reported(lease, end, &internalv1.PartReport{WallMs: 50, StagesMs: map[string]float64{"trace": 25, "open": 25}}, nil)
	return r.Work([32]byte{}, end)
}

func TestTheEndOfAForgottenJobIsNotTold(t *testing.T) {
	s, now := NewStream(at(0)), at(2000)
	s.Add(shortJob(at(7)))
	s.Add(shortJob(now))
	resp := s.Recent(now, nil).Lanes(now, StreamWindow, nil)
	if resp.KnownSinceMs != resp.FromMs {
		t.Errorf("the work is known since %d, want %d", resp.KnownSinceMs, resp.FromMs)
	}
}

func TestStreamAndLanesStayBounded(t *testing.T) {
	testenv.Long(t)
	for _, every := range []time.Duration{time.Millisecond, 50 * time.Millisecond} {
		s, now := NewStream(at(0)), at(0)
		for range streamItemsMax / 3 {
			now = now.Add(every)
			s.Add(shortJob(now))
		}
		resp := s.Recent(now, nil).Lanes(now, StreamWindow, []string{"a/0"})
		known := now.Sub(time.UnixMilli(resp.KnownSinceMs))
		if s.items > streamItemsMax || known > StreamWindow+time.Second || known >= now.Sub(at(0)) {
			t.Errorf("a job every %v: %d items for %v", every, s.items, known)
		}
		if l := resp.Lanes[0]; len(l.BusyMs) != 2 || len(l.Runs) > 2*fineParts || len(l.Steps) > 2*fineParts {
			t.Errorf("a job every %v: %d times, %d runs and %d steps", every, len(l.BusyMs), len(l.Runs), len(l.Steps))
		}
	}
}

func TestLanesShowDownloadsAndLargeRequests(t *testing.T) {
	var r Recorder
	steps := tenSeconds()
	steps.Ended[2].SentBytes = smallTransferBytes - 1
	steps.Ended[3].SentBytes, steps.Ended[3].ReceivedBytes = 1<<20, 5
	r.Heard(leaseAt(&r, 0, "conduct", "a/0"), beatAt(10), steps, twoParticipants)
	leaseAt(&r, 3, "help", "b/0")
	var got string
	recent := NewStream(at(0)).Recent(at(10), []*Work{r.Work([32]byte{}, at(10))})
	for _, l := range recent.Lanes(at(10), 10*time.Second, []string{"a/0", "b/0"}).Lanes {
		for _, moved := range l.Transfers {
			got += fmt.Sprintf("%s %d-%d %d; ", l.Device, moved.StartMs, moved.EndMs, moved.Bytes)
		}
	}
	if want := "a/0 0-1000 0; b/0 4000-4000 1048581; "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

package timeline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

var twoParticipants = []*internalv1.Seat{{Device: "a/0"}, {Device: "b/0"}}

func at(second int64) time.Time { return time.Unix(1e6+second, 0) }

func beatAt(second int64) Beat { return Beat{at(second), time.Second} }

func stepAt(name string, start, took uint64, rank uint32, shards ...uint32) *internalv1.PartStep {
	return &internalv1.PartStep{Name: name, StartUs: start * 1e6, TookUs: took * 1e6, Seat: rank, Shards: shards}
}

func leaseAt(r *Recorder, second int64, role, device string) *rppv1.Span {
	return r.Add(&rppv1.Span{Kind: Lease, Name: role, Device: device}, at(second), at(second))
}

// wantSteps checks the steps of a device, with their times in seconds. A star marks an unfinished step.
func wantSteps(t *testing.T, r *Recorder, now int64, device, want string) {
	t.Helper()
	var steps []string
	for _, s := range r.Timeline(at(now), "").Spans {
		if s.Kind == Step && s.Device == device {
			start := s.StartUs/1e6 - 1e6
			steps = append(steps, fmt.Sprintf("%s%s %d-%d", s.Name, map[bool]string{true: "*"}[s.Unfinished], start, start+s.DurationUs/1e6))
		}
	}
	if got := strings.Join(steps, ", "); got != want {
		t.Errorf("%s at second %d: %s, want %s", device, now, got, want)
	}
}

// tenSeconds is a heartbeat of a coordinator ten seconds after its grant.
func tenSeconds() *internalv1.PartSteps {
	return &internalv1.PartSteps{
		AgeUs: 10e6,
		Ended: []*internalv1.PartStep{
			stepAt(Fetch, 0, 1, 0), stepAt(Wait, 1, 0, 0), stepAt("commit-trace", 2, 3, 0, 0), stepAt("commit-trace", 4, 2, 1, 1),
			stepAt("trace", 2, 5, 0), stepAt("of nobody", 0, 9, 2, 0),
		},
		UnderWay: []*internalv1.PartStep{stepAt("evaluate", 7, 0, 1, 1), stepAt("quotient", 7, 0, 0)},
	}
}

func TestRunningLeaseShowsItsStepsUntilItsReportReplacesThem(t *testing.T) {
	var r Recorder
	lease := leaseAt(&r, 0, "prove", "a/0")
	r.Heard(lease, beatAt(10), tenSeconds(), twoParticipants)
	r.Heard(lease, beatAt(10), tenSeconds(), twoParticipants)
	wantSteps(t, &r, 11, "a/0", "fetch 0-1, prepare 1-2, trace 2-7, quotient* 7-11")

	lease.Name = "conduct"
	helper := leaseAt(&r, 3, "help", "b/0")
	r.Heard(helper, beatAt(10), &internalv1.PartSteps{AgeUs: 7e6, Ended: []*internalv1.PartStep{stepAt("forged", 0, 1, 0, 0), stepAt("prepare", 0, 1, 0)}}, twoParticipants)
	wantSteps(t, &r, 11, "a/0", "fetch 0-1, prepare 1-2, commit-trace 2-5, coordinate 5-11")
	wantSteps(t, &r, 11, "b/0", "prepare 3-4, commit-trace 4-6, coordinate 6-7, evaluate* 7-11")
	wantSteps(t, &r, 60, "b/0", "prepare 3-4, commit-trace 4-6, coordinate 6-7, evaluate* 7-13, unreported 13-60")

	End(lease, at(12), "proved")
	journal := &internalv1.Journal{Entries: []*internalv1.JournalEntry{{Name: "open", Conducted: true, AgoUs: 2e6, TookUs: 2e6}}}
	r.Reported(lease, at(12), &internalv1.PartReport{WallMs: 12e3, Journal: journal}, twoParticipants)
	r.Heard(lease, beatAt(12), tenSeconds(), twoParticipants)
	wantSteps(t, &r, 13, "a/0", "prepare 0-10, open 10-12")
}

func TestFailedLeaseKeepsItsSteps(t *testing.T) {
	for _, report := range []*internalv1.PartReport{nil, {WallMs: 10e3}} {
		var r Recorder
		lease := leaseAt(&r, 0, "prove", "a/0")
		r.Heard(lease, beatAt(10), tenSeconds(), nil)
		End(lease, at(11), "lost")
		if report != nil {
			r.Reported(lease, at(11), report, nil)
		}
		wantSteps(t, &r, 99, "a/0", "fetch 0-1, prepare 1-2, trace 2-7, quotient* 7-11")
	}
}

func TestNewLeaderLearnsWhenALeaseOfDaysBegan(t *testing.T) {
	const day = 86400
	var r Recorder
	lease := leaseAt(&r, 3*day, "prove", "a/0")
	first := &internalv1.PartSteps{AgeUs: 3 * day * 1e6, Ended: []*internalv1.PartStep{stepAt("trace", 0, 2*day, 0)}, More: true}
	r.Heard(lease, beatAt(3*day), first, nil)
	wantSteps(t, &r, 3*day, "a/0", "trace 0-172800, unreported 172800-259200")
	r.Heard(lease, beatAt(3*day), &internalv1.PartSteps{AgeUs: first.AgeUs, First: 1, Ended: []*internalv1.PartStep{stepAt("open", 2*day, day, 0)}}, nil)
	wantSteps(t, &r, 3*day, "a/0", "trace 0-172800, open 172800-259200")
	End(lease, at(3*day), "proved")
	r.Reported(lease, at(3*day), &internalv1.PartReport{WallMs: 3 * day * 1e3, StagesMs: map[string]float64{"trace": 2 * day * 1e3, "open": day * 1e3}}, nil)
	wantSteps(t, &r, 3*day, "a/0", "trace 0-172800, open 172800-259200")
}

func TestEndlessReportsKeepTheBound(t *testing.T) {
	var r Recorder
	lease := leaseAt(&r, 0, "conduct", "a/0")
	for i := range uint32(2 * MaxSpans) {
		step := stepAt("grind", uint64(i), 1<<40, 0, 0)
		r.Heard(lease, beatAt(int64(i)), &internalv1.PartSteps{AgeUs: uint64(i) * 1e6, First: i, Ended: []*internalv1.PartStep{step}, UnderWay: []*internalv1.PartStep{step}}, twoParticipants)
	}
	now := at(2 * MaxSpans)
	leaseAt(&r, 2*MaxSpans, "prove", "c/0")
	line := r.Timeline(now, "")
	if r.liveCount > MaxSpans || len(line.Spans) > MaxSpans || line.Dropped == 0 || len(r.Leases(now).Spans) != 2 {
		t.Errorf("%d steps are kept, %d spans are shown, and %d were dropped", r.liveCount, len(line.Spans), line.Dropped)
	}
	for _, s := range line.Spans {
		if s.StartUs < lease.StartUs || s.StartUs+s.DurationUs > now.UnixMicro() {
			t.Fatalf("%v lies outside its lease", s)
		}
	}
}

func TestWarmUpStaysInTheTimelineOnlyIfItsResultIsNotUsed(t *testing.T) {
	first, second := stepAt("commit-trace", 4, 0, 1, 7), stepAt("evaluate", 8, 0, 1, 7)
	first.Moved, second.Moved = "stolen", "stolen"
	for want, ended := range map[string][]*internalv1.PartStep{
		"warm-up 4-8, evaluate* 8-9":      nil,
		"commit-trace 4-8, evaluate* 8-9": {stepAt("commit-trace", 4, 4, 1, 7)},
	} {
		var r Recorder
		lease := leaseAt(&r, 0, "conduct", "a/0")
		for _, now := range []int64{5, 6} {
			r.Heard(lease, beatAt(now), &internalv1.PartSteps{AgeUs: uint64(now) * 1e6, UnderWay: []*internalv1.PartStep{first}}, twoParticipants)
		}
		wantSteps(t, &r, 6, "b/0", "commit-trace* 4-6")
		r.Heard(lease, beatAt(9), &internalv1.PartSteps{AgeUs: 9e6, Ended: ended, UnderWay: []*internalv1.PartStep{second}}, twoParticipants)
		wantSteps(t, &r, 9, "b/0", want)
	}
}

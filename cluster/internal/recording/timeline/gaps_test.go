package timeline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestStepsCoverEveryLease(t *testing.T) {
	split := &internalv1.Journal{Entries: []*internalv1.JournalEntry{
		{Name: "open", Conducted: true, AgoUs: 300e3, TookUs: 100e3},
		{Name: "open", Conducted: true, Seat: 1, AgoUs: 300e3, TookUs: 200e3},
		{Name: "fold", Conducted: true, AgoUs: 100e3, TookUs: 50e3},
	}}
	for want, report := range map[string]*internalv1.PartReport{
		"network 20, fetch 700, wait 180, prepare 157, trace 43, open 300": {WallMs: 500, StagesMs: map[string]float64{"trace": 43, "open": 300, Fetch: 700, Wait: 180}},
		"wait 900, prepare 200, open 300":                                  {WallMs: 500, StagesMs: map[string]float64{"open": 300}},
		"fetch 900, compute 500":                                           {WallMs: 500, StagesMs: map[string]float64{Fetch: 1e12, Wait: 0}},
		"compute 1400":                                                     {},
		"unreported 1400":                                                  nil,

		"wait 1000, prepare 100, open 100, coordinate 100, fold 50, coordinate 50": {WallMs: 400, Journal: split},
	} {
		var r Recorder
		began := time.Unix(100, 0)
		now := began.Add(1400 * time.Millisecond)
		lease := r.Add(&rppv1.Span{Kind: Lease, Device: "a/0"}, began, began)
		if report != nil {
			End(lease, now, "proved")
			r.Reported(lease, now, report, []*internalv1.Seat{{Device: "a/0"}, {Device: "b/0"}})
		}
		var steps []string
		at := began.UnixMicro()
		for _, s := range r.Timeline(now, "not reported").Spans {
			if s.Kind == Step && s.Device == "a/0" {
				if s.StartUs != at {
					t.Errorf("%s: %s begins at %d, want %d", want, s.Name, s.StartUs, at)
				}
				steps, at = append(steps, fmt.Sprint(s.Name, " ", s.DurationUs/1000)), s.StartUs+s.DurationUs
			}
		}
		if got := strings.Join(steps, ", "); got != want || at != now.UnixMicro() {
			t.Errorf("%s, until %d; want %s", got, at, want)
		}
	}
}

func TestGapsKeepTheBound(t *testing.T) {
	var r Recorder
	for i := range int64(MaxSpans - 1) {
		r.Add(&rppv1.Span{Kind: Lease, Device: "a/0", Outcome: "lost"}, time.Unix(i, 0), time.Unix(i+1, 0))
	}
	if line := r.Timeline(time.Unix(MaxSpans, 0), ""); len(line.Spans) != MaxSpans || line.Dropped != MaxSpans-2 {
		t.Errorf("%d spans, %d dropped", len(line.Spans), line.Dropped)
	}
}

func TestRoundingLeavesNoGaps(t *testing.T) {
	var r Recorder
	began, now := time.Unix(100, 700), time.Unix(101, 300)
	lease := r.Add(&rppv1.Span{Kind: Lease, Device: "a/0"}, began, began)
	End(lease, now, "proved")
	r.Reported(lease, now.Add(5*time.Microsecond), &internalv1.PartReport{WallMs: 500.0007, StagesMs: map[string]float64{
		Fetch: 7.0009, Wait: 3.0006, "trace": 43.0007, "lookup": 1.0008, "open": 300.0009,
	}}, nil)
	var names []string
	for _, s := range r.Timeline(now, "").Spans[1:] {
		names = append(names, s.Name)
	}
	if got, want := strings.Join(names, " "), "network fetch wait prepare trace lookup open"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

package status

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/load"
)

var start = time.Unix(1e9, 0)

func TestSampleCoversItsInterval(t *testing.T) {
	var k Samples
	k.Observe([]load.Line{{Job: &load.Job{Outcome: load.Released, Latency: 9e6}}})
	k.Discard()
	lines := []load.Line{{Shed: &load.Shed{Count: 1}}, {Job: &load.Job{Outcome: load.Failed, Latency: 1e6}}}
	for i := range 100 {
		lines = append(lines, load.Line{Job: &load.Job{Outcome: load.Released, Latency: load.MS(100 - i)}})
	}
	k.Observe(lines)
	k.Sample(start, &rppv1.Queue{Waiting: 7, Running: 2, Refused: 3})
	later := start.Add(samplePause)
	k.Sample(later, &rppv1.Queue{Refused: 8})
	want := &rppv1.History{EveryMs: 10_000, Samples: []*rppv1.HistorySample{
		{AtMs: start.UnixMilli(), Waiting: 7, Running: 2, Released: 100, Refused: 3, LatencyP50Ms: 50, LatencyP95Ms: 95},
		{AtMs: later.UnixMilli(), Refused: 5},
	}}
	if got := k.After(later, 0); !proto.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if got := k.After(later, start.UnixMilli()).Samples; len(got) != 1 || got[0].Refused != 5 {
		t.Errorf("after the first sample: %v", got)
	}
}

func TestKeepsOneHourAndIsBounded(t *testing.T) {
	var k, copied Samples
	now := start
	for range 3 * samplesMax {
		now = now.Add(samplePause)
		k.Sample(now, &rppv1.Queue{})
		copied.Merge(now, k.After(now, copied.Latest(now)))
	}
	copied.Merge(now, k.After(now, 0))
	if h := k.After(now, 0); len(h.Samples) != 361 || !proto.Equal(h, copied.After(now, 0)) {
		t.Errorf("%d samples, and %d in the copy; want 361", len(h.Samples), len(copied.samples))
	}
	flood := &rppv1.History{}
	for i := range int64(10 * samplesMax) {
		flood.Samples = append(flood.Samples, &rppv1.HistorySample{AtMs: now.UnixMilli() - i})
	}
	if k.Merge(now, flood); len(k.samples) != samplesMax {
		t.Errorf("%d samples, want %d", len(k.samples), samplesMax)
	}
}

func TestRecoversFromAClockThatWasAhead(t *testing.T) {
	var k Samples
	k.Sample(start.Add(24*time.Hour), &rppv1.Queue{})
	if latest := k.Latest(start); latest != 0 {
		t.Errorf("a sample of the future, %d, would stop the copying", latest)
	}
}

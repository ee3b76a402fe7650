package capacity

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/prover/usercircuit/shapetest"
)

// fastKind proves much faster than any link delivers the traces, as a GPU does.
const fastKind = "[[kind]]\nname = 'fast'\ncount = 1\nthreads = 16\nsplits = false\ntime.registered.fixed = '1ms'\n[limits]\nqueue_wait = '1h'\n"

func hasNote(notes []string, text string) bool {
	return slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, text) })
}

func TestAFastDeviceWaitsForItsTraces(t *testing.T) {
	for link, wantMS := range map[float64]float64{1e9: 10_000, 10e9: 1000, 100e9: 1000, 0: 1000} {
		c := circuitOf(t, shapetest.A)
		c.TraceBytes, c.Link = 1e9, link
		s := must(Size(circuitQuestion(c, fastKind, 0), 500))
		near(t, fmt.Sprintf("the latency at %g bit/s", link), s.Kinds[0].Points[0].Latency, wantMS, 0.01)
		near(t, fmt.Sprintf("the feed at %g bit/s", link), s.Circuit.Feed, wantMS, 1e-6)
		if s.Wanted != nil || !hasNote(s.Notes, "The network limits kind fast") || hasNote(s.Notes, "best case") != (link == 0) {
			t.Errorf("at %g bit/s: %+v", link, s)
		}
	}
}

// The traces of a job take half a second on the worker's link, so one device cannot finish four jobs a second.
func TestTheLinkBoundsTheThroughput(t *testing.T) {
	for _, attached := range []bool{true, false} {
		c := circuitOf(t, shapetest.A)
		c.TraceBytes, c.Attached, c.Link = 62_500_000, attached, 1e9/feedShare
		q := circuitQuestion(c, fastKind, 1e9)
		q.Load = must(q.Circuit.AddTo(nil, "4/s", 50*time.Second, 1))
		got := must(newStudy(t.Context(), q)).runs([]int{1}, ofService, 1)[0].classes[all]
		near(t, fmt.Sprintf("the p95 if attached is %v", attached), got.P95, 0.95*50e3, 0.1)
	}
}

// The recorded jobs have 1 GB of attached traces, which took two seconds to arrive.
func TestRecordedJobsKeepTheirFeedOnAFasterKind(t *testing.T) {
	r := past()
	r.Fleets[0].Devices[0].Threads, r.Fleets[0].Devices[1].Threads = 16, 16
	for i := range r.Jobs {
		j := &r.Jobs[i]
		j.Key, j.Cells, j.Split.AttachedBytes = "registered/koalabear/keccak", 3e9, 1e9
		j.Attempts[0].Transit = 2000
		j.Latency += 1980
	}
	for link, wantMS := range map[float64]float64{0: 2080, 10e9: 1080} {
		q := question(r, fastKind)
		q.Link = link
		s := must(Simulate(t.Context(), q))
		near(t, fmt.Sprintf("the p95 at %g bit/s", link), s.Fleet.All.P95.Value, wantMS, 0.01)
		near(t, "the p95 of the recorded fleet", s.Model.SimulatedP95, 3600+2080, 0.01)
	}
}

// The recorded jobs have 15 MB of attached traces, whose 15 ms are part of their transit time of 20 ms.
func TestASmallRecordedFeedCountsOnce(t *testing.T) {
	r := past()
	r.Fleets[0].Devices[0].Threads, r.Fleets[0].Devices[1].Threads = 16, 16
	for i := range r.Jobs {
		j := &r.Jobs[i]
		j.Key, j.Cells, j.Split.AttachedBytes = "registered/koalabear/keccak", 3e9, 15e6
	}
	s := must(Simulate(t.Context(), question(r, fastKind)))
	near(t, "the p95", s.Fleet.All.P95.Value, 101, 0.01)
}

// The download takes half a second, and the recorded delays of 100 ms include only the traces of the recorded jobs.
func TestRecordedDelaysCoverOnlyTheRecordedDownloads(t *testing.T) {
	for recordedBytes, wantMS := range map[uint64]float64{0: 601, 31_250_000: 351, 62_500_000: 101} {
		c := circuitOf(t, shapetest.A)
		c.TraceBytes, c.Attached = 62_500_000, false
		q := circuitQuestion(c, fastKind, 1e9)
		q.Rates = past()
		for i := range q.Rates.Jobs {
			q.Rates.Jobs[i].Split.StoredBytes = recordedBytes
		}
		s := must(Size(q, 1000))
		near(t, fmt.Sprintf("the latency after jobs of %d bytes", recordedBytes), s.Kinds[0].Points[0].Latency, wantMS, 0.01)
	}
}

func TestWithoutARecordingTheLimitsAreThoseOfANewCluster(t *testing.T) {
	burst := must(Generate("pruning=1200/s", time.Second, 1))
	measurement := &load.Recording{Fleets: []load.Fleet{{
		Devices: []load.Device{{Name: "local/0", Kernels: "cpu", Threads: 1}},
		Limits:  load.Limits{QueueJobs: 10_000, TenantJobs: 5000, QueueWait: 30e3, SplitMax: 16, SplitCells: 1 << 23, SplitBytes: 125e6},
	}}}
	generous := new(*burst)
	generous.Fleets = past().Fleets
	generous.Fleets[0].Limits.TenantJobs = 2000
	for name, c := range map[string]struct {
		load, rates *load.Recording
		wantRefused float64
	}{
		"no rates":                          {burst, burst, 1.0 / 6},
		"a measurement of an older release": {burst, measurement, 1.0 / 6},
		"a cluster's load":                  {generous, measurement, 0},
	} {
		q := question(c.load, typedKind("x", "1s", "[limits]; queue_wait = '1h'"))
		q.Rates = c.rates
		got := refused(all).median(must(newStudy(t.Context(), q)).runs([]int{1}, ofService, 1))
		near(t, name+": the refused share", got, c.wantRefused, 0.02)
	}
}

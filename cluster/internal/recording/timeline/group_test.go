package timeline_test

import (
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/internal/recording/timeline/timelinetest"
)

// groupTimeline has compared attempts of the largest group and a release. It returns the number of journal entries too.
func groupTimeline(t *testing.T, attempts int) (_ *rppv1.Timeline, entries int) {
	var r timeline.Recorder
	now := time.Unix(1e9, 0)
	for range attempts {
		end, n := timelinetest.Attempt(&r, now, true)
		now, entries = end, entries+n
	}
	r.Add(&rppv1.Span{Kind: timeline.Release}, now, now)
	stored, err := timeline.Encode(r.Timeline(now, ""))
	if err != nil {
		t.Fatal(err)
	}
	line, err := timeline.Decode(stored)
	if err != nil {
		t.Fatal(err)
	}
	return line, entries
}

func count(line *rppv1.Timeline) (kinds map[string]int, shards int) {
	kinds = map[string]int{}
	for _, s := range line.Spans {
		kinds[s.Kind]++
		shards += len(s.Shards)
	}
	return kinds, shards
}

func TestTwoAttemptsOfTheLargestGroupFit(t *testing.T) {
	line, entries := groupTimeline(t, 2)
	if kinds, shards := count(line); entries < 2*3300 || line.Dropped > 0 || shards != entries || kinds[timeline.Lease] != 2*timelinetest.Participants {
		t.Errorf("%v with %d of %d journal entries, and %d spans dropped", kinds, shards, entries, line.Dropped)
	}
}

func TestStepsNeverDisplaceLeases(t *testing.T) {
	const attempts = 8
	line, _ := groupTimeline(t, attempts)
	kinds, _ := count(line)
	if len(line.Spans) > timeline.MaxSpans || line.Dropped == 0 || kinds[timeline.Lease] != attempts*timelinetest.Participants || kinds[timeline.Release] != 1 {
		t.Errorf("%v, and %d spans dropped", kinds, line.Dropped)
	}
}

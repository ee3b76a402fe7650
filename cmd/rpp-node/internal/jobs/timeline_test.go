package jobs

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
)

// comparedGroup is the timeline of a group with two shards for each device, in which the last device is the slowest.
func comparedGroup(devices uint32) *rppv1.Timeline {
	line, at := &rppv1.Timeline{}, int64(0)
	each := func(span func(rank uint32) *rppv1.Span) {
		for rank := range devices {
			s := span(rank)
			s.Device, s.StartUs = fmt.Sprintf("w%d/0", rank), at
			line.Spans = append(line.Spans, s)
		}
	}
	each(func(rank uint32) *rppv1.Span {
		return &rppv1.Span{Kind: "lease", Name: []string{"conduct", "help"}[min(rank, 1)], Outcome: "ended", Reason: "split"}
	})
	names := strings.Fields("commit-trace commit-random open" + strings.Repeat(" commit-fold fold", 25) + strings.Repeat(" compare", 53))
	for _, name := range names {
		each(func(rank uint32) *rppv1.Span {
			owner := rank
			if name == "compare" {
				owner = (rank + 1) % devices
			}
			return &rppv1.Span{Kind: "step", Name: name, Shards: []uint32{2 * owner, 2*owner + 1}, DurationUs: 100 * int64(rank+1)}
		})
		at += 2000
		each(func(uint32) *rppv1.Span { return &rppv1.Span{Kind: "step", Name: "coordinate", DurationUs: 1000} })
		if at += 1000; name == "commit-trace" {
			line.Spans = append(line.Spans, &rppv1.Span{Kind: "step", Name: name, Device: "w0/0", StartUs: at, DurationUs: 100, Shards: []uint32{3}, Reason: "stolen"})
		}
	}
	line.Spans = append(line.Spans, &rppv1.Span{Kind: "lease", Name: "prove", Device: "w1/0", StartUs: at}, &rppv1.Span{Kind: "step", Name: "open", Device: "w1/0", StartUs: at})
	return line
}

func checkPrinted(t *testing.T, line *rppv1.Timeline, lines int, patterns ...string) {
	t.Helper()
	jobplan.Describe(line)
	var out bytes.Buffer
	if err := printTimeline(&out, line); err != nil || strings.Count(out.String(), "\n") != lines {
		t.Errorf("%v, want %d lines:\n%s", err, lines, &out)
	}
	for _, p := range patterns {
		if !regexp.MustCompile("(?m)" + strings.ReplaceAll(p, " ", " +")).Match(out.Bytes()) {
			t.Errorf("want %q in\n%s", p, &out)
		}
	}
}

func TestTimelineOfALargeGroupFitsAScreen(t *testing.T) {
	line := comparedGroup(16)
	line.Dropped = 7
	checkPrinted(t, line, 26,
		`w0/0 coordinator 0-1, 3 - ended \(split\)`, `w15/0 helper 30-31 `, `w0/0 commit-trace 3 - stolen$`,
		`1\.6 16 devices commit-quotient 0-31 - slowest: w15/0$`, `80\.0 16 devices fold 0-31 `, `16 devices compare 0-31 `,
		`w1/0 open - `, `^the timeline is full, so 7 spans are missing$`)
}

func TestTimelineOfAPairShowsEachDevice(t *testing.T) {
	checkPrinted(t, comparedGroup(2), 26, `w0/0 fold 0-1 `, `w1/0 fold 2-3 `, `w0/0 commit-trace 3 - stolen$`)
}

package jobs

import (
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cmd/rpp-node/internal/output"
)

const joinDecision = "registered, split over 2 devices: 1 device joined the running proof, whose predicted remaining time fell from 9s to 6s"

func TestSharesCountOnlyTheAttemptThatProved(t *testing.T) {
	line := &rppv1.Timeline{Spans: []*rppv1.Span{
		{Kind: "lease", Name: "conduct", Device: "lost/0", DurationUs: 1e6, Outcome: "lost"},
		{Kind: "step", Name: "open", Device: "lost/0", DurationUs: 1e5, Shards: []uint32{0, 1, 2, 3}},
		{Kind: "lease", Name: "conduct", Device: "w1/0", StartUs: 2e6, DurationUs: 9e6, Outcome: "proved"},
		{Kind: "step", Name: "open", Device: "w1/0", StartUs: 3e6, DurationUs: 3e6, Shards: []uint32{0, 1, 2}},
		{Kind: "lease", Name: "help", Device: "w2/0", StartUs: 5e6, DurationUs: 6e6, Reason: joinDecision},
		{Kind: "step", Name: "open", Device: "w2/0", StartUs: 6e6, DurationUs: 1e6, Shards: []uint32{3}, Reason: "stolen"},
		{Kind: "step", Name: "fold", Device: "w2/0", StartUs: 7e6, DurationUs: 1e6, Shards: []uint32{3}, Unfinished: true},
		{Kind: "step", Name: "compare", Device: "w2/0", StartUs: 8e6, DurationUs: 1e6, Shards: []uint32{0, 1, 2}},
		{Kind: "step", Name: "grind", Device: "w2/0", StartUs: 9e6, DurationUs: 1e6, Shards: []uint32{0, 1, 2, 3}},
		{Kind: "lease", Name: "prove", Device: "w3/0", StartUs: 12e6},
	}}
	jobplan.Describe(line)
	var out strings.Builder
	if err := printShares(&out, line); err != nil {
		t.Fatal(err)
	}
	words := strings.Join(strings.Fields(out.String()), " ")
	for _, want := range []string{"w1/0 coordinator", "75 % 0-2 - - w2/0 helper 3", "25 % 3 3 split over 2 devices", "from 9s to 6s"} {
		if !strings.Contains(words, want) || strings.Contains(words, "lost/0") {
			t.Errorf("want %q, and no earlier attempt, in\n%s", want, &out)
		}
	}
	out.Reset()
	line.Spans[2].Name = "prove"
	jobplan.Describe(line)
	if err := printShares(&out, line); err != nil || out.Len() > 0 {
		t.Errorf("%v; a proof that was not split has the shares\n%s", err, &out)
	}
}

func TestUnknownWorkersAreNotShownAsOneWorker(t *testing.T) {
	job := &rppv1.Job{State: rppv1.JobState_JOB_STATE_RELEASED, Spec: &rppv1.Spec{}, Attempts: 1, Workers: 1, WorkersUnknown: "the leader has changed"}
	var out strings.Builder
	if err := printJob(&out, job, nil, true); err != nil {
		t.Fatal(err)
	}
	words := strings.Join(strings.Fields(out.String()), " ")
	if !strings.Contains(words, "split unknown: the leader has changed") || !strings.Contains(words, "attempts unknown") {
		t.Error(&out)
	}
}

func TestProgressShowsThatAWorkerJoins(t *testing.T) {
	job := &rppv1.Job{State: rppv1.JobState_JOB_STATE_RUNNING, Device: "w1/0", Decision: "registered; not split: no idle device can help"}
	alone := jobNote(job, false)
	job.Decision = joinDecision
	if joined := jobNote(job, false); strings.Contains(alone, "split") || !strings.Contains(joined, "1 device joined") {
		t.Errorf("the progress is %q, and then %q", alone, joined)
	}
}

func TestRunOfStolenShardsHasOneRow(t *testing.T) {
	var spans []*rppv1.Span
	for shard, device := range []string{"b/0", "c/0", "b/0", "b/0"} {
		spans = append(spans, &rppv1.Span{Kind: "step", Name: "commit-trace", Device: device, Reason: "stolen", StartUs: int64(shard), DurationUs: 1, Shards: []uint32{uint32(shard)}})
	}
	if rows := summariseGroups(spans); len(rows) != 3 || output.Shards(rows[1].Shards) != "0, 2-3" || rows[1].DurationUs != 4 {
		t.Errorf("the rows are %v", rows)
	}
}

func TestRequestWithSeveralSpansCountsOnce(t *testing.T) {
	stolen := &rppv1.Span{Kind: "step", Name: "open", Device: "b/0", Reason: "stolen", DurationUs: 7, Shards: []uint32{0}}
	own := &rppv1.Span{Kind: "step", Name: "open", Device: "b/0", DurationUs: 7, Shards: []uint32{1}}
	if rows := summariseGroups([]*rppv1.Span{stolen, own}); rows[0].DurationUs != 7 {
		t.Errorf("the rows are %v", rows)
	}
}

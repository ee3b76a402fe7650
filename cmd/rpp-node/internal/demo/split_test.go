package demo

import (
	"bytes"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/state/jobplan"
)

func TestSplitIsToldFromTheTimeline(t *testing.T) {
	group := []*rppv1.Span{{Kind: "lease", Name: "conduct", Device: "a/0", Reason: "split"}, {Kind: "lease", Name: "help", Device: "b/0"}}
	step := func(device, moved string, shards ...uint32) *rppv1.Span {
		return &rppv1.Span{Kind: "step", Name: "commit-trace", Device: device, Reason: moved, Shards: shards}
	}
	const head, slow = "the proof of registered/fibonacci was split into 4 shards; its timeline shows:\n", "; the demo paused it for 250.0 ms\n"
	const stolen = "  a/0 stole shard 3 from b/0, in the step commit-trace\n"
	for want, spans := range map[string][]*rppv1.Span{
		head + "  a/0 computed shards 0-1, 3\n  b/0 computed shard 2" + slow + stolen: append(group,
			step("a/0", "", 0), step("b/0", "", 2), step("a/0", "", 1), step("a/0", "stolen", 3), step("a/0", "", 0, 1, 3)),
		head + "  a/0 computed shards 0-3\n  b/0 computed no shard" + slow + stolen + "  a/0 took over the overdue shard 2 from b/0, in the step commit-trace\n": append(group,
			step("a/0", "", 0, 1), step("a/0", "stolen", 3), step("a/0", "hedged", 2)),
		"the timeline of registered/fibonacci shows no split this time: no idle device\n": {
			{Kind: "lease", Name: "prove", Device: "a/0", Reason: "no idle device"}, step("a/0", ""),
		},
		"the timeline of registered/fibonacci shows no split this time: the leader changed while the job ran\n": nil,
	} {
		var out bytes.Buffer
		line := &rppv1.Timeline{Spans: spans}
		jobplan.Describe(line)
		s := splitOf(line)
		s.Paused, s.PausedMS = "b/0", 250
		if s.print(&out); out.String() != want {
			t.Errorf("got\n%swant\n%s", &out, want)
		}
	}
}

func TestOnlyTheWorkersOwnStealsAreCounted(t *testing.T) {
	s := demoSplit{Moves: []demoMove{
		{Shard: 1, How: "stolen", To: "b/0"}, {Shard: 1, How: "stolen", To: "a/0"}, {Shard: 1, How: "stolen", To: "b/0"},
		{Shard: 2, How: "hedged", To: "b/0"}, {Shard: 3, How: "stolen", To: "b/0"}, {Shard: 4, How: "stolen", To: "bb/0"},
	}}
	if got := s.stolenBy("b"); got != 2 {
		t.Errorf("%d shards, want 2", got)
	}
}

func TestCircuitIsLargeEnoughToBeSplit(t *testing.T) {
	if least := config.Default().Limits.SplitCells; circuitCells < least {
		t.Errorf("%d cells, want at least %d", circuitCells, least)
	}
}

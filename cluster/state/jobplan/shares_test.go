package jobplan

import (
	"fmt"
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func leaseSpan(name, device string, from, until int64, outcome string) *rppv1.Span {
	return &rppv1.Span{Kind: "lease", Name: name, Device: device, StartUs: from, DurationUs: until - from, Outcome: outcome}
}

func stepSpan(name, device string, at int64, moved string, shards ...uint32) *rppv1.Span {
	return &rppv1.Span{Kind: "step", Name: name, Device: device, StartUs: at, DurationUs: 1, Reason: moved, Shards: shards}
}

func unfinished(step *rppv1.Span) *rppv1.Span {
	step.Unfinished = true
	return step
}

// describedLeases has each lease's device, computed shards, stolen shards and share.
func describedLeases(spans []*rppv1.Span) (list []string) {
	for _, s := range spans {
		if s.Kind != "lease" {
			continue
		}
		text := fmt.Sprint(s.Device, " ", s.ComputedShards, s.StolenShards)
		if s.Share != nil {
			text += fmt.Sprint(" ", *s.Share)
		}
		if s.Unneeded {
			text += " unneeded"
		}
		list = append(list, text)
	}
	return list
}

func TestDescribeCreditsEachLeaseWithItsShards(t *testing.T) {
	for name, c := range map[string]struct {
		spans []*rppv1.Span
		want  []string
	}{
		"nonces, checks of masks and comparisons are no work on shards": {[]*rppv1.Span{
			leaseSpan("conduct", "a", 0, 10, "proved"), leaseSpan("help", "b", 0, 10, "helped"), leaseSpan("help", "c", 1, 10, "helped"),
			stepSpan("commit-trace", "a", 1, "", 0), stepSpan("commit-trace", "a", 2, "", 1), stepSpan("commit-trace", "b", 2, "", 3), stepSpan("commit-trace", "c", 2, "stolen", 2),
			stepSpan("confirm", "b", 3, "", 0), stepSpan("confirm", "c", 3, "", 0),
			stepSpan("grind", "a", 4, "", 0), stepSpan("grind", "b", 4, "hedged", 1, 2), stepSpan("grind", "c", 4, "", 3),
			stepSpan("compare", "b", 5, "", 0, 1, 2),
		}, []string{"a [0 1] [] 0.5", "b [3] [] 0.25", "c [2] [2] 0.25"}},
		"a new attempt without a takeover": {[]*rppv1.Span{
			leaseSpan("conduct", "a", 0, 5, "lost"), leaseSpan("help", "b", 0, 5, "orphaned"),
			stepSpan("commit-trace", "a", 1, "", 0), stepSpan("commit-trace", "b", 1, "", 1), unfinished(stepSpan("open", "b", 3, "stolen", 0)),
			leaseSpan("conduct", "b", 5, 10, "proved"), stepSpan("open", "b", 6, "inherited", 0), stepSpan("open", "b", 7, "", 1),
		}, []string{"a [0] []", "b [1] []", "b [0 1] [] 1"}},
		"a share follows the time, and a request with several spans counts once": {[]*rppv1.Span{
			leaseSpan("conduct", "a", 0, 10, "proved"), leaseSpan("help", "b", 0, 10, "helped"),
			stepSpan("commit-trace", "a", 1, "", 0), stepSpan("commit-trace", "a", 1, "stolen", 1, 2), stepSpan("commit-trace", "b", 1, "", 3),
		}, []string{"a [0 1 2] [1 2] 0.5", "b [3] [] 0.5"}},
		"a helper whose report came after the release": {[]*rppv1.Span{
			leaseSpan("conduct", "a", 0, 5, "proved"), leaseSpan("help", "b", 0, 6, "revoked: the job has ended"),
			stepSpan("open", "a", 1, "", 0), stepSpan("open", "b", 1, "", 1),
		}, []string{"a [0] [] 0.5", "b [1] [] 0.5"}},
		"a hedge that lost to the split": {[]*rppv1.Span{
			leaseSpan("conduct", "a", 0, 5, "proved"), stepSpan("open", "a", 1, "", 0),
			leaseSpan("prove", "c", 1, 5, "revoked: another attempt has proved the job"), stepSpan("open", "c", 2, "", 0),
		}, []string{"a [0] [] 1", "c [] [] unneeded"}},
		"a steal that is under way": {[]*rppv1.Span{
			leaseSpan("conduct", "a", 0, 5, ""), stepSpan("commit-trace", "a", 1, "", 0),
			unfinished(stepSpan("commit-trace", "b", 2, "stolen", 1)), leaseSpan("help", "b", 3, 5, ""),
		}, []string{"a [0] [] 1", "b [] [1] 0"}},
		"a helper that came too late": {[]*rppv1.Span{
			leaseSpan("conduct", "a", 0, 5, "proved"), stepSpan("open", "a", 1, "", 0, 1), leaseSpan("help", "b", 4, 6, "revoked: the job has ended"),
		}, []string{"a [0 1] [] 1", "b [] [] 0 unneeded"}},
		"a whole proof after a crash": {[]*rppv1.Span{
			leaseSpan("prove", "a", 0, 1, "crashed"), leaseSpan("prove", "b", 1, 2, "proved"),
		}, []string{"a [] []", "b [] []"}},
	} {
		for range 2 { // A command describes what the leader has already described.
			Describe(&rppv1.Timeline{Spans: c.spans})
			if got := describedLeases(c.spans); !slices.Equal(got, c.want) {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	}
}

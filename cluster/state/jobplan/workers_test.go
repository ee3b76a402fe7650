package jobplan

import (
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestWorkersNamesTheAttemptThatMadeTheProof(t *testing.T) {
	lease := func(name, device string, from, to int64, outcome string) *rppv1.Span {
		return &rppv1.Span{Kind: "lease", Name: name, Device: device, StartUs: from, DurationUs: to - from, Outcome: outcome}
	}
	failed := func(later ...*rppv1.Span) []*rppv1.Span {
		return append([]*rppv1.Span{lease("conduct", "a/0", 0, 10, "crashed"), lease("help", "b/0", 0, 10, "orphaned"), lease("help", "c/0", 0, 10, "orphaned")}, later...)
	}
	takeover := lease("conduct", "b/0", 10, 20, "proved")
	takeover.TookOver = true
	storedEarlier := lease("conduct", "b/0", 10, 20, "proved")
	storedEarlier.Reason = "the coordinator is lost: the helpers continue with the results that they have"
	for name, c := range map[string]struct {
		spans []*rppv1.Span
		want  string
	}{
		"no attempt":                       {nil, ""},
		"a group that failed":              {failed(), "a b c"},
		"a whole proof after that":         {failed(lease("prove", "d/0", 5, 20, "proved")), "d"},
		"a new group after that":           {failed(lease("conduct", "b/0", 10, 20, "proved"), lease("help", "c/0", 10, 20, "helped")), "b c"},
		"a takeover":                       {failed(takeover, lease("help", "c/0", 10, 20, "helped")), "b a c"},
		"a takeover that 0.9.0 has stored": {failed(storedEarlier), "b a c"},
		"a late helper with two devices, and a hedge that lost": {[]*rppv1.Span{
			lease("conduct", "a/0", 0, 10, "proved"), lease("help", "b/0", 3, 10, "helped"), lease("help", "b/1", 3, 10, "helped"), lease("prove", "c/0", 8, 10, "cancelled"),
		}, "a b"},
		"a hedge that finished second":   {[]*rppv1.Span{lease("prove", "a/0", 0, 10, "proved"), lease("prove", "b/0", 5, 11, "proved"), {Kind: "release", StartUs: 10}}, "a"},
		"a hedge that finished first":    {[]*rppv1.Span{lease("prove", "a/0", 0, 11, "proved"), lease("prove", "b/0", 5, 10, "proved"), {Kind: "release", StartUs: 10}}, "b"},
		"a proof after a rejected proof": {[]*rppv1.Span{lease("prove", "a/0", 0, 4, "proved"), lease("prove", "b/0", 5, 10, "proved"), {Kind: "release", StartUs: 10}}, "b"},
	} {
		if got := strings.Join(WorkersIn(&rppv1.Timeline{Spans: c.spans}, "").Names, " "); got != c.want {
			t.Errorf("%s: the workers are %q, want %q", name, got, c.want)
		}
	}
}

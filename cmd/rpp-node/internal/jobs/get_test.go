package jobs

import (
	"context"
	"strings"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/client/caller"
)

// oneAnswer answers every Get in the same way.
type oneAnswer struct {
	rppv1connect.JobServiceClient
	resp *rppv1.GetResponse
}

func (a oneAnswer) Get(context.Context, *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	return a.resp, nil
}

func TestFiguresUnderALeaderOfTheLastRelease(t *testing.T) {
	takeover := []*rppv1.Span{
		{Kind: "lease", Name: "conduct", Device: "a/0", DurationUs: 2e6, Outcome: "lost"},
		{Kind: "lease", Name: "help", Device: "b/0", DurationUs: 2e6, Outcome: "orphaned"},
		{Kind: "step", Name: "open", Device: "a/0", DurationUs: 1e6, Shards: []uint32{0}},
		{Kind: "step", Name: "open", Device: "b/0", DurationUs: 1e6, Shards: []uint32{1}},
		{
			Kind: "lease", Name: "conduct", Device: "b/0", StartUs: 3e6, DurationUs: 2e6, Outcome: "proved",
			Reason: "the coordinator is lost: the helpers continue with the results that they have",
		},
		{Kind: "step", Name: "fold", Device: "b/0", StartUs: 3e6, DurationUs: 2e6, Shards: []uint32{0, 1}},
	}
	for name, c := range map[string]struct {
		workers uint32
		line    *rppv1.Timeline
		want    []string
	}{
		"a takeover":           {1, &rppv1.Timeline{Spans: takeover}, []string{"split over 2 workers", " 75 % ", " 25 % "}},
		"only the later group": {1, &rppv1.Timeline{Spans: takeover[4:]}, []string{"split unknown: the leader has changed"}},
		"no timeline":          {0, nil, []string{"split unknown: no reachable voter"}},
	} {
		job := &rppv1.Job{State: rppv1.JobState_JOB_STATE_RELEASED, Spec: &rppv1.Spec{}, Workers: c.workers}
		leader := oneAnswer{resp: &rppv1.GetResponse{Job: job, Timeline: c.line}}
		resp, err := Get(t.Context(), &caller.Caller{Client: &api.Client{Jobs: leader}}, &rppv1.GetRequest{Timeline: true})
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := printJob(&out, resp.Job, resp.Timeline, false); err != nil {
			t.Fatal(err)
		}
		for _, want := range c.want {
			if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
				t.Errorf("%s: %q is missing from\n%s", name, want, &out)
			}
		}
	}
}

package local

import (
	"slices"
	"testing"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
)

// Two tenants share a job and see no key of each other's, by asking or by searching. A page can be had again.
func TestListShowsOwnKeys(t *testing.T) {
	ctx, w := shared(t)
	one, other, both := w.validator(ctx, t, "lister"), w.validator(ctx, t, "neighbour"), w.witness(t)
	submit := func(c *caller.Caller, witness []byte, key string) {
		resp, err := c.Jobs.Submit(ctx, connect.NewRequest(&rppv1.SubmitRequest{Family: "pruning", Witness: witness, IdempotencyKey: key}))
		if err == nil {
			_, err = watch(ctx, c, resp.Msg.Job.Id)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	list := func(req *rppv1.ListRequest, want ...string) (page string) {
		resp, err := one.Jobs.List(ctx, connect.NewRequest(req))
		if err != nil {
			t.Fatal(err)
		}
		var keys []string
		for _, j := range resp.Msg.Jobs {
			for _, s := range j.Subscriptions {
				keys = append(keys, s.IdempotencyKey)
			}
		}
		if !slices.Equal(keys, want) {
			t.Errorf("%v: %q, want %q", req, keys, want)
		}
		return resp.Msg.Page
	}
	submit(other, both, "secret")
	submit(one, both, "Mine")
	page := list(&rppv1.ListRequest{Search: "mIN"}, "Mine")
	list(&rppv1.ListRequest{Search: "secret"})
	submit(one, w.witness(t), "later")
	list(&rppv1.ListRequest{Page: page}, "Mine")
	list(&rppv1.ListRequest{}, "later", "Mine")
}

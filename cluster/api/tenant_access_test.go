package api

import (
	"context"
	"testing"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/redact"
	"rpp-node/cluster/network/identity"
)

var ctx = context.Background()

// An empty tenant is the caller's own; another's is refused, to operators it is not.
func TestTenantOfARequest(t *testing.T) {
	w, n := solo(t)
	for _, c := range []struct {
		role       identity.Role
		own, asked string
		submitted  string // what the backend sees
		code       fault.Code
		listed     string
		listCode   fault.Code
	}{
		{role: identity.Validator, own: "one", submitted: "one", listed: "one"},
		{role: identity.Validator, own: "one", asked: "one", submitted: "one", listed: "one"},
		{role: identity.Validator, own: "one", asked: "two", code: fault.CodeDenied, listCode: fault.CodeDenied},
		{role: identity.Operator, asked: "two", submitted: "two", listed: "two"},
		{role: identity.Operator, code: fault.CodeField}, // may list all, must say for whom it submits
		{role: identity.Auditor, asked: "two", code: fault.CodeDenied, listed: "two"},
	} {
		client := w.client(c.role, c.own, n)
		check := func(what string, err error, code fault.Code, seen func(any) string, want string) {
			t.Helper()
			if code != "" {
				wantFault(t, err, code)
				return
			}
			if err != nil {
				t.Fatalf("%s by %s for %q: %v", what, c.role, c.asked, err)
			}
			if got := seen(n.backend.request); got != want {
				t.Errorf("%s by %s for %q: the backend saw tenant %q, want %q", what, c.role, c.asked, got, want)
			}
		}
		s := &rppv1.SubmitRequest{Family: "pruning", Witness: []byte("w"), Tenant: c.asked}
		_, err := client.Jobs.Submit(ctx, s)
		check("submit", err, c.code, func(r any) string { return r.(*rppv1.SubmitRequest).Tenant }, c.submitted)
		_, err = client.Jobs.List(ctx, &rppv1.ListRequest{Tenant: c.asked})
		check("list", err, c.listCode, func(r any) string { return r.(*rppv1.ListRequest).Tenant }, c.listed)
		_, err = client.Jobs.GetActivity(ctx, &rppv1.GetActivityRequest{Tenant: c.asked})
		check("activity", err, c.listCode, func(r any) string { return r.(*rppv1.GetActivityRequest).Tenant }, c.listed)
		_, err = client.Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "k", Tenant: c.asked})
		code := c.listCode
		if c.asked == "" && c.own == "" {
			code = fault.CodeField
		}
		check("get by key", err, code, func(r any) string { return r.(*rppv1.GetRequest).Tenant }, c.listed)
	}
}

// The backend reads an empty tenant as all tenants, so no call of a tenant may reach it without one.
func TestBackendGetsTheCallersTenant(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = []string{"one", "two"}
	one := w.client(identity.Validator, "one", n)
	own := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		if got := n.backend.request.(interface{ GetTenant() string }).GetTenant(); got != "one" {
			t.Errorf("%T has the tenant %q", n.backend.request, got)
		}
	}
	own(one.Jobs.Get(ctx, &rppv1.GetRequest{Id: digest(1)}))
	own(one.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: digest(1)}))
	own(one.Tenants.List(ctx, &rppv1.ListTenantsRequest{}))
	own(one.Tenants.Usage(ctx, &rppv1.UsageRequest{}))
	own(one.Tenants.CancelJobs(ctx, &rppv1.CancelTenantJobsRequest{}))
	own(one.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Fetched: true}))
	own(one.Aggregates.List(ctx, &rppv1.ListAggregationsRequest{}))
	own(one.Aggregates.ListHistories(ctx, &rppv1.ListHistoriesRequest{}))
	own(one.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Fingerprint: digest(1)}))
	own(one.Circuits.StorePiece(ctx, &rppv1.StorePieceRequest{PiecesDigest: digest(1), Data: []byte{1}}))
}

// Another tenant's job is refused in the very words of one that does not exist, by every
// route that takes an identifier.
func TestAnotherTenantsJobDoesNotExist(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = []string{"two", "three"}
	n.backend.tenants[job(3)] = []string{"one", "three"}
	operator := w.client(identity.Operator, "", n)
	routes := map[string]func(*Client, []byte) error{
		"get": func(c *Client, id []byte) error {
			_, err := c.Jobs.Get(ctx, &rppv1.GetRequest{Id: id})
			return err
		},
		"attend": func(c *Client, id []byte) error {
			_, err := c.Jobs.Attend(ctx, &rppv1.AttendRequest{Id: id})
			return err
		},
		"cancel": func(c *Client, id []byte) error {
			_, err := c.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: id})
			return err
		},
		"fetch": func(c *Client, id []byte) error {
			_, err := c.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id})
			return err
		},
		"bundle": func(c *Client, id []byte) error {
			_, err := c.Jobs.GetBundle(ctx, &rppv1.GetBundleRequest{Ids: [][]byte{digest(3), id}})
			return err
		},
		"follow": func(c *Client, id []byte) error {
			req := &rppv1.SubmitRequest{Family: "pruning", Witness: []byte("w"), Follows: id}
			if c == operator {
				req.Tenant = "two"
			}
			_, err := c.Jobs.Submit(ctx, req)
			return err
		},
		"watch": func(c *Client, id []byte) error {
			s, err := c.Jobs.Watch(ctx, &rppv1.WatchRequest{Id: id})
			if err != nil {
				return err
			}
			defer s.Close()
			_, err = drain(s)
			return err
		},
	}
	stranger := w.client(identity.Validator, "one", n)
	owner := w.client(identity.Validator, "three", n)
	for name, call := range routes {
		before := n.backend.count()
		theirs, none := call(stranger, digest(1)), call(stranger, digest(2))
		wantFault(t, theirs, fault.CodeNoJob)
		wantFault(t, none, fault.CodeNoJob)
		a, b := FromError(theirs), FromError(none)
		if a.Remedy != b.Remedy || a.RetryAfter != b.RetryAfter || len(a.Message) != len(b.Message) {
			t.Errorf("%s: %v and %v differ", name, a, b)
		}
		if n.backend.count() != before {
			t.Errorf("%s: the backend was asked", name)
		}
		if err := call(owner, digest(1)); err != nil {
			t.Errorf("%s by a tenant of the job: %v", name, err)
		}
		if err := call(operator, digest(1)); err != nil {
			t.Errorf("%s by an operator: %v", name, err)
		}
		wantFault(t, call(operator, digest(2)), fault.CodeNoJob)
	}
}

// Status and quarantine are cut down to the caller's own.
func TestAnswersAreCutToTheTenant(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = []string{"one"}
	n.backend.tenants[job(2)] = []string{"two"}
	status := &rppv1.StatusResponse{
		Decisions: []*rppv1.Decision{{Job: digest(1)}, {Job: digest(2)}, {Job: digest(3)}, {Kind: "quarantine"}},
		Members:   []*rppv1.Member{{Devices: []*rppv1.Device{{Running: digest(1)}, {Running: digest(2)}, {}}}},
	}
	for _, c := range []struct {
		client             *Client
		decisions, running int
		entries            int
	}{
		{w.client(identity.Validator, "one", n), 1, 1, 1},
		{w.client(identity.Operator, "", n), 4, 2, 3},
	} {
		n.backend.set(func(d *fakeBackend) { d.status = proto.Clone(status).(*rppv1.StatusResponse) })
		res, err := c.client.Cluster.Status(ctx, &rppv1.StatusRequest{})
		if err != nil {
			t.Fatal(err)
		}
		running := 0
		for _, d := range res.Members[0].Devices {
			if len(d.Running) > 0 {
				running++
			}
		}
		list, err := c.client.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{})
		if err != nil {
			t.Fatal(err)
		}
		if len(res.Decisions) != c.decisions || running != c.running || len(list.Entries) != c.entries {
			t.Errorf("%d decisions, %d running, %d entries; want %d, %d, %d",
				len(res.Decisions), running, len(list.Entries), c.decisions, c.running, c.entries)
		}
	}
}

func TestOnlyANodeWithTheFilterGetsTheOtherJobOfADecision(t *testing.T) {
	w, n := solo(t)
	for header, want := range map[string]int{"": 0, "1": digestBytes} {
		n.backend.set(func(d *fakeBackend) {
			d.status = &rppv1.StatusResponse{Decisions: []*rppv1.Decision{{Job: digest(1), OtherJob: digest(2)}}}
		})
		res, err := w.client(identity.Voter, "", n).Cluster.Status(WithHeader(ctx, redact.Header, header), &rppv1.StatusRequest{})
		if err != nil {
			t.Fatal(err)
		}
		if got := res.Decisions[0].OtherJob; len(got) != want {
			t.Errorf("with the header %q, the other job is %x", header, got)
		}
	}
}

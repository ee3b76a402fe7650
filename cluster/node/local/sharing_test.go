package local

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/proof"
)

func chainOf(t *testing.T, family string, count int, seed uint64) (all [][]byte) {
	t.Helper()
	f, err := circuit.ByName(family)
	if err != nil {
		t.Fatal(err)
	}
	list, err := f.SampleChain(circuit.SampleOptions{Size: f.DefaultSize, Seed: seed}, count)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range list {
		all = append(all, w.Binary())
	}
	return all
}

// spansOf are those of one kind in a job's timeline.
func spansOf(ctx context.Context, t *testing.T, c *caller.Caller, id []byte, kind string) []*rppv1.Span {
	t.Helper()
	resp, err := c.Jobs.Get(ctx, &rppv1.GetRequest{Id: id, Timeline: true})
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(resp.Timeline.GetSpans(), func(s *rppv1.Span) bool { return s.Kind != kind })
}

// Voters check the links themselves, and tell no tenant of another's jobs. A timeline outlasts its leader's term.
func TestBundleAndTimeline(t *testing.T) {
	ctx, w := shared(t)
	acme, chain := w.validator(ctx, t, "bundler"), chainOf(t, "pruning", 2, w.nonce.Add(1))
	ids, err := acme.SubmitBundle(ctx, &rppv1.SubmitRequest{Family: "pruning"}, append(chain, w.witness(t)), func(int, bool) {})
	if named := new(bundle.ChildError); !errors.As(err, &named) || named.Child != 3 || !fault.Is(err, fault.CodeLink) {
		t.Fatalf("a stranger as third child: %v", err)
	}
	file, err := acme.FetchBundle(ctx, ids, func(_ int, id [32]byte) (*rppv1.Job, error) { return watch(ctx, acme, id[:]) })
	if err != nil {
		t.Fatal(err)
	}
	get := func(c *caller.Caller, ids ...[]byte) (*rppv1.GetBundleResponse, error) {
		return c.Jobs.GetBundle(ctx, &rppv1.GetBundleRequest{Ids: ids})
	}
	proved, err1 := proof.VerifyBundle(file, 0)
	told, err2 := get(acme, ids...)
	if err := errors.Join(err1, err2); err != nil || told.State != rppv1.JobState_JOB_STATE_RELEASED || proved.After.String() != hex.EncodeToString(told.After) {
		t.Fatalf("%v, %v: %v", proved, told, err)
	}
	children, _ := bundle.Decode(file)
	swapped, _ := bundle.Encode([][]byte{children[1], children[0]})
	for want, file := range map[fault.Code][]byte{"": file, fault.CodeLink: swapped} {
		r, err := acme.Jobs.Verify(ctx, &rppv1.VerifyRequest{ProofFile: file})
		if err != nil {
			t.Fatal(err)
		}
		if r.Code != string(want) || r.Accepted != (want == "") || r.Accepted && (len(r.Children) != 2 || len(r.Children[1].Spec.Statement) == 0) {
			t.Errorf("the verdict on a bundle: %v, want code %q", r, want)
		}
	}
	_, err = get(acme, ids[1], ids[0])
	wantCode(t, "children out of order", err, fault.CodeLink)
	other := w.validator(ctx, t, "onlooker")
	_, err = get(other, ids...)
	wantCode(t, "another tenant's", err, fault.CodeNoJob)
	_, err = other.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: chain[1], Follows: ids[0]})
	wantCode(t, "after another tenant's", err, fault.CodeNoJob)

	before := len(spansOf(ctx, t, acme, ids[0], "step"))
	w.changeLeader(ctx, t)
	if after := len(spansOf(ctx, t, acme, ids[0], "step")); before == 0 || after != before {
		t.Errorf("%d steps, and %d under the next leader", before, after)
	}
}

// alike is a device whose rate does not depend on what else the machine does.
type alike struct{ worker.Device }

func (alike) Calibrate(context.Context, string) (float64, error) { return 1e6, nil }

// splitting makes a cluster split its first job, however small the job is.
func splitting(o *Options) {
	adapt, open := o.Adapt, o.Device
	o.Adapt = func(name string, c *config.Config) {
		adapt(name, c)
		c.Limits.SplitCells, c.Advanced.Lease = 0, config.Duration(time.Minute)
	}
	o.Device = func(ctx context.Context, name string, i int) (worker.Device, error) {
		d, err := open(ctx, name, i)
		return alike{d}, err
	}
}

func TestProofIsShared(t *testing.T) {
	ctx, w := start(t, 1, 2, splitting)
	acme, witness := w.validator(ctx, t, "acme"), w.witness(t)
	job, file, err := proofOf(ctx, acme, witness)
	if err != nil || !bytes.Equal(file, aloneProof(t, witness)) {
		t.Fatalf("another proof than alone: %v", err)
	}
	if leases := spansOf(ctx, t, acme, job.Id, "lease"); len(leases) < 2 || leases[0].Name != "conduct" || leases[0].RowsExtended == 0 {
		t.Errorf("not shared: %v", leases)
	}
	if resp, err := acme.Jobs.Get(ctx, &rppv1.GetRequest{Id: job.Id}); err != nil || resp.Job.Workers != 2 {
		t.Errorf("the released job does not show its two workers: %v, %v", resp, err)
	}
	for _, lease := range spansOf(ctx, t, acme, job.Id, "lease") {
		worker, _, _ := strings.Cut(lease.Device, "/")
		resp, err := acme.Jobs.List(ctx, &rppv1.ListRequest{Worker: worker})
		if err != nil || len(resp.Jobs) != 1 || len(resp.Jobs[0].WorkerNames) != 2 {
			t.Errorf("the jobs of %s lack the split job with its two workers: %v, %v", worker, resp, err)
		}
	}
}

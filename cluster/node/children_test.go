package node_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/local"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/circuit"
	proverdevice "rpp-node/prover/device"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/store/artifact"
)

// leafDevice proves the jobs of families in this process, and passes the nodes of aggregates to a function.
type leafDevice struct {
	node func(context.Context, *worker.Task) (*worker.Result, error)
}

func (leafDevice) Info() worker.Info                                  { return worker.Info{Name: "worker-1/0", Kind: "cpu", Threads: 1} }
func (leafDevice) Next(*worker.Task)                                  {}
func (leafDevice) Keep(context.Context, *worker.Task) error           { return nil }
func (leafDevice) Evicted() map[string]int                            { return nil }
func (leafDevice) Calibrate(context.Context, string) (float64, error) { return 1e5, nil }
func (leafDevice) ResidentBytes() int64                               { return 0 }
func (leafDevice) Close() error                                       { return nil }

func (d leafDevice) Run(ctx context.Context, t *worker.Task, _ func(string)) (*worker.Result, error) {
	if t.Spec.IsAggregate() {
		return d.node(ctx, t)
	}
	cpu := proverdevice.NewCPU(1)
	vk, pk, err := derive.Open(t.Key, t.Spec.ChainID, cpu)
	if err != nil {
		return nil, err
	}
	defer pk.Release()
	made, err := proving.Make(&proving.Keys{VK: vk, PK: pk}, t.Spec, t.Witness, proving.Options{Device: cpu, Plan: shard.DefaultPlan()})
	if err != nil {
		return nil, err
	}
	return &worker.Result{ProofFile: made.File.Encode()}, nil
}

// The lease on a node opens the proof of its child and no other proof, even if the leader has lost its copy. The
// reference device gets the same witness as the worker.
func TestLeaseOpensTheProofsOfChildren(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	witnesses, handBack := make(chan []byte, 1), make(chan struct{})
	held := leafDevice{func(ctx context.Context, t *worker.Task) (*worker.Result, error) {
		select {
		case witnesses <- bytes.Clone(t.Witness):
		default:
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-handBack:
			return nil, &device.Error{Outcome: device.Unavailable, Code: fault.CodeNoLease, Reason: "the test needs a new lease"}
		}
	}}
	c, err := local.Start(ctx, local.Options{
		Dir: t.TempDir(), Cluster: "test", Voters: 3, Workers: 1, Version: "test", Build: "test",
		Log:    func(string) *slog.Logger { return slog.New(slog.DiscardHandler) },
		Device: func(context.Context, string, int) (worker.Device, error) { return held, nil },
	})
	check(err)
	defer c.Close()
	acme, err := c.Validator(ctx, "acme")
	check(err)
	defer acme.Close()
	until := func(what string, do func() error) { t.Helper(); poll.Until(ctx, t, what, poll.DefaultLimit, do) }

	pruning, err := circuit.ByName("pruning")
	check(err)
	var ids, files [2][]byte
	for i := range ids {
		w, err := pruning.SampleOf(circuit.SampleOptions{Variant: "block-16", Size: 4, Seed: uint64(i + 1)})
		check(err)
		until("a leaf is released", func() error {
			resp, err := acme.Jobs.Submit(ctx, connect.NewRequest(&rppv1.SubmitRequest{Family: "pruning", Witness: w.Binary()}))
			if err != nil {
				return err
			}
			proof, err := acme.Jobs.FetchProof(ctx, connect.NewRequest(&rppv1.FetchProofRequest{Id: resp.Msg.Job.Id}))
			if err == nil {
				ids[i], files[i] = resp.Msg.Job.Id, proof.Msg.ProofFile
			}
			return err
		})
	}
	var lift []byte
	until("the aggregation is accepted", func() error {
		resp, err := acme.Aggregates.Submit(ctx, connect.NewRequest(&rppv1.SubmitAggregationRequest{Inputs: []*rppv1.AggregationInput{{Job: ids[0]}}}))
		if err == nil {
			lift = resp.Msg.Aggregation.Root
		}
		return err
	})
	want := device.AppendChild(nil, files[0])
	select {
	case got := <-witnesses:
		if !bytes.Equal(got, want) {
			t.Error("the worker's device did not get the proof of the child")
		}
	case <-ctx.Done():
		t.Fatal("no device has begun the lift")
	}

	child, other := fsm.DigestOf(files[0]), fsm.DigestOf(files[1])
	holder := api.Caller{Identity: identity.Identity{Role: identity.Worker, ID: identity.NodeID(c.Node("worker-1").ID())}}
	until("all voters have both proofs", func() (err error) {
		for _, name := range c.Names()[:3] {
			for _, d := range []fsm.Digest{child, other} {
				_, missing := c.Node(name).Artifacts().Replica.Artifacts.Stat(artifact.Digest(d))
				err = errors.Join(err, missing)
			}
		}
		return err
	})
	n, fence := leader(ctx, t, c), &internalv1.Fence{}
	read := func(d fsm.Digest, f *internalv1.Fence) error {
		_, err := n.Artifacts().Chunk(ctx, holder, &internalv1.ChunkRequest{Digest: d[:], Job: lift, Fence: f})
		return err
	}
	until("the holder reads the child that the leader has lost", func() error {
		n = leader(ctx, t, c)
		status, err := n.ClusterStatus(ctx)
		for _, d := range status.GetDecisions() {
			if bytes.Equal(d.Job, lift) && d.FenceTerm >= fence.Term && d.FenceSequence > 0 {
				fence = &internalv1.Fence{Term: d.FenceTerm, Sequence: d.FenceSequence}
			}
		}
		if lost := n.Lose(ctx, child); !errors.Is(lost, artifact.ErrNotFound) {
			check(lost)
		}
		if have, _ := n.Artifacts().Replica.Artifacts.Has(artifact.Digest(child)); have {
			return errors.New("the leader still has the proof")
		}
		if err = errors.Join(err, read(child, fence)); err != nil {
			select { // a lease from an earlier leader opens nothing
			case handBack <- struct{}{}:
			default:
			}
		}
		return err
	})
	for name, err := range map[string]error{
		"another proof": read(other, fence),
		"another fence": read(child, &internalv1.Fence{Term: fence.Term, Sequence: fence.Sequence + 1000}),
	} {
		if err == nil || n.Leading() && !fault.Is(err, fault.CodeNoLease) {
			t.Errorf("%s: %v, want %s", name, err, fault.CodeNoLease)
		}
	}

	echo := leafDevice{func(_ context.Context, t *worker.Task) (*worker.Result, error) {
		return &worker.Result{ProofFile: t.Witness}, nil
	}}
	if got, err := n.Repeat(ctx, fsm.JobID(lift), echo); err != nil || got != fsm.DigestOf(want) {
		t.Errorf("the reference device did not get the proof of the child (%v)", err)
	}
}

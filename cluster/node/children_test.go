package node

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/devices"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/engine"
	"rpp-node/store/artifact"
)

// The lease on a node opens the proof of its child and no other proof, even if the leader has lost its copy. The
// reference device gets the same witness as the worker.
func TestLeaseOpensTheProofsOfChildren(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		witnesses, handBack := make(chan []byte, 1), make(chan struct{})
		w.setRule(func(ctx context.Context, _ string, t *worker.Task) (*worker.Result, error) {
			if !t.Spec.IsAggregate() {
				return nil, nil
			}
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
		})
		acme := w.validator("acme")
		until := func(what string, do func() error) { t.Helper(); poll.Until(ctx, t, what, poll.DefaultLimit, do) }

		var ids, files [2][]byte
		for i := range ids {
			job, file := w.release(ctx, acme, w.witness())
			ids[i], files[i] = job.Id, file
		}
		var lift []byte
		until("the aggregation is accepted", func() error {
			resp, err := acme.Aggregates.Submit(ctx, &rppv1.SubmitAggregationRequest{Inputs: []*rppv1.AggregationInput{{Job: ids[0]}}})
			if err == nil {
				lift = resp.Aggregation.Root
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
		holder := api.Caller{Identity: identity.Identity{Role: identity.Worker, ID: identity.NodeID(w.node("worker-1").ID())}}
		until("all voters have both proofs", func() (err error) {
			for _, name := range w.names[:3] {
				for _, d := range []fsm.Digest{child, other} {
					_, missing := w.node(name).replica.Artifacts.Stat(artifact.Digest(d))
					err = errors.Join(err, missing)
				}
			}
			return err
		})
		n, fence := w.leader(), &internalv1.Fence{}
		read := func(d fsm.Digest, f *internalv1.Fence) error {
			_, err := n.Artifacts().Chunk(ctx, holder, &internalv1.ChunkRequest{Digest: d[:], Job: lift, Fence: f})
			return err
		}
		until("the holder reads the child that the leader has lost", func() error {
			n = w.leader()
			status, err := n.ClusterStatus(ctx)
			for _, d := range status.GetDecisions() {
				if bytes.Equal(d.Job, lift) && d.FenceTerm >= fence.Term && d.FenceSequence > 0 {
					fence = &internalv1.Fence{Term: d.FenceTerm, Sequence: d.FenceSequence}
				}
			}
			if lost := n.Lose(ctx, child); !errors.Is(lost, artifact.ErrNotFound) {
				check(t, lost)
			}
			if have, _ := n.replica.Artifacts.Has(artifact.Digest(child)); have {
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

		w.setRule(func(_ context.Context, _ string, t *worker.Task) (*worker.Result, error) {
			return &worker.Result{ProofFile: t.Witness}, nil
		})
		if got, err := n.Repeat(ctx, fsm.JobID(lift), standIn{w, "reference"}); err != nil || got != fsm.DigestOf(want) {
			t.Errorf("the reference device did not get the proof of the child (%v)", err)
		}

		var kind engine.KeyKind
		w.setRule(func(_ context.Context, _ string, t *worker.Task) (*worker.Result, error) {
			kind = t.KeyKind
			return &worker.Result{}, nil
		})
		ref, j := n.referenceFor(fsm.JobID(lift), standIn{w, "reference"})
		if _, err := ref.Audit(ctx, j, &internalv1.Crew{LogShards: 1}); err != nil || kind != engine.KeyDivided {
			t.Errorf("an audit asks for key %v, but only a divided key has all steps (%v)", kind, err)
		}
	})
}

// Lose deletes the node's copy of an artifact, although the state refers to it.
func (n *Node) Lose(ctx context.Context, d fsm.Digest) error {
	store := n.stores.Artifacts
	info, err := store.Stat(artifact.Digest(d))
	if err != nil {
		return err
	}
	if err := store.Unpin(info); err != nil {
		return err
	}
	plans, err := store.Plans(n.self.Now(), []artifact.Info{info})
	if len(plans) > 0 {
		_, err = store.Execute(ctx, plans[0], func(artifact.Digest) bool { return false })
	}
	return err
}

// Repeat proves a job as a dispute would, with d as the reference device.
func (n *Node) Repeat(ctx context.Context, id fsm.JobID, d worker.Device) (fsm.Digest, error) {
	ref, j := n.referenceFor(id, d)
	return ref.Prove(ctx, j)
}

// referenceFor returns a reference prover whose device is d, and a job for it.
func (n *Node) referenceFor(id fsm.JobID, d worker.Device) (*devices.Reference, *fsm.Job) {
	var j *fsm.Job
	n.machine.View(func(s *fsm.State) { j, _ = s.Job(id) })
	ref := &devices.Reference{
		Self: n.self, Machine: n.machine, Catalog: n.proofs.catalog, Policy: n.policy, Replica: n.replica, Slots: verify.NewFairQueue(1),
		NewDevice: func(context.Context) (worker.Device, error) { return d, nil },
	}
	return ref, j
}

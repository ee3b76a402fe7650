package node

import (
	"bytes"
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
)

const slowSync = time.Second

// slowDown delays the syncs in a directory of a node, until the returned function is called.
func (w *world) slowDown(name, dir string) (repair func()) {
	disk := w.hosts[name].disk
	disk.SetSyncTime(filepath.Join(w.data(name), dir), slowSync)
	return func() { disk.SetSyncTime("", 0) }
}

func TestSlowVoterSlowsNoJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.validator("acme")
		through := w.callAt(w.data("acme"), w.node("voter-1").APIAddress())
		w.release(ctx, through, w.witness())
		defer w.slowDown("voter-1", "raft")()
		time.Sleep(25 * time.Second)
		leader := w.leader()
		if leader.Name() == "voter-1" {
			t.Fatal("the slow voter still leads")
		}
		term, began := leader.raft.Term(), time.Now()
		resp, err := submit(ctx, through, w.witness(), "")
		check(t, err)
		job, err := watch(ctx, through, resp.Job.Id)
		check(t, err)
		_, err = through.FetchFile(ctx, job.Id, job.ProofDigest)
		check(t, err)
		if took := time.Since(began); took >= slowSync {
			t.Errorf("a job through the slow follower has taken %v", took)
		}
		time.Sleep(20 * time.Second)
		if now := w.leader().raft.Term(); now != term {
			t.Errorf("the term has moved from %d to %d", term, now)
		}
	})
}

// largeSubmission registers a circuit, and returns a job whose witness is too large to travel in a grant.
func (w *world) largeSubmission(ctx context.Context, tenant *caller.Caller) *rppv1.SubmitRequest {
	const logRows, width = 16, 8
	b := air.NewBuilder(field.KoalaBear, "zeros", width, 0)
	for column := range width {
		b.AssertZero(b.Main(column).Square())
	}
	circuit, err := p3.Compile(p3.Config{Strict: true}, b)
	check(w.t, err)
	statement, err := circuit.Statement(p3.Integers{LogHeights: []int{logRows}, Publics: [][]uint64{nil}})
	check(w.t, err)
	files, err := circuit.Export(statement, matrix.New(1<<logRows, width))
	check(w.t, err)
	_, err = w.op.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	check(w.t, err)
	resp, err := tenant.Circuits.Register(ctx, &rppv1.RegisterCircuitRequest{Name: "zeros", Body: files.Definition})
	check(w.t, err)
	return &rppv1.SubmitRequest{CircuitFingerprint: resp.Circuit.Fingerprint, Statement: files.Statement, Traces: files.Traces}
}

func TestJobIsSplitBeforeTheLeaderHasStoredItsWitness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0, func(c *config.Config) { c.Limits.SplitCells = 1 })
		leader, tenant := w.leader(), w.validator("acme")
		for _, name := range []string{"worker-1", "worker-2"} {
			w.device = pausingDevice{standIn{w, name + "/0"}}
			w.add(name)
			poll.True(t, "the worker has a session", func() bool { return leader.Connected(ctx, name) })
		}
		// A device gets its task only after the worker has checked the digest of the witness.
		roles := make(chan device.Role, 16)
		w.setRule(func(ctx context.Context, _ string, task *worker.Task) (*worker.Result, error) {
			roles <- task.Role & (device.Coordinates | device.Helps)
			<-ctx.Done()
			return nil, ctx.Err()
		})
		req := w.largeSubmission(ctx, tenant)
		defer w.slowDown(leader.Name(), "data/files")()
		resp, err := tenant.Jobs.Submit(ctx, req)
		check(t, err)
		time.Sleep(slowSync / 2)
		if leader.replica.Has(fsm.Digest(resp.Job.Spec.WitnessDigest)) {
			t.Fatal("the leader's write was not slow")
		}
		if len(roles) != 2 {
			t.Fatalf("%d devices have begun, want 2", len(roles))
		}
		first, second := <-roles, <-roles
		if first|second != device.Coordinates|device.Helps {
			t.Error("a coordinator and a helper have not both begun")
		}
		time.Sleep(5 * slowSync)
		got, err := tenant.Jobs.Get(ctx, &rppv1.GetRequest{Id: resp.Job.Id})
		check(t, err)
		if got.Job.Attempts != 1 || len(roles) > 0 {
			t.Errorf("the job has %d attempts and %d further tasks, want only the first split", got.Job.Attempts, len(roles))
		}
	})
}

// grantedWitness submits a job, and returns the request with which its worker may download the witness.
func (w *world) grantedWitness(ctx context.Context) *internalv1.ChunkRequest {
	resp, err := submit(ctx, w.validator("acme"), w.witness(), "")
	check(w.t, err)
	req := &internalv1.ChunkRequest{Digest: resp.Job.Spec.WitnessDigest, Job: resp.Job.Id}
	poll.True(w.t, "the job is granted", func() bool {
		for _, d := range w.status().Decisions {
			if bytes.Equal(d.Job, req.Job) && d.FenceSequence > 0 {
				req.Fence = &internalv1.Fence{Term: d.FenceTerm, Sequence: d.FenceSequence}
			}
		}
		return req.Fence != nil
	})
	return req
}

func TestWorkerGetsAWitnessThatTheLeaderLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		defer w.held()()
		req := w.grantedWitness(ctx)
		leader, digest := w.leader(), fsm.Digest(req.Digest)
		witness, err := leader.replica.Witness(ctx, digest)
		check(t, err)
		check(t, leader.Lose(ctx, digest))
		holder := api.Caller{Identity: identity.Identity{Role: identity.Worker, ID: identity.NodeID(w.node("worker-1").ID())}}
		chunk, err := leader.Artifacts().Chunk(ctx, holder, req)
		if err != nil || !bytes.Equal(chunk.Data, witness) {
			t.Errorf("the worker gets %d of %d bytes: %v", len(chunk.GetData()), len(witness), err)
		}
		poll.True(t, "the leader has repaired its copy", func() bool { return leader.replica.Has(digest) })
	})
}

func TestRelayedPiecesWaitForTheLeadersMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count, perWorker, delay = 30, 12, 10 * time.Millisecond
		ctx, w := start(t, 3, 1)
		defer w.held()()
		req, leader := w.grantedWitness(ctx), w.leader()
		peer := w.node("worker-1").peers.VoterAt(leader.APIAddress()).Peer
		_, err := peer.Chunk(ctx, req)
		check(t, err)
		check(t, leader.Lose(ctx, fsm.Digest(req.Digest)))
		defer w.slowDown(leader.Name(), "data/files")()
		w.setDelay(delay, delay)
		answers := make(chan error, count)
		for range count {
			go func() {
				_, err := peer.Chunk(ctx, req)
				answers <- err
			}()
		}
		check(t, <-answers)
		time.Sleep(delay) // Each further relay needs a round trip.
		if first := 1 + len(answers); first > perWorker {
			t.Errorf("the leader has relayed %d pieces at once", first)
		}
		for range count - 1 {
			check(t, <-answers)
		}
	})
}

func TestReadDoesNotWaitForASlowWriteOfTheSameFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 2, 0)
		leader, witness := w.leader(), make([]byte, 3<<20)
		digest := fsm.DigestOf(witness)
		storeOn := func(n *Node) error {
			return leader.replica.StoreWitnessOn(ctx, n.ID(), "acme", fsm.JobID{1}, digest, witness)
		}
		check(t, storeOn(w.node("voter-2")))
		defer w.slowDown(leader.Name(), "data/files")()
		stored, began := make(chan error, 1), time.Now()
		go func() { stored <- storeOn(leader) }()
		synctest.Wait()
		got, err := leader.replica.Witness(ctx, digest)
		if took := time.Since(began); err != nil || !bytes.Equal(got, witness) || took >= slowSync {
			t.Errorf("%d bytes after %v: %v", len(got), took, err)
		}
		check(t, <-stored)
		if time.Since(began) < slowSync {
			t.Error("the write was not slow")
		}
	})
}

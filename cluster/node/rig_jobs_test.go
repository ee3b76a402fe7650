package node

import (
	"cmp"
	"context"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/worker"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	proverdevice "rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// A rule runs before a device proves a task. A result or an error takes the place of the proof.
type rule func(ctx context.Context, device string, t *worker.Task) (*worker.Result, error)

func (w *world) setRule(r rule) { w.rule.Store(&r) }

// held makes the devices wait until letGo is called.
func (w *world) held() (letGo func()) {
	gate, letGo := context.WithCancel(w.t.Context())
	w.setRule(func(ctx context.Context, _ string, _ *worker.Task) (*worker.Result, error) {
		select {
		case <-gate.Done():
		case <-ctx.Done():
		}
		return nil, cmp.Or(ctx.Err(), w.t.Context().Err())
	})
	return letGo
}

// standIn is a device that proves the jobs of families in this process.
type standIn struct {
	w    *world
	name string
}

func (d standIn) Info() worker.Info                                { return worker.Info{Name: d.name, Kind: "cpu", Threads: 1} }
func (standIn) Next(*worker.Task)                                  {}
func (standIn) Keep(context.Context, *worker.Task) error           { return nil }
func (standIn) Evicted() map[string]int                            { return nil }
func (standIn) Calibrate(context.Context, string) (float64, error) { return 1e6, nil }
func (standIn) ResidentBytes() int64                               { return 0 }
func (standIn) Close() error                                       { return nil }

func (d standIn) Run(ctx context.Context, t *worker.Task, begin func(string)) (*worker.Result, error) {
	begin("trace")
	time.Sleep(100 * time.Millisecond) // Computing takes no virtual time.
	if r := d.w.rule.Load(); r != nil && *r != nil {
		if result, err := (*r)(ctx, d.name, t); result != nil || err != nil {
			return result, err
		}
	}
	file, err := proveOnce(t)
	return &worker.Result{ProofFile: file}, err
}

// proved maps a spec's ID to its proof file. All worlds use the same witnesses, so the tests share a few proofs.
var proved sync.Map

func proveOnce(t *worker.Task) ([]byte, error) {
	if file, ok := proved.Load(t.Spec.ID()); ok {
		return []byte(file.(string)), nil
	}
	cpu := proverdevice.NewCPU(1)
	vk, pk, err := derive.Open(t.Key, t.Spec.ChainID, cpu)
	if err != nil {
		return nil, err
	}
	defer pk.Release()
	made, err := family.Make(&family.Keys{VK: vk, PK: pk}, t.Spec, t.Witness, engine.Options{Device: cpu, Plan: shard.DefaultPlan()})
	if err != nil {
		return nil, err
	}
	file := made.File.Encode()
	proved.Store(t.Spec.ID(), string(file))
	return file, nil
}

// independentProof proves a witness without the cluster's keys, specs or devices.
func (w *world) independentProof(witness []byte) []byte {
	cpu := proverdevice.NewCPU(1)
	p, err := family.Prepare("pruning", witness)
	check(w.t, err)
	profile, err := soundness.ProfileByName("production")
	check(w.t, err)
	vk, err := derive.Verifying(p.Variant, profile, merkle.Poseidon2, cpu)
	check(w.t, err)
	pk, err := derive.Proving(vk, p.Variant.Circuit(), 0, cpu)
	check(w.t, err)
	defer pk.Release()
	made, err := p.Prove(&family.Keys{VK: vk, PK: pk}, 0, engine.Options{Device: cpu})
	check(w.t, err)
	return made.File.Encode()
}

// witness returns a witness of pruning that is new to this world.
func (w *world) witness() []byte {
	f, err := circuit.ByName("pruning")
	check(w.t, err)
	w.seed++
	sample, err := f.Sample(f.DefaultSize, w.seed)
	check(w.t, err)
	return sample.Binary()
}

// release submits a witness, and waits for the release of its proof.
func (w *world) release(ctx context.Context, c *caller.Caller, witness []byte) (*rppv1.Job, []byte) {
	w.t.Helper()
	resp, err := submit(ctx, c, witness, "")
	check(w.t, err)
	job, err := watch(ctx, c, resp.Job.Id)
	check(w.t, err)
	return job, w.proof(ctx, c, job.Id)
}

// proof waits for the release of a job, and fetches its proof.
func (w *world) proof(ctx context.Context, c *caller.Caller, id []byte) []byte {
	w.t.Helper()
	if job, err := watch(ctx, c, id); err != nil || job.State != rppv1.JobState_JOB_STATE_RELEASED {
		w.t.Fatalf("the job is not released: %v, %v", job, err)
	}
	p, err := c.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id})
	check(w.t, err)
	return p.ProofFile
}

func submit(ctx context.Context, c *caller.Caller, witness []byte, key string) (*rppv1.SubmitResponse, error) {
	resp, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: witness, IdempotencyKey: key})
	if err != nil {
		return nil, api.FromError(err)
	}
	return resp, nil
}

// watch waits for a job's end.
func watch(ctx context.Context, c *caller.Caller, id []byte) (*rppv1.Job, error) {
	return c.Watch(ctx, [32]byte(id), func(*rppv1.Job) error { return nil })
}

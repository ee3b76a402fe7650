package local

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/mapped"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/usercircuit/shapetest"
)

// wholeFiles sends the three files as they are, which gives the job that the Go client computes.
func (c *circuitWorld) wholeFiles(ctx context.Context, t *testing.T) {
	user := c.validator(ctx, t, "by-hand")
	for _, g := range append(c.all[:len(c.all):len(c.all)], squares(t, 6, 2, 8)) {
		circuit := must(user.Circuits.Register(ctx, &rppv1.RegisterCircuitRequest{Body: g.definition}))(t).Circuit
		r := g.CircuitRequest
		r.Seed, r.Delivery = shapetest.Seed(1), caller.Stored
		job := must(user.Jobs.Submit(ctx, &rppv1.SubmitRequest{
			CircuitFingerprint: circuit.Fingerprint, Statement: g.Statement, Traces: g.Traces, Seed: r.Seed[:], StoreHidingTraces: true,
		}))(t).Job
		if want := must(user.NewCircuitJob(r))(t).ID(); [32]byte(job.Id) != want {
			t.Errorf("%s: the job is %x, want %x", g.Name, job.Id, want)
		}
		must(user.Watch(ctx, [32]byte(job.Id), func(*rppv1.Job) error { return nil }))(t)
		remove := &rppv1.RemoveCircuitRequest{Fingerprint: circuit.Fingerprint}
		wantCode(t, "removing a circuit with an unfetched proof", errorOf(user.Circuits.Remove(ctx, remove)), fault.CodeCircuitInUse)
		must(user.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: job.Id}))(t)
		must(user.Circuits.Remove(ctx, remove))(t)
	}
}

// failedFetch checks that only a fetch whose proof reaches the program lets the cluster delete that proof.
func (c *circuitWorld) failedFetch(ctx context.Context, t *testing.T) {
	user, g := c.validator(ctx, t, "fetcher"), c.all[0]
	program := must(client.Open(c.validatorDir("fetcher"), c.Addresses()...))(t)
	defer program.Close()
	r := client.CircuitRequest{Circuit: must(client.NewCircuit(g.definition))(t), Statement: g.Statement, Traces: g.Traces}
	id := must(program.SubmitCircuit(ctx, r))(t)
	must(program.Watch(ctx, id, nil))(t)
	remove := &rppv1.RemoveCircuitRequest{Fingerprint: g.fingerprint()}

	wantCode(t, "a download with another digest", errorOf(user.FetchFile(ctx, id[:], make([]byte, 32))), fault.CodeCorrupt)
	wantCode(t, "removing the circuit after that download", errorOf(user.Circuits.Remove(ctx, remove)), fault.CodeCircuitInUse)
	g.check(t, must(program.FetchCircuit(ctx, r.Circuit, id))(t))
	must(user.Circuits.Remove(ctx, remove))(t)
}

// shrinkingTraces cuts a mapped traces file before it is hashed, before it is uploaded, and before it is fed.
func (c *circuitWorld) shrinkingTraces(ctx context.Context, t *testing.T) {
	user, g := c.validator(ctx, t, "cutter"), squares(t, 12, 8, 8)
	name := filepath.Join(t.TempDir(), "traces")
	resize := func(size int) {
		if err := os.WriteFile(name, g.Traces[:size], 0o600); err != nil {
			t.Fatal(err)
		}
	}
	wantLost := func(step string, err error) {
		if !fault.Is(err, fault.CodeWitness) || !errors.Is(err, mapped.ErrLost) {
			t.Errorf("%s: %v", step, err)
		}
	}
	resize(len(g.Traces))
	file := must(os.Open(name))(t)
	defer file.Close()
	r := g.CircuitRequest
	r.Traces = must(syscall.Mmap(int(file.Fd()), 0, len(g.Traces), syscall.PROT_READ, syscall.MAP_SHARED))(t)
	defer syscall.Munmap(r.Traces)

	stored := must(user.NewCircuitJob(r))(t)
	r.Delivery = caller.Attached
	attached := must(user.NewCircuitJob(r))(t)
	job := must(attached.Submit(ctx))(t).Job
	for _, size := range []int{len(g.Traces) / 2, 0} {
		resize(size)
		wantLost("hashing", errorOf(user.NewCircuitJob(r)))
		wantLost("uploading", errorOf(stored.Submit(ctx)))
	}
	wantLost("feeding", errorOf(attached.Wait(ctx, nil)))
	must(user.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: job.Id}))(t)
	must(user.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Fingerprint: g.fingerprint()}))(t)
}

// urgency passes a deadline and a priority through the Go client.
func (c *circuitWorld) urgency(ctx context.Context, t *testing.T) {
	user, g := c.validator(ctx, t, "urgent"), c.all[0]
	program := must(client.Open(c.validatorDir("urgent"), c.Addresses()...))(t)
	defer program.Close()
	r := client.CircuitRequest{Circuit: must(client.NewCircuit(g.definition))(t), Statement: g.Statement, Traces: g.Traces, Deadline: time.Now()}
	wantCode(t, "a deadline that has passed", errorOf(program.SubmitCircuit(ctx, r)), fault.CodeDeadline)
	r.Deadline, r.Priority = time.Now().Add(time.Hour), -fsm.MaxPriority
	job := must(program.Watch(ctx, must(program.SubmitCircuit(ctx, r))(t), nil))(t)
	if job.Priority != -api.PriorityMax || time.UnixMilli(job.DeadlineMs).Sub(r.Deadline).Abs() > time.Minute {
		t.Errorf("priority %d and deadline %v, want %d and %v", job.Priority, time.UnixMilli(job.DeadlineMs), r.Priority, r.Deadline)
	}
	must(user.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}}))(t)
	must(user.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Fingerprint: g.fingerprint()}))(t)
}

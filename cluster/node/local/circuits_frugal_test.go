package local

import (
	"context"
	"fmt"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/worker"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit/registered"
)

// smallDevice offers only the memory to which its process is limited.
type smallDevice struct {
	worker.Device
	memoryBytes int64
}

func (d smallDevice) Info() worker.Info {
	info := d.Device.Info()
	info.MemoryBytes = d.memoryBytes
	return info
}

func TestJobThatFitsOnlyInFrugalMode(t *testing.T) {
	t.Parallel()
	g := squaresWith(t, 10, 768, fri.Params{LogBlowup: 5, MaxLogArity: 2, NumQueries: 4}) // frugal mode saves most at a large blow-up
	_, job, err := g.Circuit.Circuit().Prepare("acme", registered.EncodeWitness(g.Statement, g.Traces))
	if err != nil || job.FrugalBytes >= job.Cost.PeakBytes {
		t.Fatalf("frugal mode saves nothing: %d of %d bytes (%v)", job.FrugalBytes, job.Cost.PeakBytes, err)
	}
	ctx, w := start(t, 1, 1, func(o *Options) {
		o.Device = func(ctx context.Context, node string, i int) (worker.Device, error) {
			d, err := testDevice(ctx, fmt.Sprintf("%s/%d", node, i), fmt.Sprintf("%s=%d", memoryLimitEnv, job.FrugalBytes))
			return smallDevice{d, job.FrugalBytes}, err
		}
	})
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	acme := w.validator(ctx, t, "acme")
	for _, g.Delivery = range []caller.Delivery{caller.Stored, caller.Attached} {
		done := awaitCircuit(ctx, t, acme, g.CircuitRequest)
		if done.State != rppv1.JobState_JOB_STATE_RELEASED {
			t.Fatalf("delivery %v: the job is %s: %s %s", g.Delivery, done.State, done.Code, done.Reason)
		}
		g.check(t, must(acme.FetchCircuitProof(ctx, g.Circuit, done.Id, done))(t))
	}
}

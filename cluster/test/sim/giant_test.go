package sim

import (
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

// giantJob is what a voter computes for the largest benchmark.
func giantJob(t *testing.T) registered.Job {
	circuit, statement := shapetest.Giant(t)
	c, err := usercircuit.File(circuit)
	if err != nil {
		t.Fatal(err)
	}
	job, err := c.Estimate(statement)
	work := time.Duration(job.Cost.Cells * engine.CellCost)
	if err != nil || work < 100*time.Hour || job.Cost.PeakBytes < 400e9 {
		t.Fatalf("%v of work and %d bytes: %v", work, job.Cost.PeakBytes, err)
	}
	return job
}

// Eight servers, none of which holds the proof, meet a fault every few minutes, and also prove short jobs.
func TestGiantProofEndsUnderFaults(t *testing.T) {
	testenv.Long(t)
	job := giantJob(t)
	faults := []func(*world){
		func(w *world) { w.crashForAWhile(w.runningMembers(true)[0].worker) },
		(*world).isolateLeader, (*world).crashCoordinator, (*world).stopVoters, (*world).cutPeers,
		func(w *world) { w.runningMembers(true)[0].hangs(stopped) },
	}
	m := &mix{
		workers: 8, needsAll: true, groups: true, tenants: []fsm.TenantLimits{{Weight: 1}},
		length: 30 * time.Minute, urgent: 3 * time.Minute, heartbeat: 2 * time.Second, audit: 5 * time.Second,
	}
	var giant *spec
	m.setUp = func(w *world) {
		w.config.CircuitTimeLimit = time.Hour
		w.config.LongCircuits = true
		for _, o := range w.workers {
			o.slots[0].memory = 192 << 30
			o.slots[0].rate = 32 * 1e9 / engine.CellCost
		}
		giant = w.nextSpec(3, 0, 0).forCircuit(w.swarm.oldCircuits[0]).attached()
		giant.statement.WitnessBytes = uint64(job.WitnessBytes)
		giant.demand.Cells = job.Cost.Cells
		giant.demand.MemoryBytes = uint64(job.Cost.PeakBytes)
		giant.demand.SplitProfile = jobplan.SplitProfileOf(job.Split)
		w.at(20*time.Second, func() { w.request(greedyName(0), giant) })
		for i, fault := range faults {
			w.at(time.Duration(i+1)*4*time.Minute, func() { fault(w) })
		}
	}
	for seed := range uint64(3) {
		o := Run(seed, Seams{mixed: m}, nil)
		t.Logf("seed %d: released after %v", seed, giant.released.Round(time.Second))
		if len(o.complaints()) > 0 || giant.released == 0 || giant.released > 2*time.Hour || o.Hits[seenTakeOver] == 0 {
			t.Errorf("seed %d: %v", seed, o.complaints())
		}
	}
}

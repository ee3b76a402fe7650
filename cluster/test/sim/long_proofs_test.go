package sim

import (
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
)

// Each test compares a long proof of several hours with a control, and names no mechanism.

// sharedCluster has equal workers of 64 GiB, one tenant's long proof, and another tenant's bursts of short jobs.
type sharedCluster struct {
	workers int
	proof   time.Duration // on one worker
	// If early is not zero, only so many workers are present before the others arrive.
	early   int
	arrival time.Duration

	burst               int // jobs
	takes               time.Duration
	from, every, until  time.Duration
	burstGiB            uint64
	noPauses, oneWorker bool

	// The coordinator's machine is lost so many times, at intervals of 20 minutes. It returns after three minutes.
	losses int
	notice time.Duration
}

// run returns the proof's latency, and the device time that the proof has used.
func (c sharedCluster) run(t *testing.T) (latency, used time.Duration) {
	var cluster *world
	var long *spec
	var short []*spec
	length := c.proof + 10*time.Minute
	m := &mix{
		workers: c.workers, voters: 1, needsAll: true, tenants: []fsm.TenantLimits{{Weight: 1}},
		length: length, urgent: 100_000 * time.Hour, heartbeat: 3 * time.Second, audit: length,
	}
	m.setUp = func(w *world) {
		cluster = w
		w.noise = 0
		w.config.CircuitTimeLimit = time.Hour
		w.config.LongCircuits = true
		for _, o := range w.workers {
			o.slots[0].memory = 64 << 30
			o.slots[0].rate = middleRate
			o.pauses = !c.noPauses
		}
		long = w.nextSpec(3, c.proof, 0).forCircuit(w.swarm.oldCircuits[0]).attached()
		long.statement.WitnessBytes = 1 << 30
		long.setSplitProfile(16, 48<<30)
		long.demand.SplitProfile.Repeated = fsm.WholeTime / 100
		long.demand.SplitProfile.Extension = fsm.WholeTime * 27 / 100
		if c.oneWorker {
			long.workersMax = 1
		}
		w.at(20*time.Second, func() { w.request(greedyName(0), long) })
		if c.early > 0 {
			w.arriveAt(c.early, c.arrival)
		}
		for at := c.from; at < c.until; at += c.every {
			w.at(at, func() {
				for range c.burst {
					q := w.request("other", w.nextSpec(3, c.takes, c.burstGiB<<30))
					q.spec.workersMax = 1
					q.neverGivesUp = true
					short = append(short, q.spec)
				}
			})
		}
		for i := range c.losses {
			w.at(time.Duration(i+1)*20*time.Minute, func() { c.loseCoordinator(w) })
		}
	}
	o := Run(0, Seams{mixed: m}, nil)
	if long.released == 0 || o.Lost+o.Duplicated+o.Unverified+o.Stuck+o.Diverged > 0 {
		job, _ := cluster.voters[0].state.Job(long.id)
		t.Fatalf("the proof is %s: %s; %s", job.State, job.Reason, &o)
	}
	for _, s := range short { // The long proof must not gain at their expense. The client's retries take up to 10 s.
		if s.started == 0 || s.started-s.asked > 15*time.Second {
			t.Fatalf("a short job was submitted at %v, and started at %v", s.asked, s.started)
		}
	}
	latency = (long.released - long.asked).Round(time.Minute)
	used = o.ledger.byTenant[greedyName(0)].Round(time.Minute)
	t.Logf("latency %v, device time %v, %d joins", latency, used, o.Hits[seenJoin])
	return latency, used
}

func (c sharedCluster) loseCoordinator(w *world) {
	for _, m := range w.runningMembers(false) {
		o := m.worker
		if c.notice > 0 {
			o.reclaimed = true
			o.input(func() { o.state.Reclaim(o.wall().Add(c.notice)) })
		}
		w.at(w.now+c.notice, func() { o.crash(true) })
		w.at(w.now+c.notice+3*time.Minute, o.open)
	}
}

// bursts takes about 9 % of the cluster's time if each job takes 90 s.
func bursts(takes time.Duration) sharedCluster {
	return sharedCluster{
		workers: 8, proof: 4 * time.Hour,
		burst: 7, takes: takes, from: 10 * time.Minute, every: 15 * time.Minute, until: 4 * time.Hour, burstGiB: 1,
	}
}

// The devices have the memory to pause their helpers. Jobs of 55 s do so, but jobs of 90 s discard the helpers' work.
func TestBurstsDoNotUndoALongProof(t *testing.T) {
	control, _ := bursts(55 * time.Second).run(t)
	got, _ := bursts(90 * time.Second).run(t)
	if got > control*5/4 {
		t.Errorf("the proof takes %v beside jobs of 90 s, but %v beside jobs of 55 s", got, control)
	}
}

// No device can pause, so helpers cannot keep their work. They should then not cost much device time either.
func TestUselessHelpersCostLittle(t *testing.T) {
	c := bursts(90 * time.Second)
	c.noPauses = true
	latency, used := c.run(t)
	c.oneWorker = true
	alone, usedAlone := c.run(t)
	if latency > alone*9/10 && used > 2*usedAlone {
		t.Errorf("the proof takes %v and uses %v with helpers, but takes %v and uses %v alone", latency, used, alone, usedAlone)
	}
}

// A job of one second arrives every 20 s, and is too large to pause a helper. Six workers arrive after these jobs have ended.
// Each failed join uses up one of the attempt's 240 ranks, so after 80 minutes nobody can join the proof any more.
func TestShortJobsDoNotCloseALongProof(t *testing.T) {
	run := func(until time.Duration) time.Duration {
		latency, _ := sharedCluster{
			workers: 8, proof: 10 * time.Hour, early: 2, arrival: 100 * time.Minute,
			burst: 1, takes: time.Second, from: time.Minute, every: 20 * time.Second, until: until, burstGiB: 60,
		}.run(t)
		return latency
	}
	control, got := run(70*time.Minute), run(90*time.Minute)
	if got > control*5/4 {
		t.Errorf("the proof takes %v after 90 minutes of short jobs, but %v after 70 minutes", got, control)
	}
}

// The helpers take over after each loss, and the proof advances between the losses. Without notices, the fifth loss fails it.
func TestLostCoordinatorsDoNotFailAnAdvancingProof(t *testing.T) {
	for _, notice := range []time.Duration{2 * time.Minute, 0} {
		sharedCluster{workers: 8, proof: 10 * time.Hour, losses: 5, notice: notice}.run(t)
	}
}

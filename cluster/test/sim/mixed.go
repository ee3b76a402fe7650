package sim

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"rpp-node/cluster/state/fsm"
)

// mix is a workload of jobs from 10 ms to an hour, on workers of three sizes. Its greedy tenants always have a queue.
type mix struct {
	workers    int
	voters     int                // 3 if it is zero
	needsAll   bool               // the repair must keep all workers
	groups     bool               // the oracle applies its rules for groups, which take time
	tenants    []fsm.TenantLimits // of the greedy tenants
	backlog    int                // the unfinished jobs that each of them keeps
	splittable float64            // the fraction of those jobs that have a shape
	length     time.Duration
	longest    time.Duration // of a job on a worker of the middle size
	urgent     time.Duration // the mean time between two consensus jobs
	// heartbeat and audit are how often workers report, and how often the oracle looks at everything.
	heartbeat, audit time.Duration
	// setUp adds the faults, and may change the configuration.
	setUp func(w *world)
}

const (
	middleRate  = 5e6
	shortestJob = 10 * time.Millisecond
)

// drawMix draws a small cluster that suffers outages of voters, lost workers and an operator's interventions.
func (w *world) drawMix() *mix {
	m := &mix{
		workers: 3 + w.rng.IntN(4), backlog: 1 + w.rng.IntN(12), longest: pick(w, []time.Duration{time.Minute, 10 * time.Minute, time.Hour}),
		urgent: w.between(10*time.Second, 3*time.Minute), heartbeat: 2 * time.Second, audit: 5 * time.Second, groups: true,
	}
	m.splittable = pick(w, []float64{0, 0.3, 0.8})
	m.length = 5*time.Minute + w.upTo(m.longest)
	for range 1 + w.rng.IntN(3) {
		m.tenants = append(m.tenants, fsm.TenantLimits{Weight: 1 + w.rng.Uint32N(3), Devices: pick(w, []uint32{0, 0, 2})})
	}
	m.setUp = func(w *world) {
		w.swarm.every = m.length / 15
		w.config.JobsMax = pick(w, []int{14, 1000})
		for _, f := range append([]func(*world){
			(*world).crashVoter, (*world).losePower, (*world).isolateLeader, (*world).transferLeadership, (*world).cutWorkers,
			(*world).crashWorker, (*world).drainWorker, (*world).reclaimWorker, (*world).quarantineSomething, (*world).liftSomething,
		}, groupFaults...) {
			if w.chance(0.6) {
				w.swarm.faults = append(w.swarm.faults, f)
			}
		}
		for _, o := range w.workers {
			o.pauses = w.chance(0.6)
		}
		w.addGPUs()
		w.drawOlderWorkers()
		w.every(m.length/20, func() { w.submitBuiltIn("modest", 1+w.rng.IntN(3), w.upTo(5*time.Second), 1<<30) })
		w.every(m.length/5, func() {
			for range 12 {
				w.submitBuiltIn("bursty", 3, 20*time.Second, 1<<30)
			}
		})
	}
	return m
}

func (w *world) checksGroups() bool { return w.mixed != nil && w.mixed.groups }

func greedyName(i int) string { return "greedy-" + strconv.Itoa(i) }

// setUpMix sizes the workers and starts the tenants.
func (w *world) setUpMix() {
	m := w.mixed
	w.ledger.byTenant = map[string]time.Duration{}
	w.swarm.finalised = true
	w.swarm.healAt = m.length
	w.swarm.weak = 0
	w.noise = 0.1
	w.config.TimeLimitMin = 2 * time.Minute
	w.config.TimeLimitMax = 10 * time.Minute
	w.config.CircuitTimeLimit = 4 * time.Hour
	w.config.JobsMax = 10_000
	w.config.WaitMax = 30 * time.Second
	w.config.QueueDepth = 4
	w.config.Lease = max(10*time.Second, 3*m.heartbeat)
	w.config.SilentAfter, w.config.CallerWait = w.config.Lease/2, time.Minute
	for i, o := range w.workers {
		size := i % 3
		o.slots, o.pauses = []*slot{{name: o.name + "/0", memory: deviceMemory << size, rate: middleRate / 2 * float64(int(1)<<size), slow: 1}}, true
	}
	for i := range m.tenants {
		c := newCircuit(greedyName(i), i%3)
		c.blobs.ValuesBytes = uint64(len(c.values))
		w.addOldCircuit(c)
		if m.backlog > 0 {
			w.client.after(5*time.Second, func() { w.refill(c, nil) })
		}
	}
	w.every(m.urgent, func() {
		w.submitBuiltIn(greedyName(w.rng.IntN(len(m.tenants))), 0, w.between(shortestJob, 2*time.Second), 1<<30)
	})
	m.setUp(w)
}

// every repeats something at random times with that mean distance, until the faults end.
func (w *world) every(mean time.Duration, do func()) {
	if wait := 5*time.Second + time.Duration(w.rng.ExpFloat64()*float64(max(mean-5*time.Second, 0))); w.now+wait < w.swarm.healAt {
		w.client.after(wait, func() { do(); w.every(mean, do) })
	}
}

// submitBuiltIn submits a job of a built-in family, which takes that long on a worker of the middle size.
func (w *world) submitBuiltIn(tenant string, class int, takes time.Duration, memory uint64) {
	w.request(tenant, w.nextSpec(class, takes, memory))
}

func (w *world) nextSpec(class int, takes time.Duration, memory uint64) *spec {
	n := len(w.specs)
	return newSpec(fmt.Sprint("mixed-", n), good, byte(n), uint8(class), 1+uint64(takes.Seconds()*middleRate), memory)
}

func (w *world) request(tenant string, s *spec) *request {
	s.tenant, s.asked = tenant, w.now
	q := &request{tenant: tenant, key: key(len(w.requests)), spec: s}
	if s.statement.Attached {
		q.caller = w.newCaller(q)
	}
	w.addSpec(s)
	w.requests = append(w.requests, q)
	w.submit(q)
	return q
}

// refill keeps a greedy tenant's queue full. When the faults end, the tenant cancels what is left.
func (w *world) refill(c *circuit, asked []*request) {
	var open []*request
	for _, q := range asked {
		if !q.answered {
			open = append(open, q)
		}
	}
	if v := w.leading(); v != nil && w.now < w.swarm.healAt {
		for range w.mixed.backlog - len(open) - v.state.LiveJobsOf(c.tenant) {
			open = append(open, w.request(c.tenant, w.greedySpec(c)))
		}
	} else if v != nil && v.state.LiveJobsOf(c.tenant) > 0 {
		w.operate(&fsm.CancelTenantJobs{Tenant: c.tenant})
	}
	w.client.after(10*time.Second, func() { w.refill(c, open) })
}

// greedySpec draws the job of a greedy tenant. Of those with a shape, some are attached, and some fit no single device.
func (w *world) greedySpec(c *circuit) *spec {
	takes := float64(shortestJob) * math.Pow(float64(w.mixed.longest/shortestJob), math.Sqrt(w.rng.Float64()))
	gib := pick(w, []uint64{1, 1, 2, 2, 3, 4, 5, 6, 7, 8, 12, 24})
	s := w.nextSpec(3, time.Duration(takes), gib<<30).forCircuit(c)
	if w.mixed.splittable == 0 || !w.chance(w.mixed.splittable) {
		return s
	}
	if w.chance(0.25) {
		s = s.attached()
		s.statement.WitnessBytes = 1 << 28
	}
	blocks := uint8(4) << w.rng.IntN(3)
	s.setSplitProfile(blocks, 36<<30)
	if !w.chance(0.1) || !s.groupHolds(w.memories(), 0) {
		s.setSplitProfile(blocks, gib<<30)
	}
	w.mayBeFrugal(s)
	return s
}

package capacity

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/monitor/quantile"
	"rpp-node/scheduler"
)

// This file models spot machines. Each machine is taken away at a random moment after a notice, and a replacement
// without any of its work joins later.

const (
	// reclaimNotice is the notice that EC2 gives.
	reclaimNotice = 2 * time.Minute
	// defaultReplaceAfter is the time from a loss until the replacement has joined, unless a kind states it.
	defaultReplaceAfter = 3 * time.Minute
)

// spot says how the devices of a kind are lost. The zero value is for devices that stay.
type spot struct {
	perHour      float64
	replaceAfter time.Duration
}

func (q *Question) spotOf(k *Kind) spot {
	return spot{valueOr(k.LossRate, q.LossRate), time.Duration(valueOr(k.ReplaceAfter, config.Duration(defaultReplaceAfter)))}
}

// HasLosses reports whether the devices of some kind can be taken away.
func (q *Question) HasLosses() bool {
	if q.Fleet == nil {
		return q.LossRate > 0
	}
	return slices.ContainsFunc(q.Fleet.Kinds, func(k Kind) bool { return q.spotOf(&k).perHour > 0 })
}

// checkLosses refuses a question with more losses than can be simulated.
func (s *study) checkLosses() error {
	losses := 0.0
	for _, k := range s.Fleet.Kinds {
		losses += s.spotOf(&k).perHour * float64(max(k.Count, k.most())) * s.demand.span.Hours()
	}
	if losses*float64(s.Seeds) > workMax {
		return refuse("%.0f lost devices with %d seeds exceed the limit of %d simulated losses: choose a shorter period or fewer seeds", losses, s.Seeds, workMax)
	}
	return nil
}

// horizon returns the time at which a run is cut off. Without it, a proof that is lost again and again would keep the
// run going for ever.
func (r *run) horizon() time.Duration {
	if r.tally.lost == 0 {
		return 1<<63 - 1
	}
	return r.span + 2*proofMax
}

// planLoss draws the moment of the device's next loss. Each device has its own generator, so that fleets of different sizes
// meet the same losses.
func (d *device) planLoss(random *rand.Rand) {
	if d.perHour == 0 {
		return
	}
	r := d.run
	const longestHours = 1e6 // This is beyond every run, and fits a duration.
	notice := max(r.now, d.from) + time.Duration(min(random.ExpFloat64()/d.perHour, longestHours)*float64(time.Hour))
	r.at(notice, func() {
		d.reclaimAt = r.time().Add(reclaimNotice)
		d.beat()
	})
	r.at(notice+reclaimNotice, d.vanish)
	r.at(notice+reclaimNotice+d.replaceAfter, func() {
		d.absent = false
		// The replacement may get a grant, whose way takes at most this long. Until then, no caller gives up.
		r.changes = max(r.changes, r.now+longTimeout/4)
		d.join()
		r.review()
		d.planLoss(random)
	})
}

// vanish takes the device away, with all its parts and results.
func (d *device) vanish() {
	waiting := d.queue
	d.queue = nil
	for _, p := range append(waiting, d.paused, d.running) {
		if p != nil {
			d.remove(p)
		}
	}
	d.reporting = nil
	d.former = nil
	d.stepEnds = 0
	d.reclaimAt = time.Time{}
	d.absent = true
	d.losses++
	d.run.tally.lost++
	d.run.step(scheduler.WorkerLost{Worker: d.worker, Dead: true})
}

// Losses shows how the loss of devices changes a fleet's latency and cost.
type Losses struct {
	Kinds []KindLosses `json:"kinds"`
	// Lost is the mean number of devices that are lost in a run.
	Lost float64 `json:"lost_devices"`
	// These figures are for the same fleet and load without losses. The fleet's own figures include the losses.
	P50Without          float64 `json:"p50_without_losses_ms"`
	P95Without          float64 `json:"p95_without_losses_ms"`
	CostPerProofWithout float64 `json:"cost_per_proof_without_losses"`
}

// KindLosses says how the devices of a kind are lost.
type KindLosses struct {
	Kind         string  `json:"kind"`
	PerHour      float64 `json:"losses_per_hour"`
	ReplaceAfter float64 `json:"replace_after_ms"`
}

// lossesOf returns nil for a kind whose devices stay.
func (q *Question) lossesOf(k *Kind) *KindLosses {
	if s := q.spotOf(k); s.perHour > 0 {
		return &KindLosses{k.Name, s.perHour, float64(load.Millis(s.replaceAfter))}
	}
	return nil
}

// withoutLosses returns the same fleet with devices that stay.
func (s setup) withoutLosses() *setup {
	s.lifetimes = slices.Clone(s.lifetimes)
	for i := range s.lifetimes {
		s.lifetimes[i].spot = spot{}
	}
	return &s
}

// losses compares a fleet with the same fleet whose devices stay. It returns nil if the fleet loses no devices.
func (s *study) losses(counts []int) *Losses {
	out := new(Losses)
	for i, k := range s.Fleet.Kinds {
		if l := s.lossesOf(&k); l != nil && counts[i] > 0 {
			out.Kinds = append(out.Kinds, *l)
		}
	}
	if out.Kinds == nil {
		return nil
	}
	for _, o := range s.runs(counts, ofService, s.Seeds) {
		out.Lost += float64(o.lost) / float64(s.Seeds)
	}
	lossless := s.addRuns(s.ctx, nil, s.Seeds, s.setup(s.demand, counts).withoutLosses(), ofService)
	out.P50Without = latency(all, func(s Served) float64 { return s.P50 }).median(lossless)
	out.P95Without = p95(all).median(lossless)
	out.CostPerProofWithout = ratio(s.cost(counts), gauge(perHour).median(lossless))
	return out
}

// ProofLosses is the latency of one proof on workers that can be lost.
type ProofLosses struct {
	// A latency is 0 if too many runs end without a proof.
	P50 float64 `json:"p50_ms"`
	P95 float64 `json:"p95_ms"`
	// Failed is the share of the runs that end without a proof.
	Failed float64 `json:"failed"`
	// Cost is the price of all workers for the mean latency of the runs that end with a proof. CostWithout is their
	// price for the latency without losses.
	Cost        float64 `json:"cost_per_proof"`
	CostWithout float64 `json:"cost_per_proof_without_losses"`
}

// SizeWithLosses is Size for a question that has losses. It simulates the proof on each number of workers.
func SizeWithLosses(ctx context.Context, q Question, targetMS float64) (*Sizing, error) {
	if err := q.check(1); err != nil {
		return nil, err
	}
	s := &study{Question: q, ctx: ctx}
	out, err := s.size(targetMS, s.addLosses)
	if err != nil {
		return nil, err
	}
	out.Seeds = q.Seeds
	return out, ctx.Err()
}

// addLosses adds the simulated delays to the computed latency of one proof, and judges the proof by the result.
func (s *study) addLosses(kind int, p *OneProof, targetMS float64) {
	k := &s.Fleet.Kinds[kind]
	if s.lossesOf(k) == nil || p.Used == 0 || s.ctx.Err() != nil {
		return
	}
	counts := withCount(make([]int, len(s.Fleet.Kinds)), kind, p.Workers)
	s.Trying(s.devices(counts).String())
	job := s.Circuit.Job()
	one := &demand{jobKinds: []jobKind{jobKindOf(job)}, arrivals: []arrival{{request: &request{job: schedulerJob(job)}}}}
	s.Circuit.completeAll(one)
	set := s.setup(one, counts)
	for i := range set.lifetimes {
		set.lifetimes[i].from = 0
	}
	lossless := set.withoutLosses().simulate(s.ctx, randomness{}, s.Seed, 0).classes[all].P50
	var latencies []float64
	for _, o := range s.addRuns(s.ctx, nil, s.Seeds, set, randomness{}) {
		if c := o.classes[all]; c.Released > 0 {
			latencies = append(latencies, p.Latency+max(c.P50-lossless, 0))
		}
	}
	const hourMS = 3600e3
	released := float64(len(latencies)) / float64(s.Seeds)
	among := func(share float64) float64 { // A run without a proof counts as the slowest.
		if share > released {
			return 0
		}
		return quantile.Of(latencies, min(share/released-1e-9, 1))
	}
	p.Losses = &ProofLosses{
		P50: among(0.5), P95: among(0.95), Failed: 1 - released,
		Cost: k.cost(p.Workers) * mean(latencies) / hourMS, CostWithout: k.cost(p.Workers) * p.Latency / hourMS,
	}
	p.Meets = p.Losses.P95 > 0 && p.Losses.P95 <= targetMS
}

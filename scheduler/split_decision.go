package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"rpp-node/scheduler/costmodel"
)

// This file decides whether a job that fits one device should instead begin as a split: one proof that a group of
// devices computes together. The first device is the coordinator, and the others are helpers.
//
// planSplit rules out the jobs that must stay whole, and lists the idle devices with the best helper first.
// bestEnlargement then predicts the time of each prefix of that list, and keeps a larger group only if it saves enough.
// For example, if the upload of the witness is negligible, a job that takes 100 s alone is split only if a group needs
// at most 80 s. If two devices need 60 s, a larger group must need at most 55.2 s.
//
// Work is measured in cells, a unit of about one trace cell. The extended rows of a proof are divided into blocks, the
// units of memory, and each block into shards, the units of work.

const (
	// SplitGain is the fraction of the latency that a split must save. GrowthGain is the fraction of a group's latency that
	// a larger group must save.
	SplitGain, GrowthGain = 0.3, 0.08
	// joinableSplitGain replaces SplitGain for a proof that idle devices could join later, because they help more from the
	// start. A group that takes a quarter longer than predicted is then still no slower than one device.
	joinableSplitGain = 0.2
	// similarSpeedFactor is the factor by which two devices' rates may differ and still count as equal. It is generous
	// because rates are noisy, and a device that is passed over for one bad measurement is not measured again. If a
	// helper really takes twice as long, another participant can steal one of its shards.
	similarSpeedFactor = 2
)

// groupPlan is a proposed group for a job, with its predicted time.
type groupPlan struct {
	devices      []*device     // the coordinator first
	cut          costmodel.Cut // the division of the proof's shards among the devices
	networkTime  time.Duration
	timeFraction float64 // the group's time divided by the coordinator's time alone; 0 if unknown
}

// planSplit chooses the devices that should share a job which would otherwise be granted to first. The group is nil if
// the job stays whole. In either case, why explains the decision to users. It is empty if splits are disabled, or if
// the job cannot be divided.
func (p *groups) planSplit(j *job, first *device) (_ *groupPlan, why string) {
	switch {
	case p.s.config.SplitMax < 2 || j.SplitProfile.Blocks < 2:
		return nil, ""
	case j.DevicesMax == 1:
		return nil, "its tenant allows only one worker"
	case j.tenant.remainingDevices() < 2:
		return nil, fmt.Sprintf("the tenant's limit on devices is %d", j.tenant.limits.Devices)
	case j.Cells < p.s.config.SplitCells:
		return nil, fmt.Sprintf("the job has %d cells of work, and limits.split_cells is %d", j.Cells, p.s.config.SplitCells)
	case j.hasFailedAttempt():
		return nil, "an attempt has failed"
	case j.groupState.moreComing || p.otherJobsWait(j): // moreComing: the client is about to submit further jobs.
		return nil, "other jobs are waiting"
	case !p.s.allows(forParticipant, j, first):
		return nil, p.s.filter(j, forParticipant).whyRejected(first)
	}
	idle := p.appendIdleHelpers(j, []*device{first})
	if len(idle) == 1 {
		if why := p.whyNoHelper(first, j, forParticipant); why != "" {
			return nil, reasonNoHelper + ": " + why
		}
		return nil, reasonNoHelper
	}
	g := p.bestEnlargement(j, idle, &groupPlan{devices: idle[:1], timeFraction: 1})
	if len(g.devices) == 1 {
		return nil, fmt.Sprintf("the job is predicted to take %s, and %s, serial work, the network, slower devices or their memory would cancel the gain", roundDuration(first.predictRunTime(j)), describeRepeatedWork(j))
	}
	alone := p.latency(j, first, 1)
	return g, fmt.Sprintf("%s, split over %d devices: predicted %s instead of %s alone; %s",
		jobKind(j.RateKey, j.Class), len(g.devices), roundDuration(p.latencyWithKey(j, g)), roundDuration(alone), p.describePrediction(j, g))
}

// hasFailedAttempt reports whether the job bears any mark of an earlier attempt that rules out a new split: a failure,
// a proof that must be repeated, or helpers that still have leases.
func (j *job) hasFailedAttempt() bool {
	failed := j.groupState.splitDisabled || j.blame.mustRunAlone || len(j.blame.avoided) > 0
	mustRepeatProof := j.checks.proofsWanted > 1
	hasOldHelpers := len(j.groupState.helpers) > 0
	return failed || mustRepeatProof || hasOldHelpers
}

const reasonNoHelper = "no idle device can help"

// whyNoHelper names an idle device that cannot help a coordinator, and says why. It returns "" if there is none.
func (p *groups) whyNoHelper(coordinator *device, j *job, usedFor purpose) string {
	filter := p.s.filter(j, usedFor)
	for _, d := range p.s.devices {
		if d == coordinator || d.leaseCount() > 0 || !d.isInService() {
			continue
		}
		if why := cmp.Or(filter.whyRejected(d), p.whyIncompatible(coordinator, d)); why != "" {
			return why
		}
	}
	return ""
}

// whyIncompatible says why two devices cannot share a proof, or returns "".
func (p *groups) whyIncompatible(coordinator, d *device) string {
	switch {
	case d.build != coordinator.build:
		return fmt.Sprintf("%s runs another build", d.worker.id)
	case !p.canConnect(coordinator.worker, d.worker):
		return fmt.Sprintf("%s and %s could not connect", coordinator.worker.id, d.worker.id)
	case d.sharesGPU(coordinator):
		return fmt.Sprintf("%s is a slot of the same GPU", d.id)
	}
	return ""
}

// appendIdleHelpers appends the idle devices that could help devices[0], beginning with the fastest and largest.
func (p *groups) appendIdleHelpers(j *job, devices []*device) []*device {
	return p.appendHelpers(j, devices, p.s.filter(j, forParticipant).allowedDevices(p.s.devices))
}

// appendHelpers is like appendIdleHelpers, but chooses from the given candidates, which may be busy.
func (p *groups) appendHelpers(j *job, devices, candidates []*device) []*device {
	coordinator, given := devices[0], len(devices)
	for _, d := range candidates {
		if !slices.Contains(devices, d) && p.canHelp(coordinator, d) && !slices.ContainsFunc(devices, d.sharesGPU) {
			devices = append(devices, d)
		}
	}
	helpers := devices[given:]
	spreadOverWorkers(devices[:given], helpers) // This order breaks the ties of the stable sort.
	slices.SortStableFunc(helpers, func(a, b *device) int {
		fasterFirst := cmp.Compare(slowness(a, coordinator, j), slowness(b, coordinator, j))
		// One slow relay delays the whole group, so it must not stand in every prefix.
		slowRelaysLast := cmp.Compare(p.relaySlowness(j, a, coordinator), p.relaySlowness(j, b, coordinator))
		largerFirst := cmp.Compare(b.maxBlocks(j), a.maxBlocks(j))
		return cmp.Or(fasterFirst, slowRelaysLast, largerFirst)
	})
	return devices
}

// spreadOverWorkers sorts the candidates so that each comes from the worker with the fewest busy or chosen devices. The
// devices of a worker share its cores and its memory bandwidth, and they fail together. For example, the devices a/0,
// a/1, b/0 of two idle workers are sorted as a/0, b/0, a/1.
func spreadOverWorkers(chosen, candidates []*device) {
	inUse := map[*worker]int{}                           // busy or chosen devices, and the candidates so far
	neighbours := make(map[*device]int, len(candidates)) // inUse at each candidate's turn
	for _, d := range candidates {
		if _, counted := inUse[d.worker]; !counted {
			for _, e := range d.worker.devices {
				busyOutsider := e.leaseCount() > 0 && !slices.Contains(candidates, e)
				if slices.Contains(chosen, e) || busyOutsider {
					inUse[d.worker]++
				}
			}
		}
		neighbours[d] = inUse[d.worker]
		inUse[d.worker]++
	}
	slices.SortStableFunc(candidates, func(a, b *device) int { return cmp.Compare(neighbours[a], neighbours[b]) })
}

// bestEnlargement tries ever longer prefixes of devices, and keeps each prefix that saves enough over the best group so
// far. It returns g if no larger group pays.
func (p *groups) bestEnlargement(j *job, devices []*device, g *groupPlan) *groupPlan {
	for k := len(g.devices) + 1; k <= min(len(devices), p.configuredSizeLimit(j.DevicesMax), j.tenant.remainingDevices()); k++ {
		if larger := p.planGroup(j, devices[:k]); larger != nil && p.isWorthEnlarging(j, larger, g) {
			g = larger
		}
	}
	return g
}

// isWorthEnlarging reports whether a larger group saves enough of a smaller group's latency. That latency includes the
// upload of the witness, which no group shortens.
func (p *groups) isWorthEnlarging(j *job, larger, smaller *groupPlan) bool {
	first := smaller.devices[0]
	// Like timeFraction, upload is a fraction of the coordinator's time alone.
	upload := p.uploadSeconds(j, first) / first.predictRunTime(j).Seconds()
	gain := GrowthGain
	if len(smaller.devices) == 1 {
		gain = SplitGain
		if p.isJoinable(j, first) {
			gain = joinableSplitGain
		}
	}
	return upload+larger.timeFraction <= (1-gain)*(upload+smaller.timeFraction)
}

// planGroup divides the job among the devices of a new group. It returns nil if they lack the memory.
func (p *groups) planGroup(j *job, devices []*device) *groupPlan {
	cut, ok := j.SplitProfile.Cut(membersOf(j, devices))
	if !ok {
		return nil
	}
	return p.planWithNetworkTime(j, devices, cut, p.relaySeconds(j, devices)+p.downloadSeconds(j, len(devices)-1))
}

func membersOf(j *job, devices []*device) []costmodel.Member {
	members := make([]costmodel.Member, len(devices))
	for i, d := range devices {
		members[i] = costmodel.Member{MaxBlocks: d.maxBlocks(j), Slowness: slowness(d, devices[0], j), Serial: j.SerialOn(d.threads)}
	}
	return members
}

// planWithNetworkTime returns the plan of a group with the given cut. seconds is the group's time on the network for
// the witness. The time for exchanging the quotient is added to it.
func (p *groups) planWithNetworkTime(j *job, devices []*device, cut costmodel.Cut, seconds float64) *groupPlan {
	seconds += p.quotientSeconds(j, devices)
	return &groupPlan{
		devices:      devices,
		cut:          cut,
		networkTime:  clampDuration(seconds * 1e9),
		timeFraction: cut.Time + seconds/devices[0].predictRunTime(j).Seconds(),
	}
}

func (g *groupPlan) predictRunTime(j *job) time.Duration {
	return clampDuration(float64(g.devices[0].predictRunTime(j)) * g.timeFraction)
}

// The client reads and hashes the witness, and verifies the proof. Its work in cells is clientCells, plus
// clientCellsPerByte for each byte of the witness. Both are estimates.
const clientCells, clientCellsPerByte = 1e6, 0.012

// latency predicts the time that a client waits if proving takes the fraction share of the device's time for the whole
// proof. The client is assumed to have one core like those of the device's worker.
func (p *groups) latency(j *job, d *device, share float64) time.Duration {
	// Times are in nanoseconds. Converting each product to float64 keeps the compiler from fusing it with an addition,
	// which would round differently on some processors.
	clientWork := clientCells + float64(clientCellsPerByte*float64(j.witnessBytes()))
	client := float64(clientWork * d.host(j, d).CoreCellTime())
	upload := float64(p.uploadSeconds(j, d) * 1e9)
	proving := float64(float64(d.predictRunTime(j)) * share)
	return clampDuration(client + upload + proving)
}

// latencyWithKey predicts the latency of a group, including the time to make the proving key on devices that lack it.
func (p *groups) latencyWithKey(j *job, g *groupPlan) time.Duration {
	return p.latency(j, g.devices[0], p.timeFractionWithKey(j, g))
}

// describePrediction gives the terms of a group's predicted time.
func (p *groups) describePrediction(j *job, g *groupPlan) string {
	w, source := g.devices[0].worker, "assumed"
	if p.linkMeasured(w) {
		source = "measured"
	}
	cut := g.initialCut(j)
	text := fmt.Sprintf("%d shards, at most %d on one device; %s, and a predicted %s on the network (%s: %.0f Mbit/s)",
		1<<cut.LogShards, slices.Max(cut.Shares), describeRepeatedWork(j), roundDuration(g.networkTime), source, p.bandwidth(w)*8/1e6)
	if slices.ContainsFunc(g.devices, func(d *device) bool { return d.lacksKey(j, j.memberPlan(d, false)) }) {
		text += "; this includes making the key"
	}
	return text
}

func describeRepeatedWork(j *job) string {
	return fmt.Sprintf("%.0f %% repeated work", 100*j.SplitProfile.Repeated)
}

// slowness returns the time of device d for the whole proof in normal mode, divided by the time that the coordinator
// would need alone, possibly in a slower mode that saves memory.
func slowness(d, coordinator *device, j *job) float64 {
	return rateRatio(d, coordinator, j) / coordinator.slowdown(j)
}

// rateRatio returns how many times slower d is than the coordinator. A helper is never timed alone, so its rate is
// uncertain. The result is therefore 1 unless both the rates for such jobs and the devices' general rates differ by
// more than similarSpeedFactor, in the same direction. It is then the ratio that is closer to 1.
func rateRatio(d, coordinator *device, j *job) float64 {
	specific := d.cellTime(j.rateIndex) / coordinator.cellTime(j.rateIndex)
	general := d.defaultCellTime / coordinator.defaultCellTime
	switch {
	case min(specific, general) > similarSpeedFactor:
		return min(specific, general)
	case max(specific, general) < 1.0/similarSpeedFactor:
		return max(specific, general)
	}
	return 1
}

// otherJobsWait reports whether a split of j would take devices that other jobs could use. It first removes the expired
// reservations, which are the places in the queue of jobs that have been admitted but not yet committed by Raft.
func (p *groups) otherJobsWait(j *job) bool {
	p.s.reservations.removeExpired(p.s)
	if p.s.reservations.count() > 0 { // Another job is about to arrive.
		return true
	}
	idle, movable := p.idleDevicesAndMovableJobs()
	others := p.appendQueuedJobs(movable, j)
	return slices.ContainsFunc(others, func(k *job) bool {
		// A job whose tenant is at its limit of devices can start only by replacing one of that tenant's helpers.
		mayStart := k.tenant.remainingDevices() > 0 || p.canDisplaceOwnHelper(k)
		if !mayStart {
			return false
		}
		// If there are idle devices, k counts only if it is too large for a single device, or could use one of them.
		return len(idle) == 0 || p.isOversized(k) || slices.ContainsFunc(idle, p.s.filter(k, forCapacity).allows)
	})
}

// idleDevicesAndMovableJobs returns the usable devices without a lease, and the leased jobs that could move to another
// device: those that have not begun and are not tied to their device, and those that are late on an untrusted device.
func (p *groups) idleDevicesAndMovableJobs() (idle []*device, movable []*job) {
	for _, d := range p.s.devices {
		if d.leaseCount() == 0 && p.s.isUsable(d) {
			idle = append(idle, d)
		}
		for _, l := range slices.Concat(d.queue, d.incoming) {
			unstarted := !l.isCancelled() && !l.hasBegun()
			tiedToDevice := l.isPreemptor() || l.isHelper() || l.job.isAttached()
			couldMove := unstarted && !tiedToDevice
			if couldMove || (l == d.currentLease() && p.s.isUntrustedAndLate(l)) {
				movable = append(movable, l.job)
			}
		}
	}
	return idle, movable
}

// appendQueuedJobs appends the first job of each flow (a queue of similar jobs), which stands for the whole flow. It
// omits a flow that holds only j.
func (p *groups) appendQueuedJobs(jobs []*job, j *job) []*job {
	for _, head := range p.waitingJobs() {
		holdsOnlyJ := head == j && head.queuePosition.flow.jobs.len() <= 1
		if !holdsOnlyJ {
			jobs = append(jobs, head)
		}
	}
	// waitingJobs omits the queues that the running placement pass has set aside as blocked. Add those that may be
	// blocked only by their tenant's limit on devices, because their jobs might replace a helper of the same tenant.
	for _, q := range p.s.blockedQueues {
		if q.tenant.remainingDevices() > 0 {
			continue
		}
		for _, f := range q.flows {
			jobs = append(jobs, f.jobs.first())
		}
	}
	return jobs
}

// maxBlocks returns how many of the job's blocks (pieces of the extended rows) fit the device's memory.
func (d *device) maxBlocks(j *job) int { return j.maxBlocksOn(d) }

// usesGPU reports whether the device is a GPU that has not been set aside after a failure.
func (d *device) usesGPU() bool { return d.isGPU && !d.gpuSetAside }

package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// specKey identifies a job's spec (the description of what to prove) within one tenant. A spec is quarantined only for
// the tenant whose job has failed.
type specKey struct {
	tenant string
	spec   [32]byte
}

// quarantine is the policy that keeps work away from faulty devices and workers, and fails the jobs of specs that crash
// devices. It has the entries of the replicated Raft state. It also has the devices and workers that this scheduler has
// just proposed, so that their quarantine takes effect before it is committed.
//
// If too many specs of one tenant are quarantined in a short time, the policy closes the tenant's intake: the tenant's
// new jobs are refused for a while.
//
// The policy also owns device.quarantined. These invariants hold after each step:
//
//   - d.quarantined equals covers(d), and a quarantined device has no live lease.
//   - devices, workers and specs each have at most quarantinesMax entries.
type quarantine struct {
	s       *Scheduler
	devices map[DeviceID]bool
	workers map[WorkerID]bool
	specs   map[specKey]time.Time
	// recentSpecs has, by tenant, the times at which its latest specs were quarantined. intakeClosedUntil has the time
	// at which the tenant's intake opens again.
	recentSpecs       map[string][]time.Time
	intakeClosedUntil map[string]time.Time
}

func newQuarantine(s *Scheduler) quarantine {
	return quarantine{
		s: s, devices: map[DeviceID]bool{}, workers: map[WorkerID]bool{}, specs: map[specKey]time.Time{},
		recentSpecs: map[string][]time.Time{}, intakeClosedUntil: map[string]time.Time{},
	}
}

// covers reports whether an entry quarantines the device, its GPU or its worker.
func (p *quarantine) covers(d *device) bool { return p.entryFor(d) != "" || p.workers[d.worker.id] }

// refreshJoinedWorker sets quarantined on the devices of a worker that has joined. Unlike refreshWorker, it cancels no
// lease, because the work that the worker still holds is checked afterwards.
func (p *quarantine) refreshJoinedWorker(w *worker) {
	for _, d := range w.devices {
		d.quarantined = p.covers(d)
	}
}

// entryFor returns the ID under which a device is quarantined, or "". That is the device's own ID, the ID of its GPU,
// or the ID of another slot (a device that shares that GPU).
func (p *quarantine) entryFor(d *device) DeviceID {
	if p.devices[d.id] {
		return d.id
	}
	if gpuID := d.gpuID(); gpuID != "" && p.devices[gpuID] {
		return gpuID
	}
	for _, e := range d.worker.devices {
		if d.sharesGPU(e) && p.devices[e.id] {
			return e.id
		}
	}
	return ""
}

// isQuarantined reports whether a device is quarantined, even if its worker no longer offers it.
func (p *quarantine) isQuarantined(id DeviceID, w WorkerID) bool {
	if p.devices[id] || p.workers[w] {
		return true
	}
	d := p.s.deviceByID[id]
	return d != nil && d.quarantined
}

// proposeDevice proposes a device's quarantine. If that brings the worker to Config.NodeDevices quarantined devices, it
// also proposes the quarantine of the worker, which actions and messages call the node.
func (p *quarantine) proposeDevice(id DeviceID, w WorkerID, reason string) {
	if p.isQuarantined(id, w) {
		return
	}
	p.s.counters.DevicesQuarantined++
	p.s.recordDecision(Decision{Kind: "quarantine-device", Device: id, Reason: reason})
	a := QuarantineDevice{Device: id, Worker: w, Reason: reason}
	if d := p.s.deviceByID[id]; d != nil {
		a.GPUID = d.gpuID()
	}
	p.s.emit(a)
	p.addDevice(id)
	if n := p.countDevices(w); n >= p.s.config.NodeDevices {
		reason := fmt.Sprintf("the node has %s in quarantine", plural(n, "device"))
		p.s.recordDecision(Decision{Kind: "quarantine-node", Device: DeviceID(w), Reason: reason})
		p.s.emit(QuarantineNode{Worker: w, Reason: reason})
		p.addWorker(w)
	}
}

// countDevices counts the quarantined devices of a worker. The slots of a GPU count once. A GPU counts even if the
// worker no longer offers it. Otherwise a worker could avoid the quarantine of its node by reporting ever new UUIDs.
func (p *quarantine) countDevices(id WorkerID) int {
	w := p.s.workers[id]
	if w == nil {
		return 0
	}
	n := 0
	for i, d := range w.devices { // the devices on offer; a GPU is counted at its first slot
		if d.quarantined && !slices.ContainsFunc(w.devices[:i], d.sharesGPU) {
			n++
		}
	}
	// Add the GPUs that are no longer on offer. The order of the map does not affect the count.
	for gpuID := range p.devices {
		if gpuID.isGPUOf(id) && !slices.ContainsFunc(w.devices, func(d *device) bool { return d.gpuID() == gpuID }) {
			n++
		}
	}
	return n
}

func (p *quarantine) addDevice(id DeviceID) {
	if len(p.devices) < quarantinesMax {
		p.devices[id] = true
	}
	p.refreshWorker(id.worker())
}

func (p *quarantine) liftDevice(id DeviceID) {
	delete(p.devices, id)
	p.refreshWorker(id.worker())
}

func (p *quarantine) addWorker(id WorkerID) {
	if len(p.workers) < quarantinesMax {
		p.workers[id] = true
	}
	p.refreshWorker(id)
}

func (p *quarantine) liftWorker(id WorkerID) {
	delete(p.workers, id)
	p.refreshWorker(id)
}

func (p *quarantine) refreshWorker(id WorkerID) {
	if w := p.s.workers[id]; w != nil {
		for _, d := range w.devices {
			p.refreshDevice(d)
		}
	}
}

// refreshDevice updates d.quarantined, and cancels the leases of a device that has just become quarantined.
func (p *quarantine) refreshDevice(d *device) {
	if d.quarantined == p.covers(d) {
		return
	}
	d.quarantined = !d.quarantined
	p.s.rates.capacityStale = true
	if d.quarantined {
		p.s.cancelDeviceLeases(d, "the device is quarantined")
	}
}

// drainDevice stops giving new work to the device that made a result, without quarantining it. It does nothing if the
// device has changed its build (software version) since that result.
func (p *quarantine) drainDevice(r result, reason string) {
	d := p.s.deviceByID[r.device]
	if d == nil || d.drained || d.build != r.build {
		return
	}
	d.drained = true
	p.s.rates.capacityStale = true
	p.s.recordDecision(Decision{Kind: "drain-device", Device: d.id, Reason: reason})
	p.s.emit(DrainDevice{Device: d.id, Worker: d.worker.id, Reason: reason})
	p.s.evictFromLeavingDevices(d.worker)
}

// addSpec fails the jobs of a quarantined spec, and closes the tenant's intake if several of its specs were quarantined
// recently.
func (p *quarantine) addSpec(e SpecQuarantined) {
	key := specKey{e.Tenant, e.Spec}
	at := e.At
	if at.IsZero() {
		at = p.s.now
	}
	if _, known := p.specs[key]; !known && len(p.specs) < quarantinesMax {
		p.specs[key] = at
		p.countSpec(e.Tenant, at)
	}
	var affected []*job
	for _, j := range p.s.jobs { // A quarantine is too rare to justify the memory of an index.
		if j.Spec == e.Spec && j.Tenant == e.Tenant && j.state != JobEnded {
			affected = append(affected, j)
		}
	}
	sortByAge(affected)
	for _, j := range affected {
		p.s.failJob(j, CodeQuarantined, "its spec was quarantined for this tenant")
	}
}

func (p *quarantine) liftSpec(key specKey) { delete(p.specs, key) }

// countSpec counts a quarantined spec against its tenant, and closes the tenant's intake at the limit.
func (p *quarantine) countSpec(tenant string, at time.Time) {
	since := p.s.now.Add(-p.s.config.IntakeWindow)
	recent := slices.DeleteFunc(p.recentSpecs[tenant], func(t time.Time) bool { return t.Before(since) })
	if !at.Before(since) {
		recent = append(recent, at)
	}
	p.recentSpecs[tenant] = recent
	if len(recent) < p.s.config.IntakeSpecs {
		if len(recent) == 0 {
			delete(p.recentSpecs, tenant)
		}
		return
	}
	// The limit is reached, so the count starts again. An intake that is already closed keeps its time of reopening.
	delete(p.recentSpecs, tenant)
	if p.s.now.Before(p.intakeClosedUntil[tenant]) {
		return
	}
	until := p.s.now.Add(p.s.config.IntakeClosedFor)
	p.intakeClosedUntil[tenant] = until
	reason := fmt.Sprintf("the tenant had %s quarantined within %v", plural(len(recent), "spec"), p.s.config.IntakeWindow)
	p.s.counters.IntakesClosed++
	p.s.recordTenantDecision("close-intake", tenant, reason)
	p.s.emit(CloseIntake{Tenant: tenant, Until: until, Reason: reason})
}

// handleIntakeClosed closes a tenant's intake until the event's time, or opens it if that time has passed.
func (p *quarantine) handleIntakeClosed(e IntakeClosed) {
	if !e.Until.After(p.s.now) {
		delete(p.intakeClosedUntil, e.Tenant)
	} else if len(p.intakeClosedUntil) < quarantinesMax {
		p.intakeClosedUntil[e.Tenant] = e.Until
	}
}

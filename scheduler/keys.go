package scheduler

import "slices"

// This file predicts which proving keys a device has cached, and what a missing key costs. For its first job of a
// circuit, a device downloads the preprocessed values and computes the key. The delay is included in predicted times.
// It is ignored when the size of a new group of devices is chosen, because it occurs once, and the circuit's later jobs
// gain from the key.
//
// A plan (DevicePlan) is one way to prove a job on a device. Different plans may need different kinds of key. Work is
// measured in cells, which are the entries of the trace tables.

// cachedKeysMax is how many keys a device is assumed to keep.
const cachedKeysMax = 4

// Key describes the key of a user's circuit. It is zero if the circuit has no preprocessed values.
type Key struct {
	Circuit [32]byte // identifies the circuit
	Bytes   uint64   // the size of the preprocessed values
}

// cachedKey is a key that a device has. Its kind is a PlanName.Key, or 0 for the kind that a worker uses if it ignores
// the plan's name (PlanName.Implied).
type cachedKey struct {
	circuit [32]byte
	kind    uint32
}

// keyOf returns the key that the job needs under the named plan.
func (j *Job) keyOf(n PlanName) cachedKey {
	if n.Implied {
		return cachedKey{circuit: j.Key.Circuit}
	}
	return cachedKey{j.Key.Circuit, n.Key}
}

// hasKey reports whether the device has exactly the key that the plan needs. Another kind of key for the same circuit
// saves no work.
func (d *device) hasKey(j *job, p *DevicePlan) bool { return slices.Contains(d.keys, j.keyOf(p.Name)) }

func (d *device) lacksKey(j *job, p *DevicePlan) bool { return j.Key.Bytes > 0 && !d.hasKey(j, p) }

// lacksValues reports whether the device's worker must download the preprocessed values.
func (d *device) lacksValues(j *job) bool {
	return j.Key.Bytes > 0 && !slices.ContainsFunc(d.keys, j.isOwnKey)
}

// isOwnKey reports whether k is a key of any kind for the job's circuit.
func (j *Job) isOwnKey(k cachedKey) bool { return k.circuit == j.Key.Circuit }

// recordKey records that the device has the plan's key, because it has finished work on the job under that plan. The
// key replaces any other key for the circuit, and evicts the oldest key if the cache is full.
func (d *device) recordKey(j *job, plan PlanName) {
	if j.Key.Bytes == 0 {
		return
	}
	d.keys = slices.DeleteFunc(d.keys, j.isOwnKey)
	d.keys = append(d.keys[max(len(d.keys)+1-cachedKeysMax, 0):], j.keyOf(plan))
}

// keyCells returns the part of Job.Cells that is spent on the key. The fractions in the job's SplitProfile exclude it.
func (j *Job) keyCells() uint64 {
	if len(j.Plans) == 0 {
		return 0
	}
	return j.Plans[0].KeyCells
}

// keyTimeFraction returns the time that the device needs to compute the plan's whole key, as a fraction of its time for
// a proof with a cached key. It returns 0 if the device does not lack the key.
func (d *device) keyTimeFraction(j *job, p *DevicePlan) float64 {
	if !d.lacksKey(j, p) || p.KeyCells >= j.Cells {
		return 0
	}
	return float64(p.KeyCells) / float64(j.Cells-p.KeyCells)
}

// keyTimeFractionOf is keyTimeFraction for g.devices[member]. If the plan shares the key among the group, the member
// computes only the part that its shards need.
func (g *groupPlan) keyTimeFractionOf(j *job, member int) float64 {
	d := g.devices[member]
	plan := j.memberPlan(d, false)
	if !plan.SharesKey || member >= len(g.cut.Shares) {
		return d.keyTimeFraction(j, plan)
	}
	return d.keyTimeFraction(j, plan) * float64(g.cut.Shares[member]) / float64(int(1)<<g.cut.LogShards)
}

// timeFractionWithKey is like g.timeFraction, but includes the time until all members of the new group have the key.
// The result is a fraction of the coordinator's time for the whole proof, which also includes the key if the
// coordinator lacks it:
//
//	(the group's proof + the slowest member's key) / (1 + the coordinator's key) + downloads / the coordinator's time
//
// The first three quantities are fractions of the coordinator's time with a cached key. The last two are in seconds.
func (p *groups) timeFractionWithKey(j *job, g *groupPlan) float64 {
	first := g.devices[0]
	var making, downloads float64 // the slowest member's time fraction for its key, and the seconds of all downloads
	for i, d := range g.devices {
		making = max(making, float64(g.keyTimeFractionOf(j, i)*slowness(d, first, j)))
		if d.lacksValues(j) {
			downloads += float64(j.Key.Bytes) / p.s.config.SplitBandwidth // The downloads share the leader's link, so they add up.
		}
	}
	return (g.timeFraction+making)/(1+first.keyTimeFraction(j, j.memberPlan(first, false))) + downloads/first.predictRunTime(j).Seconds()
}

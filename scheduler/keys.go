package scheduler

import "slices"

// A device's first job of a circuit downloads the preprocessed values and makes the key. That delays a group once, and the
// circuit's later jobs gain from it. The delay is therefore part of a prediction, but not of the choice of a group's size.

// cachedKeysMax is how many keys a device is assumed to keep.
const cachedKeysMax = 4

// Key describes the key of a user's circuit. It is zero if the circuit has no preprocessed values.
type Key struct {
	Circuit [32]byte
	Bytes   uint64 // of the values
}

// cachedKey is a key that a device has. Its kind is a PlanName.Key, or 0 for the kind that the circuit implies.
type cachedKey struct {
	circuit [32]byte
	kind    uint32
}

func (j *Job) keyOf(n PlanName) cachedKey {
	if n.Implied {
		return cachedKey{circuit: j.Key.Circuit}
	}
	return cachedKey{j.Key.Circuit, n.Key}
}

// hasKey reports whether the device has the very key of a plan. Another kind of key for the circuit saves it no work.
func (d *device) hasKey(j *job, p *DevicePlan) bool { return slices.Contains(d.keys, j.keyOf(p.Name)) }

func (d *device) lacksKey(j *job, p *DevicePlan) bool { return j.Key.Bytes > 0 && !d.hasKey(j, p) }

// lacksValues reports whether the device's worker must download the preprocessed values.
func (d *device) lacksValues(j *job) bool {
	return j.Key.Bytes > 0 && !slices.ContainsFunc(d.keys, j.isOwnKey)
}

func (j *Job) isOwnKey(k cachedKey) bool { return k.circuit == j.Key.Circuit }

// recordKey records that the device has finished a part of the job under a plan.
func (d *device) recordKey(j *job, plan PlanName) {
	if j.Key.Bytes == 0 {
		return
	}
	d.keys = slices.DeleteFunc(d.keys, j.isOwnKey)
	d.keys = append(d.keys[max(len(d.keys)+1-cachedKeysMax, 0):], j.keyOf(plan))
}

// keyCells is the part of the job's work that its Shape leaves out.
func (j *Job) keyCells() uint64 {
	if len(j.Plans) == 0 {
		return 0
	}
	return j.Plans[0].KeyCells
}

// keyTimeFraction is the time in which the device makes all of a plan's key, as a fraction of its time for a proof that has the key.
func (d *device) keyTimeFraction(j *job, p *DevicePlan) float64 {
	if !d.lacksKey(j, p) || p.KeyCells >= j.Cells {
		return 0
	}
	return float64(p.KeyCells) / float64(j.Cells-p.KeyCells)
}

// keyTimeFractionOf is keyTimeFraction for a member of the group, which makes only the part of a shared key that its shards need.
func (g *groupPlan) keyTimeFractionOf(j *job, member int) float64 {
	d := g.devices[member]
	plan := j.memberPlan(d, false)
	if !plan.SharesKey || member >= len(g.cut.Shares) {
		return d.keyTimeFraction(j, plan)
	}
	return d.keyTimeFraction(j, plan) * float64(g.cut.Shares[member]) / float64(int(1)<<g.cut.LogShards)
}

// timeFractionWithKey is the share of a new group, including the time until all its members have the key. The coordinator's time
// for the whole proof includes the key if the coordinator lacks it.
func (p *groups) timeFractionWithKey(j *job, g *groupPlan) float64 {
	first := g.devices[0]
	var making, downloads float64
	for i, d := range g.devices {
		making = max(making, float64(g.keyTimeFractionOf(j, i)*slowness(d, first, j)))
		if d.lacksValues(j) {
			downloads += float64(j.Key.Bytes) / p.s.config.SplitBandwidth // They share the leader's link.
		}
	}
	return (g.timeFraction+making)/(1+first.keyTimeFraction(j, j.memberPlan(first, false))) + downloads/first.predictRunTime(j).Seconds()
}

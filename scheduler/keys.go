package scheduler

import (
	"slices"

	"rpp-node/scheduler/costmodel"
)

// The first proof of a user's circuit on a device takes longer than later proofs. The device must download the circuit's
// preprocessed values and compute the proving key from them, which it then caches. This file keeps the scheduler's guess
// of each cache (device.keys), so that predicted times can include that delay. The delay occurs only once, so it does
// not affect how many devices a new group gets to share a proof.
//
// A circuit has several kinds of key, which trade memory for time. A plan (DevicePlan) is one way to prove a job on a
// device, and names the kind that it needs. What a device must do before it proves depends on its cache:
//
//	the cache has                       download (lacksValues)   compute the key (lacksKey)
//	no key of the circuit               yes                      yes
//	another kind of key of the circuit  no                       yes
//	the plan's kind of key              no                       no
//
// Work is measured in cells, which are the entries of the trace tables.

// cachedKeysMax is how many keys a device is assumed to keep.
const cachedKeysMax = 4

// Key describes the key of a user's circuit. It is zero if the circuit has no preprocessed values.
type Key struct {
	Circuit [32]byte // identifies the circuit
	Bytes   uint64   // the size of the preprocessed values
}

// cachedKey identifies a key in a device's cache.
type cachedKey struct {
	circuit [32]byte
	kind    uint32 // the PlanName.Key of the plan under which it was made, or 0 if its grant named no plan
}

// keyOf returns the key that the job needs under the named plan.
func (j *Job) keyOf(n costmodel.PlanName) cachedKey {
	return cachedKey{circuit: j.Key.Circuit, kind: n.Key}
}

// hasKey reports whether the device has exactly the key that the plan needs. Another kind of key for the same circuit
// saves none of the computing.
func (d *device) hasKey(j *job, p *costmodel.DevicePlan) bool {
	return slices.Contains(d.keys, j.keyOf(p.Name))
}

// lacksKey reports whether the job needs a key that the device must first compute.
func (d *device) lacksKey(j *job, p *costmodel.DevicePlan) bool {
	return j.Key.Bytes > 0 && !d.hasKey(j, p)
}

// lacksValues reports whether the device's worker must download the preprocessed values.
func (d *device) lacksValues(j *job) bool {
	return j.Key.Bytes > 0 && !slices.ContainsFunc(d.keys, j.isKeyOfCircuit)
}

// isKeyOfCircuit reports whether k is a key of any kind for the job's circuit.
func (j *Job) isKeyOfCircuit(k cachedKey) bool { return k.circuit == j.Key.Circuit }

// recordKey records that the device has the plan's key, because it has finished work on the job under that plan. The
// key replaces any other key for the circuit, and evicts the oldest key if the cache is full.
func (d *device) recordKey(j *job, plan costmodel.PlanName) {
	if j.Key.Bytes == 0 {
		return
	}
	d.keys = slices.DeleteFunc(d.keys, j.isKeyOfCircuit)
	evictedCount := max(len(d.keys)+1-cachedKeysMax, 0)
	d.keys = append(d.keys[evictedCount:], j.keyOf(plan))
}

// keyCells returns the part of Job.Cells that is spent on the key. The fractions in the job's SplitProfile exclude it.
func (j *Job) keyCells() uint64 {
	if len(j.Plans) == 0 {
		return 0
	}
	return j.Plans[0].KeyCells
}

// keyTimeFraction returns the time that the device needs to compute the plan's whole key, as a fraction of its time for
// a proof with a cached key. It returns 0 if the device does not lack the key. Job.Cells includes the key, so if 50 of
// 150 cells are for the key, the result is 50/100.
func (d *device) keyTimeFraction(j *job, p *costmodel.DevicePlan) float64 {
	if !d.lacksKey(j, p) || p.KeyCells >= j.Cells {
		return 0
	}
	return float64(p.KeyCells) / float64(j.Cells-p.KeyCells)
}

// keyTimeFractionOf is keyTimeFraction for g.devices[member]. If the plan shares the key among the group, the member
// computes only the part that its shards need.
func (g *groupPlan) keyTimeFractionOf(j *job, member int) float64 {
	d := g.devices[member]
	plan := j.memberPlan(d, false /* alone */)
	if !plan.SharesKey || member >= len(g.cut.Shares) {
		return d.keyTimeFraction(j, plan)
	}
	ownShards, allShards := g.cut.Shares[member], 1<<g.cut.LogShards
	return d.keyTimeFraction(j, plan) * float64(ownShards) / float64(allShards)
}

// timeFractionWithKey predicts the time of a new group's proof, including the time to get missing keys. The result is
// a fraction of the time that the coordinator would need alone. g.timeFraction is the same without the keys.
//
// For example, two equal devices have a timeFraction of 0.6, and each needs a further 0.5 for the whole key. The group
// takes 0.6 + 0.5, and the coordinator alone would take 1 + 0.5. The result is 1.1/1.5, plus the downloads.
func (p *groups) timeFractionWithKey(j *job, g *groupPlan) float64 {
	coordinator := g.devices[0]
	// The members compute their keys in parallel, so the slowest counts. Their downloads share the leader's link, so
	// those add up.
	var slowestKey, downloadSeconds float64
	for i, d := range g.devices {
		slowestKey = max(slowestKey, float64(g.keyTimeFractionOf(j, i)*slowness(d, coordinator, j)))
		if d.lacksValues(j) {
			downloadSeconds += float64(j.Key.Bytes) / p.s.config.SplitBandwidth
		}
	}
	// The unit of these two times, and of slowestKey, is the coordinator's time for the whole proof with a cached key.
	// Alone, the coordinator therefore needs 1, plus the time for its key if it lacks that.
	groupTime := g.timeFraction + slowestKey
	soloTime := 1 + coordinator.keyTimeFraction(j, j.memberPlan(coordinator, false /* alone */))
	return groupTime/soloTime + downloadSeconds/coordinator.predictRunTime(j).Seconds()
}

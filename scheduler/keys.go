package scheduler

import "slices"

// A device's first job of a circuit downloads the preprocessed values and makes the key. That delays a group once, and the
// circuit's later jobs gain from it. The delay is therefore part of a prediction, but not of the choice of a group's size.

// keysKept is how many keys a device is assumed to keep.
const keysKept = 4

// Key describes the key of a user's circuit. It is zero if the circuit has no preprocessed values.
type Key struct {
	Circuit [32]byte
	Bytes   uint64 // of the values
	// Cells is the part of Job.Cells that makes the key, if every member of a group makes all of it. The fractions of
	// the job's Shape are then those of the remaining work.
	Cells uint64
}

func (d *device) lacksKey(j *job) bool {
	return j.Key.Bytes > 0 && !slices.Contains(d.keys, j.Key.Circuit)
}

// keepKey records that the device has finished a part of the job.
func (d *device) keepKey(j *job) {
	if j.Key.Bytes == 0 {
		return
	}
	d.keys = slices.DeleteFunc(d.keys, func(circuit [32]byte) bool { return circuit == j.Key.Circuit })
	d.keys = append(d.keys[max(len(d.keys)+1-keysKept, 0):], j.Key.Circuit)
}

// keyShare is the time in which the device makes the job's key, as a fraction of its time for a proof that has the key.
func (d *device) keyShare(j *job) float64 {
	if !d.lacksKey(j) || j.Key.Cells >= j.Cells {
		return 0
	}
	return float64(j.Key.Cells) / float64(j.Cells-j.Key.Cells)
}

// firstShare is the share of a new group, including the time until all its members have the key. The coordinator's time
// for the whole proof includes the key if the coordinator lacks it.
func (p *groups) firstShare(j *job, g *group) float64 {
	first := g.devices[0]
	var making, downloads float64
	for _, d := range g.devices {
		making = max(making, float64(d.keyShare(j)*slowness(d, first, j)))
		if d.lacksKey(j) {
			downloads += float64(j.Key.Bytes) / p.s.config.SplitBandwidth // They share the leader's link.
		}
	}
	return (g.share+making)/(1+first.keyShare(j)) + downloads/first.run(j).Seconds()
}

package scheduler

// A CPU device that lacks the memory for all blocks of a proof can make it in frugal mode. If such a proof is open, its
// coordinator can own any number of shards, and so never depends on its helpers. Helpers and successors are never frugal.

// frugalSlowdown is how many times longer a proof takes in frugal mode.
const frugalSlowdown = 1.3

// FrugalMode describes the frugal mode of a job. It is zero if the job has none.
type FrugalMode struct {
	// BelowBytes is the memory below which a device makes the whole proof in frugal mode.
	BelowBytes uint64
	// OpenBytes is what a frugal coordinator needs in place of the blocks in Shape.Bytes. If it is zero, nobody can join.
	OpenBytes uint64
	// Even says that the quotient and the openings lie with all shards, as they do in other groups of CPUs.
	Even bool
}

// slowdown is the device's time for the whole job, divided by its time in normal mode.
func (d *device) slowdown(j *job) float64 {
	if j.hostMemory(d) < j.Frugal.BelowBytes && d.fits(j) {
		return frugalSlowdown
	}
	return 1
}

// frugalBytesOn is the memory with which the device coordinates the job in frugal mode.
func (j *Job) frugalBytesOn(d *device) uint64 {
	return j.shapeOn(d).Bytes(0, d.threads) + j.Frugal.OpenBytes
}

// opensFrugally reports whether other devices can join a frugal proof of the job on this device.
func (d *device) opensFrugally(j *job) bool {
	return d.worker.link.growsFrugally && !d.gpu && j.Frugal.OpenBytes > 0 && j.frugalBytesOn(d) <= d.memory
}

// frugal reports whether the lease is that of a frugal coordinator.
func (r *role) frugal() bool { return r.roster != nil && r.roster.frugal && r.function != asHelper }

// room is the number of blocks that a member of a group can own without an overload.
func (l *lease) room() int {
	if l.frugal() {
		return l.job.Shape.Blocks
	}
	return l.device.room(l.job)
}

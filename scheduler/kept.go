package scheduler

// A job's memory is predicted for a device that frees the witness while it copies it. Other devices need more, and
// would decline the work for which they lack that memory.

// keptOn is the memory that the job needs on the device beyond its prediction.
func (j *Job) keptOn(d *device) uint64 {
	if !d.worker.keepsWitness {
		return 0
	}
	return j.KeptBytes
}

// roomOn is the number of the job's blocks that fit the device's memory.
func (j *Job) roomOn(d *device) int {
	h := j.shapeOn(d)
	if j.AllBlocksSaving > 0 && h.Bytes(h.Blocks, d.threads)-j.allBlocksSavingOn(d) <= d.memory {
		return h.Blocks
	}
	return h.Room(j.hostMemory(d), d.threads)
}

// allBlocksSavingOn is the job's AllBlocksSaving if that applies to the device. GPUs and older releases predict their
// memory in other ways.
func (j *Job) allBlocksSavingOn(d *device) uint64 {
	if !d.worker.link.grows || d.gpu {
		return 0
	}
	return min(j.AllBlocksSaving, uint64(j.Shape.Blocks)*j.Shape.BlockBytes)
}

// shapeOn is the job's shape with the memory that a part needs on the device.
func (j *Job) shapeOn(d *device) Shape {
	h := j.Shape
	if j.keptOn(d) > 0 && !d.worker.link.grows {
		// An older release also reserves more for the constants of transforms, for the quotient and for the Merkle trees.
		const mostConstantsBytes = 80 << 20
		h.SeatBytes += min(5*h.WireBytes*uint64(h.Blocks), mostConstantsBytes) + 4*h.WireBytes
		h.BlockBytes += h.BlockBytes / 4
	}
	h.SeatBytes += j.keptOn(d)
	return h
}

package gpu

import (
	"weak"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/system"
)

// resident is data that depends on no witness, and stays on the GPU between proofs: the twiddles of one height,
// or the extended preprocessed columns of one key.
//
// While no job has claimed a resident, its bytes count as idle, and the pool frees it together with the idle
// buffers. Wipe spares it.
type resident struct {
	twiddles, inverses driver.Buffer
	preprocessed       *commitment

	buffers  map[driver.Buffer]int // their words
	complete bool                  // the driver has been given all work that fills the buffers
}

// residentKey names a resident. Preprocessed columns are known by their place in the host's memory and not by their
// commitment, because a tenant chooses its own hash function and could imitate another tenant's commitment.
type residentKey struct {
	field *field.Field // nil for preprocessed columns
	prep  weak.Pointer[shard.Preprocessed]
	log   int // of the number of twiddles, or of the crown, whose matrices are not on the GPU
}

func twiddlesKey(j *shard.Job) residentKey {
	return residentKey{field: j.Sys.Ext.Base, log: j.LogMax()}
}

func preprocessedKey(j *shard.Job) residentKey {
	return residentKey{prep: weak.Make(j.Prep), log: j.CrownLog()}
}

// claimResidents gives a new job what earlier jobs have left for it, and computes its twiddles if it lacks them.
// The claims precede all allocations, which could free the residents.
func (r *run) claimResidents() {
	r.dropOrphans()
	j := r.job
	if kept := r.claim(preprocessedKey(j)); kept != nil {
		r.commitments[system.Preprocessed] = kept.preprocessed
	}
	if kept := r.claim(twiddlesKey(j)); kept != nil {
		r.twiddles, r.inverses = kept.twiddles, kept.inverses
		return
	}
	r.twiddles, r.inverses = r.alloc(1<<j.LogMax()), r.alloc(1<<j.LogMax())
	r.settle(twiddlesKey(j), &resident{twiddles: r.twiddles, inverses: r.inverses}, r.twiddles, r.inverses)
	r.fillTwiddles(j.LogMax())
}

// claim returns a resident for the job's use, or nil if the GPU does not have it.
func (r *run) claim(key residentKey) *resident {
	kept := r.withdraw(key)
	if kept != nil {
		r.claimed[key], r.usage.PeakBytes = kept, max(r.usage.PeakBytes, r.liveBytes)
	}
	return kept
}

// settle makes a resident of new buffers. It wipes them, because an earlier witness would otherwise stay in the rest of
// their last page. The caller must fill them before the next wait. A job that ends before that wait may drop
// launches, so it does not leave the resident behind.
func (r *run) settle(key residentKey, kept *resident, buffers ...driver.Buffer) {
	r.claimed[key], kept.buffers = kept, map[driver.Buffer]int{}
	for _, b := range buffers {
		kept.buffers[b] = r.live[b]
		r.wipeBuffer(b, r.live[b])
	}
	r.then(func() { kept.complete = true })
}

// leaveResidents keeps the job's residents for later jobs. After a failure it keeps none, because they may be wrong.
func (r *run) leaveResidents() {
	for key, kept := range r.claimed {
		if r.err != nil || !kept.complete {
			continue
		}
		r.residents[key] = kept
		for b, words := range kept.buffers {
			delete(r.live, b)
			r.liveBytes, r.idleBytes = r.liveBytes-4*int64(words), r.idleBytes+4*int64(words)
		}
	}
	clear(r.claimed)
}

// withdraw takes a resident out of the pool, and makes its buffers live. It returns nil if there is no such resident.
func (d *Device) withdraw(key residentKey) *resident {
	kept := d.residents[key]
	if kept == nil {
		return nil
	}
	delete(d.residents, key)
	for b, words := range kept.buffers {
		d.live[b] = words
		d.liveBytes, d.idleBytes = d.liveBytes+4*int64(words), d.idleBytes-4*int64(words)
	}
	return kept
}

// drop turns a resident into idle buffers.
func (d *Device) drop(key residentKey) {
	for b := range d.withdraw(key).buffers {
		d.free(b)
	}
}

// dropResidents drops all residents that no job has claimed.
func (d *Device) dropResidents() {
	for key := range d.residents {
		d.drop(key)
	}
}

// dropOrphans drops the preprocessed columns of keys that the host no longer has.
func (d *Device) dropOrphans() {
	for key := range d.residents {
		if key.field == nil && key.prep.Value() == nil {
			d.drop(key)
		}
	}
}

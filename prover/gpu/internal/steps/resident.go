package steps

import (
	"weak"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/system"
)

// Two kinds of data stay on the GPU between proofs (hardware.Resident): the twiddles of one height, and the extended
// preprocessed columns of one key.

// twiddlesKey names the twiddleTables of 2^log committed rows.
type twiddlesKey struct {
	field *field.Field
	log   int
}

func (twiddlesKey) Orphaned() bool { return false }

// preprocessedKey names a commitment. Preprocessed columns are known by their place in the host's memory and not by their
// Merkle root, because a tenant chooses its own hash function and could imitate another tenant's root.
type preprocessedKey struct {
	prep     weak.Pointer[shard.Preprocessed]
	logCrown int // The crown's matrices are not on the GPU.
}

func (k preprocessedKey) Orphaned() bool { return k.prep.Value() == nil }

func preprocessedKeyOf(j *shard.Job) preprocessedKey {
	return preprocessedKey{weak.Make(j.Prep), j.CrownLog()}
}

// claimResidents gives a new job what earlier jobs have left for it, and computes its twiddles if it lacks them.
func (r *run[T]) claimResidents() {
	j := r.job
	if kept, ok := r.Claim(preprocessedKeyOf(j)).(*commitment); ok {
		r.commitments[system.Preprocessed] = kept
	}
	key := twiddlesKey{r.f, j.LogMax()}
	if kept, ok := r.Claim(key).(twiddleTables); ok {
		r.twiddleTables = kept
		return
	}
	r.twiddleTables = twiddleTables{r.alloc(1 << key.log), r.alloc(1 << key.log)}
	r.settle(key, r.twiddleTables, r.twiddles, r.inverses)
	r.fillTwiddles(key.log)
}

// settle makes a resident of new buffers, which the caller must fill before the next wait.
func (d *Device) settle(key hardware.ResidentKey, contents any, buffers ...driver.Buffer) {
	kept := d.Settle(key, contents, buffers...)
	d.then(func() { kept.Complete = true })
}

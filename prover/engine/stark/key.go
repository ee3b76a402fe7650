package stark

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// Key is a proving key: a system with its constraints compiled and its preprocessed
// columns extended and committed.
type Key struct {
	Sys  *system.System
	Prep *shard.Preprocessed // nil without preprocessed columns
	// Programs are the compiled constraints, made during the first proof (or by Compile).
	Programs *shard.Programs
}

// NewKey commits to the preprocessed columns of s, which receives the commitment.
func NewKey(s *system.System, dev device.Device) *Key {
	k := &Key{Sys: s, Programs: shard.NewPrograms(s), Prep: shard.Preprocess(s, dev)}
	if k.Prep != nil {
		s.PrepCap = slices.Clone(k.Prep.Tree.Top())
	}
	return k
}

// Release gives back what the key holds outside the Go heap. It must not be used again.
func (k *Key) Release() {
	if k.Prep == nil {
		return
	}
	if k.Prep.Cache != nil {
		k.Prep.Cache.Close()
		return
	}
	k.Prep.Tree.Release()
}

// Witness is what a proof is made from: traces in table order and public values.
type Witness struct {
	Traces  []matrix.Matrix
	Publics [][]field.Elem
	// Users' circuits may also have periodic columns, and a transcript that has been used before.
	Periodic air.Periodic
	Start    challenger.State
	// Masks are required if the system hides. They must have been derived for this very witness.
	Masks mask.Generator
	// Renewal has the blinding messages that belong to the masks.
	Renewal lookup.Renewal
	// Deferred is nil, or says by table which traces have not been written yet. They are completed
	// where the processor needs them. It stays the caller's, even with Options.Consume.
	Deferred []*matrix.Deferred
}

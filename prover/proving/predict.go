package proving

import (
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/family"
	"rpp-node/prover/spec"
	"rpp-node/prover/system"
)

// Cost is the predicted cost of a proof, by which a job is admitted and placed.
type Cost = engine.Cost

// Predictor says what specs cost, without keys. It keeps a small system for each variant,
// profile and hash that it was asked about, which are few: names that this release does
// not know are not kept. Safe for concurrent use.
type Predictor struct{ inner family.Predictor }

// Cost predicts the most that a proof of the spec takes in normal mode, on a device with that many
// workers. Its errors wrap circuit.ErrUnknown for names that this release does not know.
func (p *Predictor) Cost(s *spec.Spec, workers int) (Cost, error) { return p.inner.Cost(s, workers) }

// Split models the split of a proof of the spec.
func (p *Predictor) Split(s *spec.Spec) (driver.Split, error) { return p.inner.Split(s) }

// SeatBytes bounds the memory of a participant that holds all shards of a proof that takes so much alone.
// With Options.MemoryLimit, a participant can do with less.
func SeatBytes(alone int64, cells uint64) int64 { return driver.ParticipantBytes(alone, cells) }

// PeakBytes predicts the memory of a process that proves a system alone and in normal mode, from traces that lie
// outside the Go heap as those of the families do.
func PeakBytes(s *system.System, heights []int, workers int) int64 {
	return driver.BuiltInDimensions(s, heights, workers).Footprint(driver.Mode{}).Peak
}

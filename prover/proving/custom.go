package proving

import (
	"cmp"

	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/key"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
	"rpp-node/prover/weakness"
)

// Custom proves statements about a user's own circuit. It is safe for concurrent use. Package p3 is simpler
// for a circuit that is written in Go.
type Custom struct{ *stark.Key }

// NewCustom prepares to prove with a system that package definition has read. It commits to the
// preprocessed values. A system without a commitment receives the result, and one with another
// commitment is refused. The caller calls Release after the last proof.
func NewCustom(s *system.System, dev device.Device) (*Custom, error) {
	if err := required.NonZero("system", s); err != nil {
		return nil, err
	}
	k, err := engine.NewKey(s, dev)
	if err != nil {
		return nil, err
	}
	return &Custom{k.Key}, nil
}

// checkArguments refuses a missing key or statement.
func (c *Custom) checkArguments(st *verifier.Statement) error {
	if err := required.NonNil("proving key", c); err != nil {
		return err
	}
	return cmp.Or(required.NonZero("proving key", c.Key), required.NonNil("statement", st))
}

// checkProof is checkArguments for a proof. It also refuses the leaks that do not depend on the heights, because the
// protocol itself refuses a short table.
func (c *Custom) checkProof(st *verifier.Statement, traces []matrix.Matrix) error {
	if err := c.checkArguments(st); err != nil {
		return err
	}
	if err := key.Weaknesses(c.Sys, nil, weakness.Leaks&^weakness.Masks&^c.Sys.Accepted).Refusal(); err != nil {
		return err
	}
	return key.CheckBlindingOf(c.Sys, traces)
}

// KeyBytes is the memory that NewCustom takes for the extension of the preprocessed columns.
func KeyBytes(s *system.System) (n int64) { return engine.KeyBytes(s) }

// CustomFootprint predicts the memory of Custom.Prove from the shapes alone. Unlike the proofs of
// the built-in families, these can have long periodic columns, and can themselves be large.
func CustomFootprint(s *system.System, st *verifier.Statement, workers int, frugal bool) stark.Footprint {
	return driver.Dimensions{Sys: s, Statement: st, Workers: workers}.Footprint(driver.Mode{Frugal: frugal})
}

// ChooseMode selects frugal mode if the normal mode exceeds the limit and frugal mode needs less
// memory. The process needs otherBytes beside CustomFootprint, and the returned footprint includes
// them. A limit of 0 is no limit.
func ChooseMode(s *system.System, st *verifier.Statement, workers int, otherBytes, limit int64) (f stark.Footprint, frugal bool) {
	c := driver.Dimensions{Sys: s, Statement: st, Workers: workers, OtherBytes: otherBytes, KeySetupInOtherBytes: true}.Plans(driver.Mode{}).Choose(limit)
	return c.Footprint, c.Frugal
}

// CustomCells measures the work of a proof by the size of its commitments and quotient domains.
func CustomCells(s *system.System, logHeights []int) (n float64) {
	return driver.CommittedCells(s, logHeights)
}

// GrindingTries is the expected number of witnesses that a proof tries.
func GrindingTries(s *system.System, logHeights []int) float64 {
	return driver.GrindingTries(s, logHeights)
}

// Prove returns the encoded proof of a statement. It uses the traces up, also when it fails. For
// traces that break the circuit the error wraps stark.ErrContradiction, and Diagnose can then
// find the cause in a new copy of the traces. A hiding circuit needs ProveWithSeed.
func (c *Custom) Prove(st *verifier.Statement, traces []matrix.Matrix, o stark.Options) ([]byte, error) {
	return c.ProveWithSeed(st, traces, nil, o)
}

// ProveWithSeed is Prove for any circuit. If the circuit hides, all masks and salts are derived from
// the seed and the inputs. The seed must come from a cryptographic generator, and must stay as secret
// as the witness. The same seed and inputs give the same proof. With an accelerator, a hiding proof is
// made as by ProveChecked, because an invalid proof does not hide. A weakness that can leak the witness is refused with
// a *weakness.Error, unless the system's field Accepted has it.
func (c *Custom) ProveWithSeed(st *verifier.Statement, traces []matrix.Matrix, seed *[mask.SeedBytes]byte, o stark.Options) ([]byte, error) {
	if err := c.checkProof(st, traces); err != nil {
		driver.PutTraces(traces)
		return nil, err
	}
	if o.Accelerator != nil && c.Sys.Hides() {
		return c.ProveChecked(st, traces, seed, o)
	}
	o.Consume = true
	return driver.ProveUnchecked(c.Key, driver.NewWitnessOn(o.Device, c.Sys, st, traces, seed), o)
}

// Diagnose checks traces row by row and returns the first reason why they have no valid proof, or
// nil if it finds none. The reason is an *air.ConstraintError, a *BusError, or an error that wraps
// ErrTooFewChunks. None of them contains the value of a cell. The traces are put back.
// If stop is not nil, an error from stop ends the check.
func (c *Custom) Diagnose(st *verifier.Statement, traces []matrix.Matrix, stop func() error) error {
	defer driver.PutTraces(traces)
	if err := c.checkArguments(st); err != nil {
		return err
	}
	return engine.Diagnose(c.Sys, st, traces, stop)
}

// ProveChecked is ProveWithSeed for options that may have an accelerator, which must support the circuit
// (package capability). It verifies a proof to which the accelerator has contributed. If there is no valid
// proof, the CPU proves again: the error wraps shard.ErrWrong only if the CPU's outcome is different.
func (c *Custom) ProveChecked(st *verifier.Statement, traces []matrix.Matrix, seed *[mask.SeedBytes]byte, o stark.Options) ([]byte, error) {
	if err := c.checkProof(st, traces); err != nil {
		driver.PutTraces(traces)
		return nil, err
	}
	order := engine.Order{Key: &engine.Key{Key: c.Key}, Traces: driver.NewOwnedTraces(traces), Statement: st, Seed: seed}
	defer order.Traces.Release()
	return order.MakeWith(o, 0)
}

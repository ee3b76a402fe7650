package gpus

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// broken is a GPU that could not be opened, or has not given the known answers. Each task meets that error: the
// processor takes over, or the device is quarantined.
type broken struct {
	name string
	err  error
}

func (b broken) Kind() string                                       { return b.name }
func (b broken) Tally() (int, string)                               { return 0, b.err.Error() }
func (b broken) Take(*shard.Job, []matrix.Matrix) shard.Accelerated { return b }
func (b broken) Terminal(*shard.Challenges, int) (field.E, error)   { return field.E{}, b.err }
func (b broken) Do(*shard.Step, int) (shard.Result, error)          { return shard.Result{}, b.err }
func (broken) Release()                                             {}
func (broken) Wipe()                                                {}
func (broken) Trim()                                                {}

func (b broken) Solve(challenger.Puzzle, *system.System, int, uint32, uint32) (uint32, error) {
	return 0, b.err
}

package gpus

import (
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit"
)

// broken is a GPU that could not be opened, or has not given the known answers. Each task meets that error: the
// processor takes over, or the device is quarantined.
type broken struct {
	usercircuit.Accelerator
	name string
	err  error
}

func newBroken(name string, err error) broken { return broken{usercircuit.Refusal(err), name, err} }

func (b broken) Kind() string         { return b.name }
func (b broken) Tally() (int, string) { return 0, b.err.Error() }
func (broken) Wipe()                  {}
func (broken) Trim()                  {}

func (b broken) Solve(challenger.Puzzle, *system.System, int, uint32, uint32) (uint32, error) {
	return 0, b.err
}

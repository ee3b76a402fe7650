package fit

import (
	"fmt"

	"rpp-node/prover/proving"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Choice is the mode in which a proof is made.
type Choice struct {
	Frugal    bool
	Footprint stark.Footprint // of the chosen mode
	Notice    string          // tells the user why the mode is frugal; empty otherwise
}

// Choose selects frugal mode if the normal mode exceeds one of the limits and frugal mode needs less
// memory. The limits are in bytes, and 0 is no limit. Choose refuses nothing: the caller compares
// the footprint with the limits that must not be exceeded.
func Choose(s *system.System, st *verifier.Statement, workers int, limits ...int64) Choice {
	var room int64
	for _, limit := range limits {
		if limit > 0 && (room == 0 || limit < room) {
			room = limit
		}
	}
	chosen, frugal := proving.ChooseMode(s, st, workers, 0, room)
	if !frugal {
		return Choice{Footprint: chosen}
	}
	normal := proving.CustomFootprint(s, st, workers, false)
	return Choice{Frugal: true, Footprint: chosen, Notice: fmt.Sprintf(
		"the proof needs %d MiB, but only %d MiB are available, so it is made in frugal mode, which needs %d MiB and takes longer",
		proving.Mebibytes(normal.Peak), room>>20, proving.Mebibytes(chosen.Peak))}
}

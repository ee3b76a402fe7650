package fit

import (
	"fmt"
	"strings"

	"rpp-node/prover/capability"
	"rpp-node/prover/proving"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Choice is the mode in which a proof is made.
type Choice struct {
	Frugal    bool
	GPU       bool
	Footprint stark.Footprint // of the chosen mode
	Notice    string          // tells the user why the mode is frugal, or why the GPU is not used; empty otherwise
}

// Choose selects frugal mode if the normal mode exceeds one of the limits and frugal mode needs less
// memory. The limits are in bytes, and 0 is no limit. Choose refuses nothing: the caller compares
// the footprint with the limits that must not be exceeded.
func Choose(s *system.System, st *verifier.Statement, workers int, limits ...int64) Choice {
	room := smallest(limits)
	chosen, frugal := proving.ChooseMode(s, st, workers, 0, room)
	if !frugal {
		return Choice{Footprint: chosen}
	}
	normal := proving.CustomFootprint(s, st, workers, false)
	return Choice{Frugal: true, Footprint: chosen, Notice: fmt.Sprintf(
		"the proof needs %d MiB, but only %d MiB are available, so it is made in frugal mode, which needs %d MiB and takes longer",
		proving.Mebibytes(normal.Peak), room>>20, proving.Mebibytes(chosen.Peak))}
}

// PreferGPU is Choose for a process that has a GPU. It selects the GPU if that supports the circuit, and
// if the limits would also let the CPU finish the proof after a failure of the GPU.
func PreferGPU(s *system.System, st *verifier.Statement, workers int, limits ...int64) Choice {
	f := proving.AcceleratedFootprint(s, st, workers)
	reason := capability.GPU.Check(s)
	if room := smallest(limits); reason == nil && proving.CheckMemory(f.Peak, room) != nil {
		reason = fmt.Errorf("a proof on the GPU needs %d MiB of main memory, but only %d MiB are available", proving.Mebibytes(f.Peak), room>>20)
	}
	if reason == nil {
		return Choice{GPU: true, Footprint: f}
	}
	c := Choose(s, st, workers, limits...)
	c.Notice = strings.TrimSuffix(OnCPU(reason.Error())+"; "+c.Notice, "; ")
	return c
}

// OnCPU is the notice for a proof that the CPU makes although the user has chosen a GPU.
func OnCPU(reason string) string { return "the proof is made on the CPU, not on the GPU: " + reason }

// smallest returns the smallest limit that is not 0, or else 0.
func smallest(limits []int64) (room int64) {
	for _, limit := range limits {
		if limit > 0 && (room == 0 || limit < room) {
			room = limit
		}
	}
	return room
}

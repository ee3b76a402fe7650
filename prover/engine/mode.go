//width:any

package engine

import (
	"cmp"
	"strings"

	"rpp-node/prover/engine/stark/footprint"
)

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// Mode says how a proof is computed. Much of a prover's memory goes to the low-degree extension (LDE) of the traces,
// whose rows are called extended rows. In normal mode, the zero value, one process computes them on its CPU and stores
// them all. The other modes save memory or time. No mode changes the bytes of the proof.
type Mode struct {
	// Frugal recomputes extended rows instead of storing them, which takes less memory and more time.
	// GPU uses a GPU.
	// Split shares the proof among a group of processes: a coordinator and its helpers.
	//
	// With both Frugal and Split, the coordinator can begin without helpers. In each step, it then recomputes the rows
	// that do not fit in its memory.
	Frugal, GPU, Split bool
	// These apply only to a split. The extended rows are divided into 2^LogShards ranges, called shards. This process
	// holds at most Blocks blocks of rows at once, or any number if Blocks is 0. A block is a shard or a coset (as many
	// rows as the traces have), whichever is larger. If an LDE has 4 cosets and 8 shards, a block is 2 shards.
	LogShards, Blocks int
}

// ModeBits is the form in which a grant, the scheduler's message that assigns a job to a device, names a mode. Normal
// mode on one CPU is 0.
type ModeBits uint8

const (
	modeFrugal ModeBits = 1 << iota
	modeGPU
	modeSplit
	modesEnd

	// AnyMode has the bits of all modes that this release knows.
	AnyMode = modesEnd - 1
)

// CPUModes lists the modes of a whole proof on a CPU, the fastest first.
func CPUModes() []Mode { return []Mode{{}, {Frugal: true}} }

// Bits returns the mode without its shards and blocks.
func (m Mode) Bits() (bits ModeBits) {
	if m.Frugal {
		bits |= modeFrugal
	}
	if m.GPU {
		bits |= modeGPU
	}
	if m.Split {
		bits |= modeSplit
	}
	return bits
}

// Frugal reports whether the mode is frugal.
func (b ModeBits) Frugal() bool { return b&modeFrugal != 0 }

// HoldsPartialLDE is Mode.HoldsPartialLDE.
func (b ModeBits) HoldsPartialLDE() bool { return b&(modeFrugal|modeSplit) != 0 }

// String names the mode for people.
func (b ModeBits) String() string {
	var names []string
	for i, name := range []string{"frugal", "gpu", "split"} {
		if b&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return cmp.Or(strings.Join(names, "-"), "normal")
}

// Slowdown is a rough, fixed estimate of the time of a proof in the mode, divided by its time in normal mode.
func (m Mode) Slowdown() float64 {
	if m.Frugal {
		return 1.3
	}
	return 1
}

// HoldsPartialLDE reports whether the attempt holds only a part of each matrix's low-degree extension.
func (m Mode) HoldsPartialLDE() bool { return m.Frugal || m.Split }

// CPUFallbackNotice is the notice for a proof that the CPU makes although the user has chosen a GPU.
func CPUFallbackNotice(reason string) string {
	return "the proof is made on the CPU, not on the GPU: " + reason
}

// Mebibytes converts bytes to MiB, rounding up.
func Mebibytes(bytes int64) int64 { return footprint.Mebibytes(bytes) }

// Fits reports whether need bytes are within limit bytes. It compares whole mebibytes, as messages print them. A limit
// of 0 means no limit.
func Fits(need, limit int64) bool { return footprint.Fits(need, limit) }

// ParticipantBytes bounds the memory of one process of a split proof in the worst case, in which it holds the traces and
// all shards. alone is the memory of the same proof without a split, and cells is the number of its trace cells. The
// bound adds an estimated allowance of 12 bytes for each cell, and a fixed 32 MiB.
func ParticipantBytes(alone int64, cells uint64) int64 { return alone + 12*int64(cells) + 32<<20 }

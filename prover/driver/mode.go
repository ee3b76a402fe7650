//width:any

package driver

import (
	"rpp-node/prover/stark/footprint"
)

// Mode is how an attempt is made. No mode changes the bytes of the proof.
type Mode struct {
	// A split is frugal if its coordinator does all shards until helpers join, although it cannot hold their rows.
	Frugal, GPU, Split bool
	// Of a split: the plan has 2^LogShards shards, and this participant holds so many blocks of rows, or all if that is 0.
	LogShards, Blocks int
}

// Lean reports whether the attempt holds only a part of each extension.
func (m Mode) Lean() bool { return m.Frugal || m.Split }

// OnCPU is the notice for a proof that the CPU makes although the user has chosen a GPU.
func OnCPU(reason string) string { return "the proof is made on the CPU, not on the GPU: " + reason }

// Mebibytes converts bytes to MiB, rounding up.
func Mebibytes(bytes int64) int64 { return footprint.Mebibytes(bytes) }

// Fits compares whole mebibytes, as messages print them. A limit of 0 is no limit.
func Fits(need, limit int64) bool { return footprint.Fits(need, limit) }

// SeatBytes bounds the memory of a participant that holds all shards and the traces, given the memory and the trace cells of the same proof made alone.
func SeatBytes(alone int64, cells uint64) int64 { return alone + 12*int64(cells) + 32<<20 }

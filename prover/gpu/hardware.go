package gpu

import (
	"cmp"
	"context"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
)

// This file has what the callers of this package may use of package hardware, which documents it.

type (
	// Info describes a GPU.
	Info = hardware.Info
	// Usage is what a GPU has done.
	Usage = hardware.Usage
)

const (
	// Built says whether this program can use GPUs at all.
	Built = driver.Dynamic
	// TurnTimeoutMillis is the longest that a Device should wait for its turn.
	TurnTimeoutMillis = hardware.TurnTimeoutMillis
)

// ErrAbsent is wrapped by the error for a GPU that this machine does not have, or cannot use.
var ErrAbsent = hardware.ErrAbsent

// Name returns the standard spelling of a GPU's name or UUID, or "" for anything else.
func Name(typed string) string { return hardware.Name(typed) }

// List finds the GPUs of this machine.
func List() ([]Info, error) { return hardware.List() }

// UsableBytes is the memory that jobs may take on a GPU that nobody else uses.
func UsableBytes(i Info) int64 { return hardware.UsableBytes(i) }

// SlotUsableBytes is the largest footprint with which any job fits each of so many processes.
func SlotUsableBytes(i Info, slots int) int64 { return hardware.SlotUsableBytes(i, slots) }

// SlotShare is the memory that each of so many processes may take when all of them use the GPU.
func SlotShare(i Info, slots int) int64 { return hardware.SlotShare(i, slots) }

// hardwareMethods are the methods of a Device that depend on no field.
type hardwareMethods interface {
	Usage() Usage
	Usable() (int64, error)
	Share(slots int, takeTurn func() (give func()))
	Register(words []uint32) error
	Unregister(words []uint32)
	Wipe()
	Trim()
	Lost() error
	Halt(wiping context.Context)
	Close() error
}

// Admits is the most that a proof may take on a processor, if it is to fit a GPU with that capacity, and a host
// that may have to finish it; 0 for a host without a bound.
func Admits(capacityBytes, host int64) int64 {
	return min(capacityBytes/2, cmp.Or(host/5*2, capacityBytes))
}

package gpu

import (
	"cmp"
	"fmt"
	"sync/atomic"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

// Device is an open GPU.
type Device struct {
	Info
	// HostAvailable, if set, returns the main memory that this process can still use, or 0 if that is not known.
	HostAvailable func() int64

	driver   driver.Driver
	guard    *guard                // the driver, as Open has made it
	lost     atomic.Pointer[error] // see Lost
	programs map[source.Program]driver.Program
	kernels  map[kernelKey]driver.Kernel
	pool
	staging
	batch
	stripWords int   // gpusize.StripWords, except during smallStrips
	err        error // the job's first
	usage      Usage
	takeTurn   func() (give func())  // nil unless the GPU is shared
	samples    sequence              // chooses the leaves to audit, and the point of checksums
	passed     map[*field.Field]bool // the known-answer test of all their kernels
	prepared   map[Scheme]bool       // the schemes that have passed their own test
}

func newDevice(info Info, d driver.Driver) *Device {
	return &Device{
		Info: info, driver: d, programs: map[source.Program]driver.Program{}, kernels: map[kernelKey]driver.Kernel{},
		pool: newPool(UsableBytes(info)), stripWords: gpusize.StripWords, passed: map[*field.Field]bool{}, prepared: map[Scheme]bool{},
	}
}

type kernelKey struct {
	program source.Program
	name    string
}

// Usage is what a device has done.
type Usage struct {
	Tasks      int    `json:"tasks"`
	Fallbacks  int    `json:"fallbacks"`          // jobs that the processor had to finish
	Failure    string `json:"failure,omitempty"`  // why, the last time
	Declined   string `json:"declined,omitempty"` // why a user's circuit was last left to the CPU, which is no failure
	Launches   int    `json:"launches"`
	Waits      int    `json:"waits"` // times that the host has waited for the GPU, allocated or freed
	Uploaded   int64  `json:"uploaded_bytes"`
	Downloaded int64  `json:"downloaded_bytes"`
	PeakBytes  int64  `json:"peak_memory_bytes"`
	Predicted  int64  `json:"predicted_memory_bytes"`
}

// Usage returns what was done after it was last asked for.
func (d *Device) Usage() (u Usage) {
	u, d.usage = d.usage, u
	return u
}

// Lost returns the error of a job after which the driver has gone on failing, or nil. Only a new process can then use
// the GPU. Any goroutine may call Lost.
func (d *Device) Lost() error {
	if err := d.lost.Load(); err != nil {
		return *err
	}
	return nil
}

// Close wipes the device's memory and lets it go. Its Info stays valid, and a second call does nothing.
func (d *Device) Close() error {
	if d.driver == nil {
		return nil
	}
	defer func() { d.driver = nil }()
	d.Trim()
	return cmp.Or(d.err, d.driver.Close())
}

func (d *Device) kernel(p source.Program, name string) (k driver.Kernel, err error) {
	key := kernelKey{p, name}
	if d.kernels[key] != 0 {
		return d.kernels[key], nil
	}
	if err = d.load(p); err == nil {
		d.kernels[key], err = d.driver.Kernel(d.programs[p], name)
	}
	return d.kernels[key], err
}

// launch queues so many items of a kernel for each column.
func (d *Device) launch(p source.Program, name string, items, columns int, args ...any) {
	if d.err != nil || items == 0 {
		return
	}
	k, err := d.kernel(p, name)
	if err != nil {
		d.err = fmt.Errorf("kernel %s: %w", name, err)
		return
	}
	if d.reserve(args); d.err == nil {
		d.queued = true
		d.enqueue(call{name, k, pieces(items, source.Group), columns, d.appendArgs(d.appendArgs(nil, items), args...)})
	}
}

func (d *Device) appendArgs(list []driver.Arg, args ...any) []driver.Arg {
	for _, a := range args {
		arg := driver.Arg{Bytes: 4}
		switch a := a.(type) {
		case view:
			list = d.appendArgs(list, a.buffer, a.row, a.column, a.down, a.across)
			continue
		case *constants:
			list = d.appendArgs(list, d.in.buffer, d.in.place(a))
			continue
		case result:
			list = d.appendArgs(list, d.out.buffer, d.out.place(a))
			continue
		case driver.Buffer:
			arg = driver.Arg{Value: uint64(a), Bytes: 8}
		case field.Elem:
			arg.Value = uint64(a)
		case bool:
			if a {
				arg.Value = 1
			}
		default:
			arg.Value = uint64(a.(int))
		}
		list = append(list, arg)
	}
	return list
}

// pieces is how many of a size hold n.
func pieces(n, size int) int { return (n + size - 1) / size }

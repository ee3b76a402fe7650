package hardware

import (
	"cmp"
	"fmt"
	"sync/atomic"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

// GPU is an open GPU.
type GPU struct {
	Info
	// HostAvailable, if set, returns the main memory that this process can still use, or 0 if that is not known.
	HostAvailable func() int64
	Driver        driver.Driver
	Err           error // the job's first
	Counts        Usage // since the last call of Usage

	guard    *guard                // the driver, as New has made it
	lost     atomic.Pointer[error] // see Lost
	programs map[source.Program]driver.Program
	kernels  map[kernelKey]driver.Kernel
	words    wordsKernels
	takeTurn func() (give func()) // nil unless the GPU is shared
	pool
	staging
	batch
}

// New returns the GPU of an open driver.
func New(info Info, d driver.Driver) *GPU {
	g := newGuard(d)
	c := &GPU{
		Info: info, Driver: g, guard: g, programs: map[source.Program]driver.Program{}, kernels: map[kernelKey]driver.Kernel{},
		pool: newPool(UsableBytes(info)),
	}
	c.words = wordsKernels{Module{c, source.Words{}}}
	c.DoubleWords = BlockWords
	return c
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
func (c *GPU) Usage() (u Usage) {
	u, c.Counts = c.Counts, u
	return u
}

// Lost returns the error of a job after which the driver has gone on failing, or nil. Only a new process can then use
// the GPU. Any goroutine may call Lost.
func (c *GPU) Lost() error {
	if err := c.lost.Load(); err != nil {
		return *err
	}
	return nil
}

// Close wipes the device's memory and lets it go. Its Info stays valid, and a second call does nothing.
func (c *GPU) Close() error {
	if c.Driver == nil {
		return nil
	}
	defer func() { c.Driver = nil }()
	c.Trim()
	return cmp.Or(c.Err, c.Driver.Close())
}

// NoteFallback records that the CPU has to finish a job, because of an error of the GPU.
func (c *GPU) NoteFallback(err error) {
	c.Counts.Fallbacks++
	c.Counts.Failure = err.Error()
	if c.Driver.Wait() != nil { // A passing error, such as a lack of memory, does not fail a wait.
		c.lost.Store(&err)
	}
}

// StartTiming has the driver time all later work, and lets the result of wrap see that work. The GPU must be unused.
func (c *GPU) StartTiming(wrap func(driver.Timer) driver.Driver) error {
	c.guard.mu.Lock()
	defer c.guard.mu.Unlock()
	timer, ok := c.guard.driver.(driver.Timer)
	if !ok || len(c.programs) > 0 {
		return fmt.Errorf("%s cannot be timed, because it has been used or its driver has no timed events", c.Name)
	}
	if err := timer.StartTiming(); err != nil {
		return err
	}
	c.guard.driver = wrap(timer)
	return nil
}

// Pieces is how many of a size hold n.
func Pieces(n, size int) int { return (n + size - 1) / size }

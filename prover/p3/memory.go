package p3

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"rpp-node/prover/engine"
	"rpp-node/prover/platform/memory"
)

// ErrMemory is wrapped by the error of a call that needs more memory than Config.MemoryLimit or the operating system
// allows. The circuit stays usable.
var ErrMemory = errors.New("p3: not enough memory")

// arenaBytes is the step in which the Go heap takes address space.
const arenaBytes = 64 << 20

// demand is the predicted memory of a call, in bytes outside the Go heap and inside it.
type demand struct {
	mapped, heap int64
	secret       bool // The memory holds the values of a hiding proof.
}

// allows reports whether a call that is alone fits Config.MemoryLimit.
func (c *Config) allows(d demand) bool { return c.MemoryLimit <= 0 || d.mapped+d.heap <= c.MemoryLimit }

// withMemory runs work that has the given demand. The system may still refuse a buffer, for example
// because the rest of the program has grown since the check.
func (c *Config) withMemory(ctx context.Context, d demand, work func() error) error {
	if !c.allows(d) {
		return fmt.Errorf("%w: the call needs %d MiB, but Config.MemoryLimit is %d MiB; raise the limit, or use fewer threads or shorter tables",
			ErrMemory, engine.Mebibytes(d.mapped+d.heap), c.MemoryLimit>>20)
	}
	err := runReserved(ctx, d, c.MemoryLimit, work)
	if _, refused := errors.AsType[*memory.ExhaustedError](err); refused {
		return fmt.Errorf("%w: %w", ErrMemory, err)
	}
	return err
}

func runReserved(ctx context.Context, d demand, limit int64, work func() error) (err error) {
	if err := reserve(ctx, d, limit); err != nil {
		return err
	}
	defer unreserve(d, limit)
	defer memory.Catch(&err)
	return work()
}

// running counts the predicted memory of the calls that run in this process.
var running struct {
	sync.Mutex
	bytes int64
}

var (
	// turn is held by the next call to start, so that later calls cannot take the memory for which it waits.
	turn = make(chan struct{}, 1)
	// callEnded tells that call to try again.
	callEnded = make(chan struct{}, 1)
)

// reserve checks in advance that the process can get the memory, because Go ends a program whose heap cannot grow.
// If it does not fit beside the running calls, it waits for those calls. The limit is Config.MemoryLimit.
func reserve(ctx context.Context, d demand, limit int64) error {
	if d == (demand{}) {
		return nil
	}
	select {
	case turn <- struct{}{}:
		defer func() { <-turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for {
		if wait, err := tryReserve(d, limit); !wait {
			return err
		}
		select {
		case <-callEnded:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// tryReserve reserves the memory, refuses it, or reports that a running call must end first.
func tryReserve(d demand, limit int64) (wait bool, err error) {
	running.Lock()
	defer running.Unlock()
	total := running.bytes + d.mapped + d.heap
	need := total + min(total, arenaBytes)
	if limit > 0 && total > limit || memory.Probe(need) != nil {
		if running.bytes > 0 {
			// A call that would not even fit into the memory of the running calls must not hold up later calls.
			err := memory.Probe(d.mapped - running.bytes)
			return err == nil, err
		}
		dropBuffers()
		if err := memory.Probe(need - min(d.heap, idleHeapBytes())); err != nil {
			return false, err
		}
	}
	running.bytes = total
	buffers.begin(d, limit > 0)
	return false, nil
}

// idleHeapBytes collects the garbage of earlier calls, and returns what the Go heap can then hold without growing.
func idleHeapBytes() int64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapIdle)
}

func unreserve(d demand, limit int64) {
	if d == (demand{}) {
		return
	}
	running.Lock()
	defer running.Unlock()
	buffers.end(d, limit > 0)
	running.bytes -= d.mapped + d.heap
	select {
	case callEnded <- struct{}{}:
	default:
	}
}

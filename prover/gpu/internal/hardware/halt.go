package hardware

import (
	"context"
	"sync"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

// Halt prepares the process to exit during a proof. It lets no further call reach the driver, and waits until the GPU
// has done all queued work. Under NVIDIA's Multi-Process Service (MPS), a process that ends with work in flight can hang
// or corrupt the other processes on the GPU. Halt then wipes the device's buffers, until the context ends.
//
// Any goroutine may call Halt. It does not wait for the host's part of the proof. Every later use of the device,
// including a second Halt, blocks forever.
func (c *GPU) Halt(wiping context.Context) {
	g := c.guard
	g.mu.Lock() // It is never unlocked.
	if g.closed || g.driver.Wait() != nil {
		return
	}
	// The state of c belongs to the goroutine that proves, so a second value does the wiping.
	wiper := New(c.Info, g.driver)
	wiper.programs[source.Words{}] = g.programs[source.Words{}.Name()] // It is compiled now if it is missing.
	for b, words := range g.buffers {
		if wiping.Err() != nil {
			return
		}
		wiper.idle, wiper.unwiped[b] = map[int][]driver.Buffer{words: {b}}, true
		wiper.wipeIdle()
	}
}

// guard is a driver that Halt can take over between two calls.
type guard struct {
	mu       sync.RWMutex              // Calls of Build share it.
	built    sync.Mutex                // orders their writes to programs
	driver   driver.Driver             // guarded by mu
	programs map[string]driver.Program // guarded by mu
	buffers  map[driver.Buffer]int     // guarded by mu; the words of each allocated buffer
	closed   bool                      // guarded by mu
}

func newGuard(d driver.Driver) *guard {
	return &guard{driver: d, programs: map[string]driver.Program{}, buffers: map[driver.Buffer]int{}}
}

func (g *guard) Build(name, text string) (driver.Program, error) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	p, err := g.driver.Build(name, text)
	if err == nil {
		g.built.Lock()
		defer g.built.Unlock()
		g.programs[name] = p
	}
	return p, err
}

func (g *guard) Kernel(p driver.Program, name string) (driver.Kernel, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Kernel(p, name)
}

func (g *guard) Available() (int64, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Available()
}

func (g *guard) Alloc(words int) (driver.Buffer, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	b, err := g.driver.Alloc(words)
	if err == nil {
		g.buffers[b] = words
	}
	return b, err
}

func (g *guard) Free(b driver.Buffer) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.buffers, b)
	return g.driver.Free(b)
}

func (g *guard) Pin(words int) ([]uint32, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Pin(words)
}

func (g *guard) Unpin(pinned []uint32) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Unpin(pinned)
}

func (g *guard) Register(words []uint32) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Register(words)
}

func (g *guard) Unregister(words []uint32) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Unregister(words)
}

func (g *guard) UploadRows(dst driver.Buffer, registered []uint32, height, width, stride int) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.UploadRows(dst, registered, height, width, stride)
}

func (g *guard) Upload(dst driver.Buffer, at int, pinned []uint32, overlap bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Upload(dst, at, pinned, overlap)
}

func (g *guard) Fence() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Fence()
}

func (g *guard) Download(pinned []uint32, src driver.Buffer, at int) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Download(pinned, src, at)
}

func (g *guard) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Launch(k, groups, columns, args)
}

func (g *guard) Flush() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Flush()
}

func (g *guard) Wait() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.Wait()
}

func (g *guard) WaitUploads() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.driver.WaitUploads()
}

func (g *guard) Close() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = true
	return g.driver.Close()
}

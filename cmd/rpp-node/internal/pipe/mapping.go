package pipe

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/definition"
	"rpp-node/prover/platform/memory"
)

// A GPU reads the traces straight from the shared memory, if that memory is pinned. Pinning takes longer than a copy, so
// the engine keeps the memory mapped after a proof, and pins it when the client passes it again.
//
// Pinned pages outlive their removal from the file, and the GPU would then read the traces of an earlier call. A mapping
// therefore serves a call only if the file still has its size, and is discarded before the CPU frees the file's pages.

const (
	// leastMappingBytes is the smallest memory that the crate reuses.
	leastMappingBytes = 4 << 20
	// mappingLifetime is how long the crate keeps that memory after a proof on a GPU.
	mappingLifetime = 30 * time.Second
	// pinningProof is the proof for which a mapping is pinned, counted from 1.
	pinningProof = 2
)

// mapping is the whole shared memory of a client. It belongs to one call, or else waits in a keptMapping.
type mapping struct {
	info   os.FileInfo
	whole  []byte
	proofs int // on the GPU so far
}

func (m *mapping) words() []uint32 {
	return unsafe.Slice((*uint32)(unsafe.Pointer(&m.whole[0])), len(m.whole)/4)
}

// file returns a file whose large tables are parts of the mapping.
func (m *mapping) file() definition.TraceFile {
	return definition.TraceFile{Data: bytes.NewReader(m.whole), Size: int64(len(m.whole)), Map: func(offset int64, words, _ int) []uint32 {
		if memory.InHeap(words) {
			return nil
		}
		return m.words()[offset/4:][:words:words]
	}}
}

// pinIfReused precedes each proof on the GPU.
func (m *mapping) pinIfReused(dev GPUDevice) {
	if m.proofs++; m.proofs == pinningProof {
		_ = dev.Register(m.words()) // If the driver refuses, the GPU gets a copy of the traces.
	}
}

// keptMapping is the place of the mapping that waits for the next call.
type keptMapping struct {
	mu      sync.Mutex
	mapping *mapping
	expiry  *time.Timer
}

// swapKept replaces the waiting mapping by another or by nil, and returns the former.
func (g *GPU) swapKept(next *mapping) *mapping {
	k := &g.kept
	k.mu.Lock()
	defer k.mu.Unlock()
	former := k.mapping
	if former != nil {
		k.expiry.Stop()
	}
	if k.mapping = next; next != nil {
		k.expiry = time.AfterFunc(mappingLifetime, func() { g.keep(nil) })
	}
	return former
}

// keep lets a mapping, or nil, wait in place of any other.
func (g *GPU) keep(m *mapping) {
	if former := g.swapKept(m); former != nil {
		g.discard(former)
	}
}

// discard unpins a mapping at the GPU's next turn, and then unmaps it.
func (g *GPU) discard(m *mapping) {
	go func() {
		defer func() { _ = unix.Munmap(m.whole) }() // it fails only for another slice
		if m.proofs < pinningProof {
			return
		}
		dev := <-g.turn
		if dev.Lost() != nil { // It has been closed.
			g.turn <- dev
			return
		}
		defer g.beginTurn(context.Background(), dev, int64(len(m.whole))).end()
		dev.Unregister(m.words())
	}()
}

// claimMapping gives the call the waiting mapping if that is of its shared memory. A small call leaves it to a later call.
func (c *call) claimMapping() error {
	if c.GPU == nil {
		return nil
	}
	info, err := c.traces.Stat()
	if err != nil || info.Size() < leastMappingBytes {
		return err
	}
	c.mapping = c.GPU.swapKept(nil)
	if m := c.mapping; m != nil && (!os.SameFile(m.info, info) || m.info.Size() != info.Size()) {
		return c.chooseMapping(false)
	}
	return nil
}

// chooseMapping leaves the call with a mapping if it wants one, and if its shared memory is worth that.
func (c *call) chooseMapping(wanted bool) error {
	if !wanted && c.mapping != nil {
		c.GPU.discard(c.mapping)
		c.mapping = nil
	}
	if !wanted || c.mapping != nil || !host.MapsSharedTraces {
		return nil
	}
	info, err := c.traces.Stat()
	if err != nil || info.Size() < leastMappingBytes {
		return err
	}
	whole, err := unix.Mmap(int(c.traces.Fd()), 0, int(info.Size()), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return fmt.Errorf("%w: the traces cannot be mapped: %w", errProtocol, err)
	}
	c.mapping = &mapping{info: info, whole: whole}
	return nil
}

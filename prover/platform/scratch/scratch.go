package scratch

import (
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"
	"weak"
)

const cacheLine = 64

// A Pool keeps idle buffers of one use, separately for each processor. Its zero value is ready to use.
type Pool struct{ idle sync.Pool }

// A Buffer is memory on the Go heap that begins on a cache line. Its contents are unspecified.
type Buffer struct {
	bytes []byte
	pool  *Pool
	state atomic.Uint32
}

// These are the states of a buffer.
const (
	taken = iota // by a caller of Get, or by Wipe
	dirty
	wiped
)

// all lists the buffers of all pools, without keeping them from the garbage collector.
var all struct {
	sync.Mutex
	buffers []weak.Pointer[Buffer]
}

// Get returns a buffer of at least size bytes.
func (p *Pool) Get(size int) *Buffer {
	b, _ := p.idle.Get().(*Buffer)
	if b != nil && len(b.bytes) >= size && (b.state.CompareAndSwap(dirty, taken) || b.state.CompareAndSwap(wiped, taken)) {
		return b
	}
	raw := make([]byte, size+cacheLine)
	b = &Buffer{bytes: raw[-uintptr(unsafe.Pointer(&raw[0]))%cacheLine:][:size], pool: p}
	all.Lock()
	defer all.Unlock()
	if len(all.buffers) == cap(all.buffers) {
		all.buffers = slices.DeleteFunc(all.buffers, func(w weak.Pointer[Buffer]) bool { return w.Value() == nil })
	}
	all.buffers = append(all.buffers, weak.Make(b))
	return b
}

// Put returns the buffer to its pool. The caller must not use the memory afterwards.
func (b *Buffer) Put() {
	b.state.Store(dirty)
	b.pool.idle.Put(b)
}

// Slice returns the memory of a buffer as elements of a type that contains no pointers.
func Slice[T any](b *Buffer) []T {
	var element T
	return unsafe.Slice((*T)(unsafe.Pointer(unsafe.SliceData(b.bytes))), uintptr(len(b.bytes))/unsafe.Sizeof(element))
}

// Wipe overwrites the idle buffers of all pools with zeros. It may run while other buffers are in use.
func Wipe() {
	all.Lock()
	defer all.Unlock()
	for _, w := range all.buffers {
		if b := w.Value(); b != nil && b.state.CompareAndSwap(dirty, taken) {
			clear(b.bytes)
			b.state.Store(wiped)
		}
	}
}

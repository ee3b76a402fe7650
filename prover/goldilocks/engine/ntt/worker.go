package ntt

import (
	"sync"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/scratch"
)

// planePadding follows each plane of a buffer. It takes the vectors that reach past the last row, and it keeps
// the two planes in different sets of the first cache.
const planePadding = 256 + lane

// A worker transforms tiles of 2^log rows. It belongs to one goroutine.
type worker struct {
	f       *field.Field
	set     *kernelSet
	log     int
	columns int // of the tile at work

	memory         *scratch.Buffer // holds the slices below
	coeffs, values []field.Elem    // buffers in the format of the kernels, without padding between rows
	staging        []field.Elem    // rows that the kernels cannot read or write in the matrix
	tree           treeKey         // of p.nodes and p.factors
	p              pass
}

// These pools keep idle workers and their memory.
var (
	workers  = sync.Pool{New: func() any { return new(worker) }}
	memories scratch.Pool
)

// planeElems is the size of one limb of a tile with 2^log rows.
func planeElems(log int) int { return tileColumns(log)<<log + planePadding }

// workerElems is the memory of a worker for tiles of 2^log rows, with one buffer or two.
func workerElems(log, buffers int) int {
	return (2*buffers+1)*planeElems(log) + (1+factorElems)<<log
}

// getWorker returns a worker whose buffers begin on a cache line.
func getWorker(f *field.Field, log, buffers int) *worker {
	w, memory := workers.Get().(*worker), memories.Get(field.WordBytes*workerElems(log, buffers))
	rest := scratch.Slice[field.Elem](memory)
	take := func(n int) (part []field.Elem) {
		part, rest = rest[:n:n], rest[n:]
		return part
	}
	plane := planeElems(log)
	*w = worker{f: f, set: kernelsFor(log), log: log, memory: memory, coeffs: take(2 * plane), staging: take(plane)}
	if w.values = w.coeffs; buffers == 2 {
		w.values = take(2 * plane)
	}
	w.p = pass{plane: plane, nodes: take(1 << log), factors: take(factorElems << log)}
	w.p.prefetch(view{w.coeffs, 0, 0}, 0, 0)
	return w
}

// put makes the worker idle. It must not keep a matrix or its memory alive.
func (w *worker) put() {
	w.memory.Put()
	*w = worker{}
	workers.Put(w)
}

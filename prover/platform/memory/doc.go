// Package memory allocates the large buffers of a proof outside the Go heap. The buffers are
// anonymous memory mappings, on huge pages where that is faster (HugePages). The garbage collector
// therefore neither scans gigabytes of traces nor delays their release, and each buffer is released
// after its last use. On Windows and in WebAssembly, the buffers come from the Go heap instead.
//
// New pages cost more time than the arithmetic on a small matrix, so Put caches a buffer for the
// next Get that fits in it. Cached buffers do not increase peak memory, unless Keep allows that: if
// no cached buffer fits, Get returns as many of them to the operating system as exceed that
// allowance before it maps a new buffer. After Recycle, the new buffer takes the pages of the cached buffers.
//
// The first access to each page causes a page fault. The prover therefore calls Ready on the buffer
// of a low-degree extension (LDE) before writing to it.
//
// The executable's own pages also count towards the memory of the process. ReleaseProgram releases
// the pages that a proof does not execute.
//
// The packages prover/matrix, prover/merkle/tree, prover/engine/ntt and prover/engine use this package.
// It is safe for concurrent use and starts no goroutines. A buffer must not be used after Put:
// unlike memory on the Go heap, it may have been unmapped.
package memory

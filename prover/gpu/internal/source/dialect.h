// What differs between the ways that the kernels are compiled: as OpenCL C by a driver, and to PTX by
// clang (NV). Whoever compiles them in a third way defines all of it beforehand.
#ifndef KERNEL
#define KERNEL __kernel void
#define GLOBAL __global
#define CONSTANT __constant
#ifdef NV
#define ITEM ((uint)__nvvm_read_ptx_sreg_ctaid_x() * GROUP + (uint)__nvvm_read_ptx_sreg_tid_x())
#define COLUMN ((uint)__nvvm_read_ptx_sreg_ctaid_y())
#define LOWER(p, v) __sync_fetch_and_umin(p, v)
#else
#define ITEM ((uint)get_global_id(0))
#define COLUMN ((uint)get_global_id(1))
#define LOWER(p, v) atomic_min(p, v)
#endif
#endif

#define INLINE static inline __attribute__((always_inline))
#define IN GLOBAL const uint *
#define OUT GLOBAL uint *
#define EACH(i, n) _Pragma("unroll") for (uint i = 0; i < (n); i++)
#define LOOP(i, n) _Pragma("unroll 1") for (uint i = 0; i < (n); i++)

// A kernel's first argument is the number of its items: the last group may have more.
#define TAKE(i) const uint i = ITEM; if (i >= items) return

// A matrix within a buffer: its first row and column there, and the words from one of either to the next.
#define VIEW(m) OUT m, uint m##Row, uint m##Column, uint m##Down, uint m##Across
#define AT(m, r, c) m[(ulong)(m##Row + (r)) * m##Down + (ulong)(m##Column + (c)) * m##Across]

INLINE uint least(uint a, uint b) { return a < b ? a : b; }

INLINE uint swapped(uint x) { return x << 24 | (x & 0xff00u) << 8 | (x >> 8 & 0xff00u) | x >> 24; }

// reversed is x with its low bits in the opposite order; the others are dropped.
INLINE uint reversed(uint x, uint bits) {
  x = (x & 0x55555555u) << 1 | (x >> 1 & 0x55555555u);
  x = (x & 0x33333333u) << 2 | (x >> 2 & 0x33333333u);
  x = (x & 0x0f0f0f0fu) << 4 | (x >> 4 & 0x0f0f0f0fu);
  return swapped(x) >> 1 >> (31 - bits);
}

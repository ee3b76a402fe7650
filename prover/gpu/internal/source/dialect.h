// The kernels are compiled in two ways: as OpenCL C by a driver, and to PTX by clang, which defines NV.
// This file contains the differences, and the macros and bit operations that all modules use.
#define KERNEL __kernel void
#define GLOBAL __global
#define CONSTANT __constant
#define SHARED __local
#ifdef NV
#define GROUP_ID ((uint)__nvvm_read_ptx_sreg_ctaid_x())
#define LOCAL_ID ((uint)__nvvm_read_ptx_sreg_tid_x())
#define ITEM (GROUP_ID * GROUP + LOCAL_ID)
#define COLUMN ((uint)__nvvm_read_ptx_sreg_ctaid_y())
#define LOWER(p, v) __sync_fetch_and_umin(p, v)
#define BARRIER __syncthreads()
#define GLOBAL_BARRIER __syncthreads()
#else
#define GROUP_ID ((uint)get_group_id(0))
#define LOCAL_ID ((uint)get_local_id(0))
#define ITEM ((uint)get_global_id(0))
#define COLUMN ((uint)get_global_id(1))
#define LOWER(p, v) atomic_min(p, v)
#define BARRIER barrier(CLK_LOCAL_MEM_FENCE)
#define GLOBAL_BARRIER barrier(CLK_GLOBAL_MEM_FENCE)
#endif

#define INLINE static inline __attribute__((always_inline))
#define IN GLOBAL const uint *
#define OUT GLOBAL uint *
#define EACH(i, n) _Pragma("unroll") for (uint i = 0; i < (n); i++)
#define LOOP(i, n) _Pragma("unroll 1") for (uint i = 0; i < (n); i++)

// A kernel's first argument is the number of its work items. The last group may have more items than
// that, and TAKE ends them. A kernel with a BARRIER cannot use TAKE, because all items of a group must
// reach the barrier.
#define TAKE(i) const uint i = ITEM; if (i >= items) return

// A view is a matrix within a buffer. Its arguments are its first row and column in the buffer, and the
// distances in words to the next row and to the next column.
#define VIEW(m) OUT m, uint m##Row, uint m##Column, uint m##Down, uint m##Across
#define AT(m, r, c) m[(ulong)(m##Row + (r)) * m##Down + (ulong)(m##Column + (c)) * m##Across]

// Small inputs and results lie in buffers that many launches share. Each has two arguments, the buffer and a
// position in it. SEEK moves the pointer to that position.
#define GIVEN(p) IN p, uint p##At
#define RESULT(p) OUT p, uint p##At
#define SEEK(p) p += p##At

INLINE uint least(uint a, uint b) { return a < b ? a : b; }

INLINE uint swapped(uint x) { return x << 24 | (x & 0xff00u) << 8 | (x >> 8 & 0xff00u) | x >> 24; }

// reversed returns the low bits of x in the opposite order. The other bits are dropped.
INLINE uint reversed(uint x, uint bits) {
  x = (x & 0x55555555u) << 1 | (x >> 1 & 0x55555555u);
  x = (x & 0x33333333u) << 2 | (x >> 2 & 0x33333333u);
  x = (x & 0x0f0f0f0fu) << 4 | (x >> 4 & 0x0f0f0f0fu);
  return swapped(x) >> 1 >> (31 - bits);
}

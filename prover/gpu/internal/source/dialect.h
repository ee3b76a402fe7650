// The kernels are compiled in two ways: as OpenCL C by a driver, and to PTX by clang, which defines NV.
// This file contains the differences, and the macros and bit operations that all modules use.
#define GLOBAL __global
#define CONSTANT __constant
#define SHARED __local
#ifdef NV
#define KERNEL __attribute__((device_kernel)) void // With __kernel, clang makes the kernel call a function.
#define GROUP_ID ((uint)__nvvm_read_ptx_sreg_ctaid_x())
#define LOCAL_ID ((uint)__nvvm_read_ptx_sreg_tid_x())
#define ITEM (GROUP_ID * GROUP + LOCAL_ID)
#define COLUMN ((uint)__nvvm_read_ptx_sreg_ctaid_y())
// clang would put a fence before its own atomic minimum.
#define LOWER(p, v) __asm__ volatile("{ .reg .u32 old; atom.global.min.u32 old, [%0], %1; }" : : "l"(p), "r"(v) : "memory")
#define BARRIER __syncthreads()
#define GLOBAL_BARRIER __syncthreads()
#else
#define KERNEL __kernel void
#define GROUP_ID ((uint)get_group_id(0))
#define LOCAL_ID ((uint)get_local_id(0))
#define ITEM ((uint)get_global_id(0))
#define COLUMN ((uint)get_global_id(1))
#define LOWER(p, v) atomic_min(p, v)
#define BARRIER barrier(CLK_LOCAL_MEM_FENCE)
#define GLOBAL_BARRIER barrier(CLK_GLOBAL_MEM_FENCE)
#endif

// An element of the base field has ELEM_WORDS words, of which the lowest comes first.
#if ELEM_WORDS == 1
typedef uint elem;
typedef uint4 elem4;
#else
typedef ulong elem;
typedef ulong4 elem4;
#endif

#define INLINE static inline __attribute__((always_inline))
#define EACH(i, n) _Pragma("unroll") for (uint i = 0; i < (n); i++)
#define LOOP(i, n) _Pragma("unroll 1") for (uint i = 0; i < (n); i++)

// internal/gen writes a typed launcher for each kernel from its declaration. A parameter is a uint, an elem, one of the
// forms below, or a macro that lists several of these.
//
// SHAPE precedes each kernel, and gives its work items and the columns of its grid as Go expressions. These may use the
// parameters, and the height and width of a view. Any other name becomes a further argument of the launcher.
#define SHAPE(items, columns)

// A kernel's first parameter is the number of its work items. The last group may have more items than
// that, and TAKE ends them. A kernel with a BARRIER cannot use TAKE, because all items of a group must
// reach the barrier.
#define TAKE(i) const uint i = ITEM; if (i >= items) return

// A flag is 0 or 1. Buffers hold elements, unless their form says WORDS.
#define FLAG uint
#define IN GLOBAL const elem *
#define OUT GLOBAL elem *
#define WORDS_IN GLOBAL const uint *
#define WORDS_OUT GLOBAL uint *

// A view is a matrix within a buffer. Its arguments are its first row and column in the buffer, and the
// distances in elements to the next row and to the next column. WHOLE passes a view on.
#define VIEW(m) OUT m, uint m##Row, uint m##Column, uint m##Down, uint m##Across
#define WHOLE(m) m, m##Row, m##Column, m##Down, m##Across
#define OFFSET(m, r, c) ((ulong)(m##Row + (r)) * m##Down + (ulong)(m##Column + (c)) * m##Across)
#ifdef NV // With an index, clang scales the two products separately, which takes more instructions.
#define AT(m, r, c) (*(OUT)((ulong)m + sizeof(elem) * OFFSET(m, r, c)))
#else
#define AT(m, r, c) m[OFFSET(m, r, c)]
#endif

// Small inputs and results lie in buffers that many launches share. Each has two arguments, the buffer and a
// position in it. SEEK moves the pointer to that position.
#define GIVEN(p) IN p, uint p##At
#define GIVEN_WORDS(p) WORDS_IN p, uint p##At
#define RESULT(p) OUT p, uint p##At
#define RESULT_WORDS(p) WORDS_OUT p, uint p##At
#define SEEK(p) p += p##At

// elementOf returns element i of an array of words, and setElement replaces it.
INLINE elem elementOf(const uint *words, uint i) { return ELEM_WORDS == 1 ? words[i] : (ulong)words[2 * i + 1] << 32 | words[2 * i]; }
INLINE void setElement(uint *words, uint i, elem x) { EACH(k, ELEM_WORDS) words[ELEM_WORDS * i + k] = (ulong)x >> 32 * k; }

INLINE uint least(uint a, uint b) { return a < b ? a : b; }

INLINE uint swapped(uint x) { return x << 24 | (x & 0xff00u) << 8 | (x >> 8 & 0xff00u) | x >> 24; }

// reversed returns the low bits of x in the opposite order. The other bits are dropped.
INLINE uint reversed(uint x, uint bits) {
  x = (x & 0x55555555u) << 1 | (x >> 1 & 0x55555555u);
  x = (x & 0x33333333u) << 2 | (x >> 2 & 0x33333333u);
  x = (x & 0x0f0f0f0fu) << 4 | (x >> 4 & 0x0f0f0f0fu);
  return swapped(x) >> 1 >> (31 - bits);
}

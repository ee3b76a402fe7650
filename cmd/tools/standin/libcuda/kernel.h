// The interface between the library and the C code that package ptx makes of a module.

typedef bool u1;
typedef unsigned char u8;
typedef unsigned short u16;
typedef unsigned u32;
typedef unsigned long u64;
typedef unsigned __int128 u128;
typedef signed char s8;
typedef short s16;
typedef int s32;
typedef long s64;
typedef __int128 s128;

// Registers and memory hold this value before they are written. It is not an element of any field.
#define POISON 0xdbdbdbdbdbdbdbdbul
#define POISON_BYTE 0xdb

// The faults of a kernel, as CUDA's error codes.
enum { ILLEGAL_ADDRESS = 700, MISALIGNED_ADDRESS = 716, TRAP = 719 };

// What the threads of a launch have done.
struct counts {
  u64 instructions;
  u64 longest; // instructions of the thread that ran the most
  u64 loaded;  // bytes of global memory, from addresses that depend on the column (ctaid.y or ctaid.z)
  u64 common;  // bytes of global memory, from addresses that are the same for every column
  u64 stored;  // bytes of global memory
};

struct thread {
  u32 tid[3], ntid[3], ctaid[3], nctaid[3];
  void **args;
  u8 *shared;
  u64 sharedBytes;
  u64 dynamic; // offset of the shared memory whose size the launch gives
  void (*barrier)(int site);
  struct counts *counts;
};

struct kernel {
  const char *name;
  int (*run)(struct thread *); // returns 0 or a fault
  u32 sharedBytes, maxThreads;
  bool exactThreads, barriers, atomics;
  int parameterCount;
  const int *parameterBytes;
};

#define BEGIN u32 carry = 0; u64 instructions = 0, loaded = 0, common = 0, stored = 0
#define COUNT(i, l, c, s) instructions += i, loaded += l, common += c, stored += s
#define END                                                                    \
  end:                                                                         \
  t->counts->instructions += instructions, t->counts->loaded += loaded;        \
  t->counts->common += common, t->counts->stored += stored;                    \
  if (instructions > t->counts->longest) t->counts->longest = instructions;    \
  return 0
#define SHARED(a, bytes)                                                       \
  if (a >= t->sharedBytes || a + bytes > t->sharedBytes) return ILLEGAL_ADDRESS; \
  a += (u64)t->shared
#define ALIGNED(a, bytes) if (a % bytes) return MISALIGNED_ADDRESS

// These functions implement the PTX instructions of the same names.
#define INSTRUCTION static inline __attribute__((always_inline))

INSTRUCTION u32 shf_l_clamp(u32 a, u32 b, u32 n) { return ((u64)b << 32 | a) << (n < 32 ? n : 32) >> 32; }
INSTRUCTION u32 shf_r_clamp(u32 a, u32 b, u32 n) { return ((u64)b << 32 | a) >> (n < 32 ? n : 32); }
INSTRUCTION u32 shf_l_wrap(u32 a, u32 b, u32 n) { return b << (n & 31) | (n & 31 ? a >> (-n & 31) : 0); }
INSTRUCTION u32 shf_r_wrap(u32 a, u32 b, u32 n) { return a >> (n & 31) | (n & 31 ? b << (-n & 31) : 0); }
INSTRUCTION u32 clz(u32 a) { return a ? __builtin_clz(a) : 32; }
INSTRUCTION u32 popc(u32 a) { return __builtin_popcount(a); }

INSTRUCTION u32 brev(u32 a) {
  a = (a & 0x55555555) << 1 | (a >> 1 & 0x55555555);
  a = (a & 0x33333333) << 2 | (a >> 2 & 0x33333333);
  return __builtin_bswap32((a & 0x0f0f0f0f) << 4 | (a >> 4 & 0x0f0f0f0f));
}

INSTRUCTION u32 prmt_byte(u64 bytes, u32 selector) {
  u8 chosen = bytes >> 8 * (selector & 7);
  return selector & 8 ? (chosen >> 7) * 0xff : chosen;
}

INSTRUCTION u32 prmt(u32 a, u32 b, u32 s) {
  u64 bytes = (u64)b << 32 | a;
  return prmt_byte(bytes, s) | prmt_byte(bytes, s >> 4) << 8 | prmt_byte(bytes, s >> 8) << 16 | prmt_byte(bytes, s >> 12) << 24;
}

INSTRUCTION u64 low_bits(u8 n) { return n < 64 ? (1ul << n) - 1 : ~0ul; }
INSTRUCTION u64 bfe(u64 a, u8 position, u8 length) { return position < 64 ? a >> position & low_bits(length) : 0; }

INSTRUCTION u32 bfi(u32 a, u32 b, u8 position, u8 length) {
  if (position >= 32) return b;
  u32 mask = low_bits(length) << position;
  return (a << position & mask) | (b & ~mask);
}

INSTRUCTION u32 lop3(u32 a, u32 b, u32 c, u32 table) {
  u32 result = 0;
  for (int i = 0; i < 8; i++)
    if (table >> i & 1) result |= (i & 4 ? a : ~a) & (i & 2 ? b : ~b) & (i & 1 ? c : ~c);
  return result;
}

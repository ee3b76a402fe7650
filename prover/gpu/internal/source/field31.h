// Arithmetic in a 31-bit field. field64.h has the same functions. As in prover/field, an element is in Montgomery form and below P.
INLINE uint add(uint a, uint b) { uint s = a + b; return least(s, s - P); }
INLINE uint sub(uint a, uint b) { uint s = a - b; return least(s, s + P); }

// looseAdd and looseSub are add and sub for a result that only becomes a factor of mul.
INLINE uint looseAdd(uint a, uint b) { return a + b; }
INLINE uint looseSub(uint a, uint b) { return a + P - b; }

// A wide is a sum of products that has not been reduced.
typedef ulong wide;
#define NO_PRODUCTS 0

// reduced returns t/2^32 in the field. t must be below P·2^32.
INLINE uint reduced(ulong t) {
  uint r = (uint)((t + (ulong)((uint)t * NEG_MU) * P) >> 32);
  return least(r, r - P);
}

// mul returns the product of a and b. One of the two may be any word.
#ifdef NV
// This is the same computation in 32-bit halves. If it is written with 64-bit products, NVIDIA's
// assembler adds a zero after each product, which makes a Poseidon2 permutation 8 to 15 % longer.
INLINE uint mul(uint a, uint b) {
  uint low, high, q;
  __asm__("mul.lo.u32 %0, %3, %4;\n\t"
          "mul.hi.u32 %1, %3, %4;\n\t"
          "mul.lo.u32 %2, %0, %5;\n\t"
          "mad.lo.cc.u32 %0, %2, %6, %0;\n\t"
          "madc.hi.u32 %1, %2, %6, %1;"
          : "=&r"(low), "=&r"(high), "=&r"(q)
          : "r"(a), "r"(b), "n"(NEG_MU), "n"(P));
  return least(high, high - P);
}
#else
INLINE uint mul(uint a, uint b) { return reduced((ulong)a * b); }
#endif

// plus adds a product to a sum that is reduced later, and keeps the sum below P·2^32.
INLINE ulong plus(ulong sum, uint a, uint b) {
  sum += (ulong)a * b;
  uint high = (uint)(sum >> 32);
  return (ulong)least(high, high - P) << 32 | (uint)sum;
}

INLINE uint fromUint(uint n) { return mul(n, R_SQUARED); }
INLINE uint toUint(uint a) { return reduced(a); }

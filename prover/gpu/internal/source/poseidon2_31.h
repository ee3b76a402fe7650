// Poseidon2 (Grassi, Khovratovich, Schofnegger 2023, §5 and §6) over a 31-bit field, for tree.cl.

// signedMul is mul for numbers from -P to P. The size of its result is at most P²/2^32 + P/2, which is below P, so a
// chain of products needs no correction.
#ifdef NV
INLINE int signedMul(int a, int b) {
  int low, high, q;
  __asm__("mul.lo.s32 %0, %3, %4;\n\t"
          "mul.hi.s32 %1, %3, %4;\n\t"
          "mul.lo.s32 %2, %0, %5;\n\t"
          "mad.lo.cc.s32 %0, %2, %6, %0;\n\t"
          "madc.hi.s32 %1, %2, %6, %1;"
          : "=&r"(low), "=&r"(high), "=&r"(q)
          : "r"(a), "r"(b), "n"((int)-NEG_MU), "n"(-(int)P));
  return high;
}
#else
INLINE int signedMul(int a, int b) {
  const long t = (long)a * b;
  return (t - (long)(int)((uint)t * -NEG_MU) * P) >> 32;
}
#endif

// sbox returns the power of x plus a round constant. The constant is given less P.
INLINE uint sbox(uint x, uint lowered) {
  const int base = x + lowered, square = signedMul(base, base), cube = signedMul(square, base);
  const uint result = SBOX == 3 ? cube : signedMul(cube, signedMul(square, square));
  return least(result, result + P);
}

// sumOf adds up an even number of elements, but at most 16. Their sum s is then so small that s - P·floor(s/2^31) is below 2P.
INLINE uint sumOf(const uint *s, uint count) {
  ulong wide = 0;
  EACH(i, 8) if (2 * i < count) wide += s[count - 2 - 2 * i] + s[count - 1 - 2 * i];
  const uint sum = (uint)wide - (uint)(wide >> 31) * P;
  return least(sum, sum - P);
}

// scaled returns sum + x·numerator/2^shift for an entry of the diagonal. The size of the numerator is at most 4, and is 1 if there is a shift.
INLINE uint scaled(uint sum, uint x, int numerator, uint shift) {
  const int size = numerator < 0 ? -numerator : numerator;
  const uint twice = add(x, x);
  uint part = size == 1 ? x : size == 2 ? twice : add(twice, size == 3 ? x : twice);
  // x/2^k is (x + m·P)/2^k for m = -x mod 2^k. That is below P, and equals ceil(x/2^k)·P - x·(P - 1)/2^k.
  if (shift > 0) part = ((x + ((1u << shift) - 1)) >> shift) * P - x * (P >> shift);
  return numerator > 0 ? add(sum, part) : sub(sum, part);
}

// MIX_PARTIAL applies the linear layer of the partial rounds to the state s.
#define MIX_PARTIAL(W, numerators, shifts)                                     \
  {                                                                            \
    const uint sum = W == 16 ? sumOf(s, 16) : add(sumOf(s, 8), sumOf(s + 8, 16)); \
    EACH(i, W) s[i] = scaled(sum, s[i], numerators[i], shifts[i]);             \
  }

// MIX defines the linear layer of the full rounds for a width.
#define MIX(name, W)                                                           \
  INLINE void name(uint *s) {                                                  \
    uint sums[4];                                                              \
    EACH(b, W / 4) {                                                           \
      uint *x = s + 4 * b, left = add(x[0], x[1]), right = add(x[2], x[3]), all = add(left, right); \
      uint second = add(all, x[1]), fourth = add(all, x[3]);                   \
      x[1] = add(second, add(x[2], x[2]));                                     \
      x[3] = add(fourth, add(x[0], x[0]));                                     \
      x[0] = add(second, left);                                                \
      x[2] = add(fourth, right);                                               \
      EACH(i, 4) sums[i] = b == 0 ? x[i] : add(sums[i], x[i]);                 \
    }                                                                          \
    EACH(i, W) s[i] = add(s[i], sums[i % 4]);                                  \
  }

// ROUNDS permutes the state s. The round constants are less P, and those of the full rounds are read four at a time.
#define ROUNDS(W, mix, full, partial, external, internal, numerators, shifts)  \
  mix(s);                                                                      \
  LOOP(side, 2) {                                                              \
    if (side == 1) LOOP(k, partial) {                                          \
      s[0] = sbox(s[0], internal[k]);                                          \
      MIX_PARTIAL(W, numerators, shifts)                                       \
    }                                                                          \
    LOOP(r, full / 2) {                                                        \
      uint c[W];                                                               \
      EACH(b, W / 4) {                                                         \
        const uint4 four = external[(side * (full / 2) + r) * (W / 4) + b];    \
        uint *x = c + 4 * b;                                                   \
        x[0] = four.s0, x[1] = four.s1, x[2] = four.s2, x[3] = four.s3;        \
      }                                                                        \
      EACH(i, W) s[i] = sbox(s[i], c[i]);                                      \
      mix(s);                                                                  \
    }                                                                          \
  }

#ifdef WIDTH
// A user's circuit has any round constants. Every kernel receives them as its last argument, in the
// layout of roundConstants.
#define STATE WIDTH
MIX(mixAny, WIDTH)

INLINE void permuteWith(uint *s, WORDS_IN constants) {
  const uint full = constants[0], partial = constants[1];
  GLOBAL const uint4 *external = (GLOBAL const uint4 *)constants + 1;
  IN internal = constants + 4 + full * WIDTH;
  ROUNDS(WIDTH, mixAny, full, partial, external, internal, NUMERATORS, SHIFTS)
}

#define permute(s) permuteWith(s, constants)
#if WIDTH == 16
#define compress(s) permute(s)
#endif
#else
// The default constants are compiled in. Leaves and the transcript have width 24, and nodes have width 16.
#define STATE 24
#define BY_FOUR(table) ((CONSTANT const uint4 *)table)
MIX(mix16, 16)
MIX(mix24, 24)

INLINE void permute16(uint *s) { ROUNDS(16, mix16, FULL16, PARTIAL16, BY_FOUR(EXTERNAL16), INTERNAL16, NUMERATORS16, SHIFTS16) }
INLINE void permute24(uint *s) { ROUNDS(24, mix24, FULL24, PARTIAL24, BY_FOUR(EXTERNAL24), INTERNAL24, NUMERATORS24, SHIFTS24) }

#define permute(s) permute24(s)
#define compress(s) permute16(s)
#endif

#define RATE (STATE - 8)
#define LANE 1

#define drawn(s, at) (permute(s), toUint(s[RATE - 1]))

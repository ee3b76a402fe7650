// Poseidon2 (Grassi, Khovratovich, Schofnegger 2023, §5 and §6), for tree.cl.

INLINE uint sbox(uint x) {
  uint square = mul(x, x), cube = mul(square, x);
  return SBOX == 3 ? cube : mul(cube, mul(square, square));
}

// shifted returns sum + d·x for a constant d. Small constants need no product.
INLINE uint shifted(uint sum, uint x, uint d) {
  if (d == ONE) return add(sum, x);
  if (d == add(ONE, ONE)) return add(sum, add(x, x));
  if (d == P - add(ONE, ONE)) return sub(sum, add(x, x));
  return add(sum, mul(x, d));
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

// ROUNDS permutes the state s.
#define ROUNDS(W, mix, full, partial, external, internal, diagonal)            \
  mix(s);                                                                      \
  LOOP(r, full) {                                                              \
    if (r == full / 2) LOOP(k, partial) {                                      \
      uint sum = s[0] = sbox(add(s[0], internal[k]));                          \
      EACH(i, W - 1) sum = add(sum, s[i + 1]);                                 \
      EACH(i, W) s[i] = shifted(sum, s[i], diagonal[i]);                       \
    }                                                                          \
    EACH(i, W) s[i] = sbox(add(s[i], external[r * W + i]));                    \
    mix(s);                                                                    \
  }

#ifdef WIDTH
// A user's circuit has any round constants. Every kernel receives them as its last argument, in the
// layout of RoundConstants.
#define STATE WIDTH
#define CONSTANTS , GIVEN(constants)
MIX(mixAny, WIDTH)

INLINE void permuteWith(uint *s, IN constants) {
  const uint full = constants[0], partial = constants[1];
  IN external = constants + 2;
  IN internal = external + full * WIDTH;
  ROUNDS(WIDTH, mixAny, full, partial, external, internal, DIAGONAL)
}

#define permute(s) permuteWith(s, constants + constantsAt)
#if WIDTH == 16
#define compress(s) permute(s)
#endif
#else
// The default constants are compiled in. Leaves and the transcript have width 24, and nodes have width 16.
#define STATE 24
MIX(mix16, 16)
MIX(mix24, 24)

INLINE void permute16(uint *s) { ROUNDS(16, mix16, FULL16, PARTIAL16, EXTERNAL16, INTERNAL16, DIAGONAL16) }
INLINE void permute24(uint *s) { ROUNDS(24, mix24, FULL24, PARTIAL24, EXTERNAL24, INTERNAL24, DIAGONAL24) }

#define permute(s) permute24(s)
#define compress(s) permute16(s)
#endif

#define RATE (STATE - 8)
#define LANE 1

// drawn is the word that the transcript gives after a nonce.
#define drawn(s, at) (permute(s), reduced(s[RATE - 1]))

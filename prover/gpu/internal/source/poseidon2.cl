// Poseidon2 (Grassi, Khovratovich, Schofnegger 2023, §5 and §6), for tree.cl: leaves and transcript have
// width 24, nodes width 16.
#define STATE 24
#define RATE 16
#define LANE 1

INLINE uint sbox(uint x) {
  uint square = mul(x, x), cube = mul(square, x);
  return SBOX == 3 ? cube : mul(cube, mul(square, square));
}

// shifted is sum + d·x for a constant d, of which the small ones need no product.
INLINE uint shifted(uint sum, uint x, uint d) {
  if (d == ONE) return add(sum, x);
  if (d == add(ONE, ONE)) return add(sum, add(x, x));
  if (d == P - add(ONE, ONE)) return sub(sum, add(x, x));
  return add(sum, mul(x, d));
}

#define PERMUTATION(W)                                                         \
  INLINE void mix##W(uint *s) {                                                \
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
  }                                                                            \
  INLINE void permute##W(uint *s) {                                            \
    mix##W(s);                                                                 \
    LOOP(r, FULL##W) {                                                         \
      if (r == FULL##W / 2) LOOP(k, PARTIAL##W) {                              \
        uint sum = s[0] = sbox(add(s[0], INTERNAL##W[k]));                     \
        EACH(i, W - 1) sum = add(sum, s[i + 1]);                               \
        EACH(i, W) s[i] = shifted(sum, s[i], DIAGONAL##W[i]);                  \
      }                                                                        \
      EACH(i, W) s[i] = sbox(add(s[i], EXTERNAL##W[r * W + i]));               \
      mix##W(s);                                                               \
    }                                                                          \
  }
PERMUTATION(16)
PERMUTATION(24)

INLINE void permute(uint *s) { permute24(s); }
INLINE void compress(uint *s) { permute16(s); }

// drawn is what the transcript gives after a nonce at that place.
INLINE uint drawn(uint *s, uint at) {
  permute(s);
  return reduced(s[RATE - 1]);
}

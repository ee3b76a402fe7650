// Transforms of columns. Committed row r lies at twiddles[r] times the coset's shift, whatever the height;
// block b of any layer is a polynomial modulo X^n - twiddles[b], and splits at ±twiddles[2b].

// powers sets to[i] to start·base^i, with that many bits of i reversed, all or none.
KERNEL powers(uint items, OUT to, uint start, uint base, uint bits) {
  TAKE(i);
  to[i] = mul(start, power(base, bits == 0 ? i : reversed(i, bits)));
}

// A pass makes K layers in registers: an item has 2^K elements, 2^gap apart.
#define PLACE(K)                                                               \
  const uint block = i >> gap, at = (block << (gap + K)) + (i & ((1u << gap) - 1)); \
  uint v[1 << K]
#define BUTTERFLIES(K, l, body)                                                \
  EACH(k, 1 << K >> 1) {                                                       \
    const uint span = 1u << K >> 1 >> (l), b = k >> (K - 1 - (l)), lo = k + b * span, hi = lo + span; \
    const uint t = twiddles[2 * ((block << (l)) + b)], x = v[lo], y = v[hi];   \
    body;                                                                      \
  }

// evaluateK goes from coefficients towards values, and reads its rows under a mask: every coset begins
// with the coefficients, which lie in the first. interpolateK goes back with the inverse twiddles, and
// at last multiplies each coefficient by a factor.
#define PASSES(K)                                                              \
  KERNEL evaluate##K(uint items, VIEW(m), IN twiddles, uint gap, uint first, uint mask) { \
    TAKE(item);                                                                \
    const uint i = first + item;                                               \
    PLACE(K);                                                                  \
    EACH(k, 1 << K) v[k] = AT(m, (at + (k << gap)) & mask, COLUMN);            \
    EACH(l, K) BUTTERFLIES(K, l, uint z = mul(y, t); v[lo] = add(x, z); v[hi] = sub(x, z)) \
    EACH(k, 1 << K) AT(m, at + (k << gap), COLUMN) = v[k];                     \
  }                                                                            \
  KERNEL interpolate##K(uint items, VIEW(m), IN twiddles, uint gap, IN factors) { \
    TAKE(i);                                                                   \
    PLACE(K);                                                                  \
    EACH(k, 1 << K) v[k] = AT(m, at + (k << gap), COLUMN);                     \
    EACH(l, K) BUTTERFLIES(K, K - 1 - l, v[lo] = add(x, y); v[hi] = mul(x + P - y, t)) \
    if (items == 1u << gap) EACH(k, 1 << K) v[k] = mul(v[k], factors[at + (k << gap)]); \
    EACH(k, 1 << K) AT(m, at + (k << gap), COLUMN) = v[k];                     \
  }
PASSES(0)
PASSES(1)
PASSES(2)
PASSES(3)
PASSES(4)

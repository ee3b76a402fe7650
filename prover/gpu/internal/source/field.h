// The base field, in the words of prover/field: Montgomery form, below P.
INLINE uint add(uint a, uint b) { uint s = a + b; return least(s, s - P); }
INLINE uint sub(uint a, uint b) { uint s = a - b; return least(s, s + P); }

// reduced is t/2^32, for t below P·2^32.
INLINE uint reduced(ulong t) {
  uint r = (uint)((t + (ulong)((uint)t * NEG_MU) * P) >> 32);
  return least(r, r - P);
}

INLINE uint mul(uint a, uint b) { return reduced((ulong)a * b); }

// plus adds a product to a sum that waits for its reduction, and keeps that below P·2^32.
INLINE ulong plus(ulong sum, uint a, uint b) {
  sum += (ulong)a * b;
  uint high = (uint)(sum >> 32);
  return (ulong)least(high, high - P) << 32 | (uint)sum;
}

INLINE uint power(uint a, uint n) {
  uint r = ONE;
  _Pragma("unroll 1") for (; n != 0; n >>= 1, a = mul(a, a)) if (n & 1) r = mul(r, a);
  return r;
}

INLINE uint inverse(uint a) { return power(a, P - 2); }

// Powers in the base field.

INLINE elem power(elem a, uint n) {
  elem r = ONE;
  _Pragma("unroll 1") for (; n != 0; n >>= 1, a = mul(a, a)) if (n & 1) r = mul(r, a);
  return r;
}

#if ELEM_WORDS == 1
INLINE elem inverse(elem a) { return power(a, P - 2); }
#else
// squared squares a so many times.
INLINE elem squared(elem a, uint count) {
  LOOP(i, count) a = looseMul(a, a);
  return a;
}

// inverse returns a^(P - 2). The exponent has 31 ones, a zero and 32 ones. onesN is the power whose exponent has N ones.
INLINE elem inverse(elem a) {
  const elem ones2 = looseMul(squared(a, 1), a), ones3 = looseMul(squared(ones2, 1), a);
  elem ones = ones3;
  LOOP(step, 3) ones = looseMul(squared(looseMul(squared(ones, (4u << step) - 1), ones), 1), a); // 7, 15 and 31 ones
  const elem shifted = squared(ones, 1);
  return mul(squared(shifted, 32), looseMul(shifted, a));
}
#endif

// The leaves of a hash that is a sponge, for tree.cl. The hash defines permute, and these numbers of elements: RATE, and
// LANE, to a multiple of which the last block is filled with zeros.
//
// With PADDED, a row is added to the state, and ends with the padding of Keccak-256. Otherwise it overwrites the state.
INLINE void hashRow(uint *s, VIEW(m), uint r, uint width, WORDS_IN constants) {
  EACH(i, STATE) s[i] = 0;
#ifdef PADDED
  LOOP(block, width / RATE + 1) {
    EACH(i, RATE) {
      uint c = block * RATE + i;
      setElement(s, i, elementOf(s, i) ^ (c < width ? AT(m, r, c) : c == width));
    }
    if (block == width / RATE) s[RATE * ELEM_WORDS - 1] ^= 0x80000000u;
    permute(s);
  }
#else
  LOOP(block, (width + RATE - 1) / RATE) {
    EACH(i, RATE) {
      uint c = block * RATE + i;
      if (c < width) setElement(s, i, AT(m, r, c));
      else if (c - i % LANE < width) setElement(s, i, 0);
    }
    permute(s);
  }
#endif
}

// Keccak-f[1600] (FIPS 202, §3.2), for tree.cl. A lane is two words, the low one first.
#define STATE 50
#define RATE_WORDS 34
#define RATE (RATE_WORDS / ELEM_WORDS)
#define LANE (2 / ELEM_WORDS)

INLINE ulong rotated(ulong x, uint n) { return x << n | x >> (-n & 63); }

INLINE void permute(uint *s) {
  ulong a[25], b[25], parity[5];
  EACH(i, 25) a[i] = (ulong)s[2 * i + 1] << 32 | s[2 * i];
  LOOP(r, 24) {
    EACH(x, 5) parity[x] = a[x] ^ a[x + 5] ^ a[x + 10] ^ a[x + 15] ^ a[x + 20];
    EACH(x, 5) {
      ulong theta = parity[(x + 4) % 5] ^ rotated(parity[(x + 1) % 5], 1);
      EACH(y, 5) b[y + 5 * ((2 * x + 3 * y) % 5)] = rotated(a[x + 5 * y] ^ theta, RHO[5 * x + y]);
    }
    EACH(y, 5) EACH(x, 5) a[x + 5 * y] = b[x + 5 * y] ^ (~b[(x + 1) % 5 + 5 * y] & b[(x + 2) % 5 + 5 * y]);
    a[0] ^= IOTA[r];
  }
  EACH(i, STATE) s[i] = (uint)(a[i / 2] >> 32 * (i % 2));
}

// With PADDED, leaves and nodes are hashed with Keccak-256, which pads its input. Otherwise, they
// overwrite the state and have no padding.
INLINE void hashPair(uint *s) {
  EACH(i, STATE - 16) s[16 + i] = 0;
#ifdef PADDED
  s[16] = 1;
  s[RATE_WORDS - 1] = 0x80000000u;
#endif
  permute(s);
}

#define compress(s) hashPair(s)

#ifndef PADDED
// squeeze returns the word that the transcript gives after a nonce at that place: Keccak-256, read from
// its end. If the nonce fills its block, the padding is in another block.
INLINE uint squeeze(uint *s, uint at) {
  uint last = (at + ELEM_WORDS) / RATE_WORDS;
  LOOP(block, last + 1) {
    if (block == last) {
      EACH(i, RATE_WORDS) s[i] ^= i == (at + ELEM_WORDS) % RATE_WORDS;
      s[RATE_WORDS - 1] ^= 0x80000000u;
    }
    permute(s);
  }
  return swapped(s[7]);
}

#define drawn(s, at) squeeze(s, at)
#endif

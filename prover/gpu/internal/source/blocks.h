// What SHA-256 and BLAKE3 have in common. Their state is a chaining value of 8 words, followed by a block of 16 words. For
// a proof of work, the argument state has these and further words, as bytehash.Hash.Midstate describes.
#define STATE 24
#define BLOCK 16

INLINE uint rotatedRight(uint x, uint n) { return x >> n | x << (32 - n); }

INLINE void beginChain(uint *s) { EACH(i, 8) s[i] = IV[i]; }

// loadBlock puts a block of a row into the state. Zeros follow the row.
INLINE void loadBlock(uint *s, VIEW(m), uint r, uint width, uint block) {
  EACH(i, BLOCK / ELEM_WORDS) {
    const uint c = block * (BLOCK / ELEM_WORDS) + i;
    setElement(s + 8, i, c < width ? AT(m, r, c) : 0);
  }
}

// beginPair makes the two digests with which the state begins the first block of a message.
INLINE void beginPair(uint *s) {
  EACH(i, BLOCK) s[STATE - 1 - i] = s[BLOCK - 1 - i];
  beginChain(s);
}

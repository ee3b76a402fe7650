// SHA-256 (FIPS 180-4, §6.2), for tree.cl. Words of messages and digests stand for their bytes in little-endian order, so
// the hash swaps them.

// The rounds come in four stages. An OpenCL driver compiles the kernels when a process starts, and PoCL would take up to a
// minute for unrolled stages.
#ifdef NV
#define STAGES EACH
#else
#define STAGES LOOP
#endif

// absorb adds the state's block to its chaining value, and overwrites the block.
INLINE void absorb(uint *s) {
  uint v[8], *w = s + 8;
  EACH(i, 8) v[i] = s[i];
  STAGES(stage, 4) {
    if (stage > 0) EACH(t, BLOCK) {
      const uint x = w[(t + 1) % BLOCK], y = w[(t + 14) % BLOCK];
      w[t] += w[(t + 9) % BLOCK] + (rotatedRight(x, 7) ^ rotatedRight(x, 18) ^ x >> 3) + (rotatedRight(y, 17) ^ rotatedRight(y, 19) ^ y >> 10);
    }
    EACH(t, BLOCK) {
      const uint a = v[0], e = v[4];
      const uint choice = (e & v[5]) ^ (~e & v[6]), majority = (a & v[1]) | (v[2] & (a | v[1]));
      const uint first = v[7] + ROUND[stage * BLOCK + t] + w[t] + choice + (rotatedRight(e, 6) ^ rotatedRight(e, 11) ^ rotatedRight(e, 25));
      const uint second = majority + (rotatedRight(a, 2) ^ rotatedRight(a, 13) ^ rotatedRight(a, 22));
      EACH(i, 7) v[7 - i] = v[6 - i];
      v[4] += first;
      v[0] = first + second;
    }
  }
  EACH(i, 8) s[i] += v[i];
}

// blocksOf returns the number of blocks of a message. Its padding has at least three words.
INLINE uint blocksOf(uint words) { return (words + 2) / BLOCK + 1; }

// absorbPadded is absorb for a block of a message of so many words, in which zeros follow the message.
INLINE void absorbPadded(uint *s, uint block, uint words) {
  EACH(i, BLOCK) s[8 + i] = words - block * BLOCK == i ? 0x80000000u : swapped(s[8 + i]);
  if (block + 1 == blocksOf(words)) s[STATE - 2] = words >> 27, s[STATE - 1] = words << 5;
  absorb(s);
}

INLINE void endChain(uint *s) { EACH(i, 8) s[i] = swapped(s[i]); }

INLINE void hashRow(uint *s, VIEW(m), uint r, uint width, WORDS_IN constants) {
  beginChain(s);
  LOOP(block, blocksOf(width * ELEM_WORDS)) {
    loadBlock(s, WHOLE(m), r, width, block);
    absorbPadded(s, block, width * ELEM_WORDS);
  }
  endChain(s);
}

// The second block of a pair is constant, so the compiler computes its schedule.
INLINE void hashPair(uint *s) {
  beginPair(s);
  absorbPadded(s, 0, BLOCK);
  EACH(i, BLOCK) s[8 + i] = 0;
  absorbPadded(s, 1, BLOCK);
  endChain(s);
}

#define compress(s) hashPair(s)

// squeeze ends a message whose last words are in the state. The transcript reads the digest from its end.
INLINE uint squeeze(uint *s, uint prefixWords) {
  const uint first = prefixWords / BLOCK, words = prefixWords + ELEM_WORDS;
  LOOP(k, blocksOf(words) - first) {
    absorbPadded(s, first + k, words);
    EACH(i, BLOCK) s[8 + i] = 0;
  }
  return s[7];
}

#define drawn(s, at) squeeze(s, state[STATE])

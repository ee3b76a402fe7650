// BLAKE3 (O'Connor, Aumasson, Neves and Wilcox-O'Hearn, 2020, §2), for tree.cl. A message is divided into chunks of
// CHUNK blocks, which are the leaves of a binary tree.
#define CHUNK 16
#define CHUNK_START 1u
#define CHUNK_END 2u
#define PARENT 4u
#define ROOT 8u

// absorb adds the state's block, which has so many words, to its chaining value. It overwrites the block.
INLINE void absorb(uint *s, uint chunk, uint words, uint flags) {
  uint v[16], *w = s + 8;
  EACH(i, 8) v[i] = s[i];
  EACH(i, 4) v[8 + i] = IV[i];
  v[12] = chunk, v[13] = 0, v[14] = 4 * words, v[15] = flags;
  EACH(round, 7) {
    EACH(step, 8) { // four columns, and then four diagonals
      const uint a = step % 4, slant = step / 4, b = 4 + (a + slant) % 4, c = 8 + (a + 2 * slant) % 4, d = 12 + (a + 3 * slant) % 4;
      EACH(k, 2) {
        v[a] += v[b] + w[2 * step + k];
        v[d] = rotatedRight(v[d] ^ v[a], k == 0 ? 16 : 8);
        v[c] += v[d];
        v[b] = rotatedRight(v[b] ^ v[c], k == 0 ? 12 : 7);
      }
    }
    uint before[BLOCK];
    EACH(i, BLOCK) before[i] = w[i];
    EACH(i, BLOCK) w[i] = before[PERMUTATION[i]];
  }
  EACH(i, 8) s[i] = v[i] ^ v[8 + i];
}

// absorbBlock is absorb for a block of a message of so many words. The last block may be the first, and empty.
INLINE void absorbBlock(uint *s, uint block, uint words) {
  const uint chunk = block / CHUNK, left = words - block * BLOCK;
  const bool last = left <= BLOCK;
  const uint end = last && chunk == 0 ? CHUNK_END | ROOT : last || block % CHUNK == CHUNK - 1 ? CHUNK_END : 0;
  absorb(s, chunk, least(left, BLOCK), (block % CHUNK == 0 ? CHUNK_START : 0) | end);
}

// JOIN replaces the chaining value by its parent. The expression left gives word i of the left child.
#define JOIN(s, left, isRoot)                                                  \
  {                                                                            \
    EACH(i, 8) s[8 + i] = left, s[16 + i] = s[i];                              \
    beginChain(s);                                                             \
    absorb(s, 0, BLOCK, isRoot ? PARENT | ROOT : PARENT);                      \
  }

// The subtrees that wait for a right sibling stand for the bits of the number of finished chunks. The smallest is first.
// The others move up and down, because an array with a computed index would not stay in registers.
INLINE void hashRow(uint *s, VIEW(m), uint r, uint width, WORDS_IN constants) {
  const uint words = width * ELEM_WORDS, chunks = (words - least(words, 1)) / (CHUNK * BLOCK) + 1;
  uint waiting[SUBTREES][8] = {{0}};
  LOOP(chunk, chunks) {
    beginChain(s);
    uint block = chunk * CHUNK;
    _Pragma("unroll 1") do {
      loadBlock(s, WHOLE(m), r, width, block);
      absorbBlock(s, block, words);
    } while (++block % CHUNK != 0 && block * BLOCK < words);
    // The last chunk joins all subtrees, and any other chunk only those that it completes.
    const bool last = chunk + 1 == chunks;
    _Pragma("unroll 1") for (uint sizes = last ? chunk : chunk & ~(chunk + 1); sizes != 0;) {
      sizes &= sizes - 1;
      JOIN(s, waiting[0][i], last && sizes == 0)
      EACH(k, SUBTREES - 1) EACH(i, 8) waiting[k][i] = waiting[k + 1][i];
    }
    if (last) break;
    EACH(k, SUBTREES - 1) EACH(i, 8) waiting[SUBTREES - 1 - k][i] = waiting[SUBTREES - 2 - k][i];
    EACH(i, 8) waiting[0][i] = s[i];
  }
}

#define compress(s) (beginPair(s), absorbBlock(s, 0, BLOCK))

// squeeze ends a message whose last words are in the state. The transcript reads the digest from its end.
INLINE uint squeeze(uint *s, uint prefixWords, WORDS_IN waiting) {
  absorbBlock(s, prefixWords / BLOCK, prefixWords + ELEM_WORDS);
  _Pragma("unroll 1") for (uint sizes = prefixWords / (CHUNK * BLOCK); sizes != 0; waiting += 8) {
    sizes &= sizes - 1;
    JOIN(s, waiting[i], sizes == 0)
  }
  return swapped(s[7]);
}

#define drawn(s, at) squeeze(s, state[STATE], state + STATE + 1)

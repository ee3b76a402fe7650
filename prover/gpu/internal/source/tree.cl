// Merkle trees and proofs of work, with the hash that precedes this file. Node i of a level of n nodes is digest n + i
// of its tree. A hash has a state of STATE words, which begins with the digest, and defines these:
//
//   hashRow(s, VIEW(m), r, width, constants)   hashes a row
//   compress(s)                                hashes the two digests with which the state begins
//   drawn(s, at)                               returns the word that the transcript gives after a nonce in word at
//
// A hash that lacks the macro compress or drawn has no kernel nodes or grind. Only a hash with a user's round constants
// reads the argument constants.

// Digests are accessed as two vectors.
INLINE void loadDigest(uint *s, WORDS_IN tree, ulong node) {
  EACH(k, 2) {
    const uint4 v = ((GLOBAL const uint4 *)tree)[2 * node + k];
    s[4 * k] = v.s0, s[4 * k + 1] = v.s1, s[4 * k + 2] = v.s2, s[4 * k + 3] = v.s3;
  }
}

INLINE void storeDigest(WORDS_OUT tree, ulong node, const uint *s) {
  EACH(k, 2) ((GLOBAL uint4 *)tree)[2 * node + k] = (uint4)(s[4 * k], s[4 * k + 1], s[4 * k + 2], s[4 * k + 3]);
}

// leaves hashes each row into the level that has as many nodes as the matrix has rows.
SHAPE(m.height, 1)
KERNEL leaves(uint items, WORDS_OUT tree, VIEW(m), uint width, GIVEN_WORDS(constants)) {
  TAKE(r);
  SEEK(constants);
  uint s[STATE];
  hashRow(s, WHOLE(m), r, width, constants);
  storeDigest(tree, items + r, s);
}

#ifdef compress
// nodes computes a level from the level below, and then further levels, up to so many in all. A group computes the
// ancestors of its own nodes, with half as many items in each level. If bit n of rows is set, leaves has written
// digests to the launch's level n, and they are hashed in.
SHAPE(items, 1)
KERNEL nodes(uint items, WORDS_OUT tree, uint rows, uint levels, GIVEN_WORDS(constants)) {
  SEEK(constants);
  LOOP(level, levels) {
    if (level > 0) GLOBAL_BARRIER;
    const uint width = items >> level, r = GROUP_ID * (GROUP >> level) + LOCAL_ID;
    if (LOCAL_ID < GROUP >> level && r < width) {
      const ulong node = width + r;
      uint s[STATE];
      loadDigest(s, tree, 2 * node);
      LOOP(k, 1 + (rows >> level & 1)) {
        loadDigest(s + 8, tree, k == 0 ? 2 * node + 1 : node);
        compress(s);
      }
      storeDigest(tree, node, s);
    }
  }
}
#endif

#ifdef drawn
// grind lowers best to the smallest nonce after which the bits of the mask are zero. A nonce of two words has no
// high word.
SHAPE(items, 1)
KERNEL grind(uint items, WORDS_OUT best, GIVEN_WORDS(state), uint at, uint first, uint mask, GIVEN_WORDS(constants)) {
  TAKE(n);
  SEEK(state), SEEK(constants);
  uint s[STATE], nonce = fromUint(first + n);
  EACH(i, STATE / 2) {
    const uint2 pair = ((GLOBAL const uint2 *)state)[i];
    s[2 * i] = pair.s0, s[2 * i + 1] = pair.s1;
  }
  EACH(i, STATE) s[i] ^= i == at ? nonce : 0;
  if ((drawn(s, at) & mask) == 0) LOWER(best, first + n);
}
#endif

// Merkle trees and proofs of work, with the hash that precedes this file. A hash has the kernel nodes if it
// defines the macro compress, and the kernel grind if it defines the macro drawn. Node i of a level of n
// nodes is digest n + i of its tree.
#ifndef CONSTANTS
#define CONSTANTS
#endif

// leaves hashes each row into the level that has as many nodes as the matrix has rows.
KERNEL leaves(uint items, OUT tree, VIEW(m), uint width CONSTANTS) {
  TAKE(r);
  uint s[STATE];
  EACH(i, STATE) s[i] = 0;
#ifdef PADDED
  LOOP(block, width / RATE + 1) {
    EACH(i, RATE) {
      uint c = block * RATE + i;
      s[i] ^= c < width ? AT(m, r, c) : c == width;
    }
    if (block == width / RATE) s[RATE - 1] ^= 0x80000000u;
    permute(s);
  }
#else
  LOOP(block, (width + RATE - 1) / RATE) {
    EACH(i, RATE) {
      uint c = block * RATE + i;
      if (c < width) s[i] = AT(m, r, c);
      else if (c - i % LANE < width) s[i] = 0;
    }
    permute(s);
  }
#endif
  EACH(i, 8) tree[8 * (ulong)(items + r) + i] = s[i];
}

#ifdef compress
// nodes computes a level from the level below, and then further levels, up to so many in all. A group computes the
// ancestors of its own nodes, with half as many items in each level. If bit n of rows is set, leaves has written
// digests to the launch's level n, and they are hashed in.
KERNEL nodes(uint items, OUT tree, uint rows, uint levels CONSTANTS) {
  LOOP(level, levels) {
    if (level > 0) GLOBAL_BARRIER;
    const uint width = items >> level, r = GROUP_ID * (GROUP >> level) + LOCAL_ID;
    if (LOCAL_ID < GROUP >> level && r < width) {
      ulong at = 8 * (ulong)(width + r);
      uint s[STATE];
      EACH(i, 8) s[i] = tree[2 * at + i];
      LOOP(k, 1 + (rows >> level & 1)) {
        EACH(i, 8) s[8 + i] = tree[(k == 0 ? 2 * at + 8 : at) + i];
        compress(s);
      }
      EACH(i, 8) tree[at + i] = s[i];
    }
  }
}
#endif

#ifdef drawn
// grind lowers best to the smallest nonce after which the bits of the mask are zero.
KERNEL grind(uint items, OUT best, GIVEN(state), uint at, uint first, uint mask CONSTANTS) {
  TAKE(n);
  SEEK(state);
  uint s[STATE], nonce = mul(first + n, R_SQUARED);
  EACH(i, STATE) s[i] = state[i] ^ (i == at ? nonce : 0);
  if ((drawn(s, at) & mask) == 0) LOWER(best, first + n);
}
#endif

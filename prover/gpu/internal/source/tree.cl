// Trees and proofs of work, over the hash that comes before this file. Node i of a level of n nodes is
// digest n + i of its tree.

// leaves hashes each row into the level that is as wide as the matrix is high.
KERNEL leaves(uint items, OUT tree, VIEW(m), uint width) {
  TAKE(r);
  uint s[STATE];
  EACH(i, STATE) s[i] = 0;
  LOOP(block, (width + RATE - 1) / RATE) {
    EACH(i, RATE) {
      uint c = block * RATE + i;
      if (c < width) s[i] = AT(m, r, c);
      else if (c - i % LANE < width) s[i] = 0;
    }
    permute(s);
  }
  EACH(i, 8) tree[8 * (ulong)(items + r) + i] = s[i];
}

// nodes makes a level from the one below. With rows, leaves has been here, and its digests are hashed in.
KERNEL nodes(uint items, OUT tree, uint rows) {
  TAKE(r);
  ulong at = 8 * (ulong)(items + r);
  uint s[STATE];
  EACH(i, 8) s[i] = tree[2 * at + i];
  LOOP(k, 1 + rows) {
    EACH(i, 8) s[8 + i] = tree[(k == 0 ? 2 * at + 8 : at) + i];
    compress(s);
  }
  EACH(i, 8) tree[at + i] = s[i];
}

// grind lowers best to the smallest nonce after which the bits of the mask vanish.
KERNEL grind(uint items, OUT best, IN state, uint at, uint first, uint mask) {
  TAKE(n);
  uint s[STATE], nonce = mul(first + n, R_SQUARED);
  EACH(i, STATE) s[i] = state[i] ^ (i == at ? nonce : 0);
  if ((drawn(s, at) & mask) == 0) LOWER(best, first + n);
}

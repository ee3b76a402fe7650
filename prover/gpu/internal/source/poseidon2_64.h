// Poseidon2 (Grassi, Khovratovich, Schofnegger 2023, §5 and §6) over Goldilocks, for tree.cl. Every kernel receives the
// round constants as its last argument, in the layout of roundConstants.
//
// The linear layers leave triples below 2^70, so that the next round's constant joins their reduction. All other
// elements are loose until the end.
#define STATE (2 * WIDTH)
#define RATE (WIDTH - 4)
#define LANE 1

// sbox returns the seventh power of x plus a round constant.
INLINE ulong sbox(triple x, elem addend) {
  const ulong base = narrowed(added(x, widened(addend))), square = looseMul(base, base);
  return looseMul(looseMul(square, base), looseMul(square, square));
}

// times returns x·n for n from 1 to 4.
INLINE triple times(ulong x, uint n) {
  const triple twice = {x << 1, x >> 63};
  if (n == 4) return (triple){x << 2, x >> 62};
  return n == 1 ? widened(x) : n == 2 ? twice : added(twice, widened(x));
}

// halved returns x/2^k, which may be negative. It is (x >> k) - (x mod 2^k)·(P - 1)/2^k.
INLINE triple halved(ulong x, uint k) { return subtracted(widened((x >> k) + ((uint)x << (32 - k))), widened(x << (64 - k))); }

// mixFull is the linear layer of the full rounds.
INLINE void mixFull(triple *to, const ulong *s) {
  triple sums[4];
  EACH(b, WIDTH / 4) {
    const ulong *x = s + 4 * b;
    triple *y = to + 4 * b;
    const triple left = added(widened(x[0]), widened(x[1])), right = added(widened(x[2]), widened(x[3])), all = added(left, right);
    const triple second = added(all, widened(x[1])), fourth = added(all, widened(x[3]));
    y[0] = added(second, left);
    y[1] = added(second, times(x[2], 2));
    y[2] = added(fourth, right);
    y[3] = added(fourth, times(x[0], 2));
    EACH(i, 4) sums[i] = b == 0 ? y[i] : added(sums[i], y[i]);
  }
  EACH(i, WIDTH) to[i] = added(to[i], sums[i % 4]);
}

// mixPartial is the linear layer of the partial rounds. The sum begins with 8·P, which keeps the differences positive.
INLINE void mixPartial(triple *to, const ulong *s) {
  triple sum = {P << 3, P >> 61};
  EACH(i, WIDTH) sum = added(sum, widened(s[WIDTH - 1 - i])); // The S-box's result comes last.
  EACH(i, WIDTH) {
    const int numerator = NUMERATORS[i];
    const triple part = SHIFTS[i] > 0 ? halved(s[i], SHIFTS[i]) : times(s[i], numerator < 0 ? -numerator : numerator);
    to[i] = numerator > 0 ? added(sum, part) : subtracted(sum, part);
  }
}

INLINE void permuteWith(uint *words, WORDS_IN constants) {
  const uint full = constants[0], partial = constants[1];
  GLOBAL const ulong2 *external = (GLOBAL const ulong2 *)constants + 1;
  IN internal = (IN)(external + full * (WIDTH / 2));
  ulong s[WIDTH];
  triple mixed[WIDTH];
  EACH(i, WIDTH) s[i] = elementOf(words, i);
  mixFull(mixed, s);
  LOOP(r, full) {
    if (r == full / 2) LOOP(k, partial) {
      EACH(i, WIDTH) s[i] = i == 0 ? sbox(mixed[0], internal[k]) : narrowed(mixed[i]);
      mixPartial(mixed, s);
    }
    EACH(b, WIDTH / 2) {
      const ulong2 two = external[r * (WIDTH / 2) + b];
      s[2 * b] = sbox(mixed[2 * b], two.s0);
      s[2 * b + 1] = sbox(mixed[2 * b + 1], two.s1);
    }
    mixFull(mixed, s);
  }
  EACH(i, WIDTH) setElement(words, i, canonical(narrowed(mixed[i])));
}

#define permute(s) permuteWith(s, constants)

// A wider state than two digests is filled with zeros.
#define compress(s) do { EACH(i, STATE - 16) s[16 + i] = 0; permute(s); } while (0)
#define drawn(s, at) (permute(s), toUint(elementOf(s, RATE - 1)))

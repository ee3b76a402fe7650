// The columns of Poseidon2 permutations of width 16, in the layout of bench.Permutation.

// PUT writes the next column of the item's row.
#define PUT(value) AT(m, r, column++) = (value)

// SUBSTITUTE adds a constant, which is given less P, to x and applies the S-box. The S-box x^7 also has a column for x^3.
#define SUBSTITUTE(x, constant)                                                \
  {                                                                            \
    const uint base = add(x, constant + P), cube = mul(mul(base, base), base); \
    if (SBOX == 7) PUT(cube);                                                  \
    x = SBOX == 7 ? mul(mul(cube, cube), base) : cube;                         \
  }

// permutations computes the columns of permutations from their first 16 columns, which are the inputs. The
// permutations of a row lie side by side, and each has width columns.
SHAPE(items, count)
KERNEL permutations(uint items, VIEW(m), uint width) {
  TAKE(r);
  uint s[16], column = COLUMN * width;
  EACH(i, 16) s[i] = AT(m, r, column++);
  mix16(s);
  LOOP(round, FULL16) {
    if (round == FULL16 / 2) LOOP(k, PARTIAL16) {
      SUBSTITUTE(s[0], INTERNAL16[k])
      PUT(s[0]);
      MIX_PARTIAL(16, NUMERATORS16, SHIFTS16)
    }
    EACH(i, 16) SUBSTITUTE(s[i], EXTERNAL16[round * 16 + i])
    mix16(s);
    EACH(i, 16) PUT(s[i]);
  }
}

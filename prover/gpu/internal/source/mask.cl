// The masks of a hiding proof's quotient (docs/internals/protocol.md, "Hiding").

// subtractTwice adds a mask t to a chunk m, on the coset where the chunk's vanishing polynomial is -2.
SHAPE(t.height, t.width)
KERNEL subtractTwice(uint items, VIEW(m), VIEW(t)) {
  TAKE(r);
  elem v = AT(t, r, COLUMN);
  AT(m, r, COLUMN) = sub(AT(m, r, COLUMN), add(v, v));
}

// subtract takes a mask t from a sum m of masks.
SHAPE(t.height, t.width)
KERNEL subtract(uint items, VIEW(m), VIEW(t)) {
  TAKE(r);
  AT(m, r, COLUMN) = sub(AT(m, r, COLUMN), AT(t, r, COLUMN));
}

// The checksums of a hiding proof (package linesum). Each word of a line has WEIGHTS sums modulo 2^64. A sum
// is stored as two words, of which the lower comes first.
#define WEIGHTS 4

// sumLines adds up a part of count lines for each column.
SHAPE(items, columns)
KERNEL sumLines(uint items, WORDS_OUT parts, WORDS_IN lines, uint count, WORDS_IN weights) {
  TAKE(i);
  ulong sums[WEIGHTS];
  EACH(k, WEIGHTS) sums[k] = 0;
  LOOP(n, count) {
    const ulong line = (ulong)COLUMN * count + n, word = lines[line * items + i];
    EACH(k, WEIGHTS) sums[k] += word * weights[line * WEIGHTS + k];
  }
  parts += 2 * WEIGHTS * ((ulong)COLUMN * items + i);
  EACH(k, WEIGHTS) parts[2 * k] = (uint)sums[k], parts[2 * k + 1] = (uint)(sums[k] >> 32);
}

// sumParts adds up each sum of count parts.
SHAPE(len(to) / 2, 1)
KERNEL sumParts(uint items, RESULT_WORDS(to), WORDS_IN parts, uint count) {
  TAKE(i);
  SEEK(to);
  ulong sum = 0;
  LOOP(n, count) {
    WORDS_IN part = parts + 2 * ((ulong)n * items + i);
    sum += part[0] | (ulong)part[1] << 32;
  }
  to[2 * i] = (uint)sum, to[2 * i + 1] = (uint)(sum >> 32);
}

// Constraints and lookup columns: an interpreter of prover/internal/flat, one row an item. All items read
// the same instruction at a time, and neighbours read neighbours, in columns and registers alike.

#define PROGRAM IN code, uint length, IN scalars, OUT scratch, uint registers, VIEW(a), VIEW(b), VIEW(c), uint first, uint bits

// ROW finds the item's committed row, the one that holds the trace's next, and its registers.
#define ROW(blowup)                                                            \
  TAKE(i);                                                                     \
  const uint r = first + i, next = reversed(reversed(r, bits + blowup) + (1u << blowup), bits + blowup); \
  OUT regs = scratch + (ulong)(i / GROUP) * GROUP * registers + i % GROUP

#define OPERAND(v, word)                                                       \
  uint v = last;                                                               \
  {                                                                            \
    uint place = word % PLACES, at = word / PLACES, row = (place - IN_MATRIX) % 2 ? next : r; \
    if (place == IN_REGISTER) v = regs[at * GROUP];                            \
    else if (place == IN_SCALAR) v = scalars[at];                              \
    else if (place >= IN_MATRIX + 4) v = AT(c, row, at);                       \
    else if (place >= IN_MATRIX + 2) v = AT(b, row, at);                       \
    else if (place >= IN_MATRIX) v = AT(a, row, at);                           \
  }

// RUN runs the program, and output for the value x of each output k.
#define RUN(output)                                                            \
  uint last = 0;                                                               \
  LOOP(pc, length) {                                                           \
    uint op = code[4 * pc], k = code[4 * pc + 1];                              \
    OPERAND(x, code[4 * pc + 2])                                               \
    if (op == OP_OUTPUT) { output; continue; }                                 \
    OPERAND(y, code[4 * pc + 3])                                               \
    if (op == OP_CUBE) y = mul(x, x);                                          \
    last = op == OP_ADD ? add(x, y) : op == OP_SUB ? sub(x, y) : mul(x, y);    \
    if (k != NOWHERE) regs[k * GROUP] = last;                                  \
  }

// quotient adds the outputs up, each times its coefficient in the row's chunk. end is the last point of
// the trace domain.
KERNEL quotient(uint items, PROGRAM, uint blowup, uint end, IN twiddles, IN coefficients, uint outputs, OUT to, uint from) {
  ROW(blowup);
  uint point = mul(GENERATOR, twiddles[r]), notFirst = sub(point, ONE), notLast = sub(point, end);
  uint both = mul(sub(power(point, 1u << bits), ONE), inverse(mul(notFirst, notLast)));
  regs[0] = mul(both, notLast);
  regs[GROUP] = mul(both, notFirst);
  regs[2 * GROUP] = notLast;
  coefficients += (r >> bits) * outputs * D;
  ulong sum[D];
  EACH(e, D) sum[e] = 0;
  RUN(EACH(e, D) sum[e] = plus(sum[e], x, coefficients[k * D + e]))
  EACH(e, D) to[(ulong)(r - from) * D + e] = reduced(sum[e]);
}

// fractions writes the lookup columns b, with each row's sum in the first. It lowers sound to 0 for a
// denominator that counts and vanishes.
KERNEL fractions(uint items, PROGRAM, uint width, OUT sound) {
  ROW(0);
  uint norm = 0;
  RUN(if (k < width) AT(b, r, (k + D) % width) = x;
      else if ((k - width) % 2 == 0) norm = x;
      else if (x != 0 && norm == 0) LOWER(sound, 0u))
}

// running adds a run of rows, in the trace's order, to its entry of sums. With replace, each row gets the
// sum before it.
KERNEL running(uint items, VIEW(m), uint bits, OUT sums, uint replace) {
  TAKE(i);
  uint rows = (1u << bits) / items, sum = sums[i * D + COLUMN];
  LOOP(k, rows) {
    uint r = reversed(i * rows + k, bits), v = AT(m, r, COLUMN);
    if (replace) AT(m, r, COLUMN) = sum;
    sum = add(sum, v);
  }
  sums[i * D + COLUMN] = sum;
}

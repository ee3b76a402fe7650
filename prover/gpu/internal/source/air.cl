// Constraints and lookup columns: an interpreter for the programs of prover/internal/flat. Each item
// evaluates one row. All items execute the same instruction at the same time, and neighbouring items access
// neighbouring words, in columns and in registers.

// The program's matrices are a, b and c. The place `periodic` names its periodic columns d instead, each row of
// which serves 2^shift committed rows.
#define PROGRAM GLOBAL const uint4 *code, uint codeAt, uint length, GIVEN(scalars), OUT scratch, uint registers, VIEW(a), VIEW(b), VIEW(c), \
  VIEW(d), uint periodic, uint shift, uint first, uint bits

// The first NEAR registers of a program are in shared memory, and the others are in the buffer scratch.
// More shared memory would leave a GPU too few groups to switch between while a group waits for a column.
// An item uses only its own registers, so it needs no barrier.
#define NEAR 24

// ROW finds the item's committed row r, the committed row that holds the trace's next row, and the item's
// registers.
#define ROW(blowup)                                                            \
  SHARED uint near[NEAR * GROUP];                                              \
  TAKE(i);                                                                     \
  const uint r = first + i, next = reversed(reversed(r, bits + blowup) + (1u << blowup), bits + blowup); \
  SHARED uint *regs = near + LOCAL_ID;                                         \
  OUT far = scratch + (ulong)GROUP_ID * GROUP * registers + LOCAL_ID

#define OPERAND(v, word)                                                       \
  uint v = last;                                                               \
  {                                                                            \
    uint place = word % PLACES, at = word / PLACES, row = (place - IN_MATRIX) % 2 ? next : r; \
    if (place == IN_REGISTER) v = at < NEAR ? regs[at * GROUP] : far[at * GROUP]; \
    else if (place == IN_SCALAR) v = scalars[at];                              \
    else if (place == periodic) v = AT(d, r >> shift, at);                     \
    else if (place >= IN_MATRIX + 4) v = AT(c, row, at);                       \
    else if (place >= IN_MATRIX + 2) v = AT(b, row, at);                       \
    else if (place >= IN_MATRIX) v = AT(a, row, at);                           \
  }

// RUN runs the program, and runs output for the value x of each output k. An instruction is loaded as one
// 16-byte word, one step before it is needed.
#define RUN(output)                                                            \
  uint last = 0;                                                               \
  code += codeAt / 4, SEEK(scalars);                                           \
  uint4 ahead = code[0];                                                       \
  LOOP(pc, length) {                                                           \
    const uint4 instruction = ahead;                                           \
    const uint op = instruction.s0, k = instruction.s1;                        \
    ahead = code[least(pc + 1, length - 1)];                                   \
    OPERAND(x, instruction.s2)                                                 \
    if (op == OP_OUTPUT) { output; continue; }                                 \
    OPERAND(y, instruction.s3)                                                 \
    if (op == OP_CUBE) y = mul(x, x);                                          \
    last = op == OP_ADD ? add(x, y) : op == OP_SUB ? sub(x, y) : mul(x, y);    \
    if (k < NEAR) regs[k * GROUP] = last;                                      \
    else if (k != NOWHERE) far[k * GROUP] = last;                              \
  }

// quotient multiplies each output by its coefficient in the row's chunk, and adds the products. end is the
// last point of the trace domain.
KERNEL quotient(uint items, PROGRAM, uint blowup, uint end, IN twiddles, GIVEN(coefficients), uint outputs, OUT to, uint from) {
  ROW(blowup);
  uint point = mul(GENERATOR, twiddles[r]), notFirst = sub(point, ONE), notLast = sub(point, end);
  uint both = mul(sub(power(point, 1u << bits), ONE), inverse(mul(notFirst, notLast)));
  regs[0] = mul(both, notLast);
  regs[GROUP] = mul(both, notFirst);
  regs[2 * GROUP] = notLast;
  coefficients += coefficientsAt + (r >> bits) * outputs * D;
  ulong sum[D];
  EACH(e, D) sum[e] = 0;
  RUN(EACH(e, D) sum[e] = plus(sum[e], x, coefficients[k * D + e]))
  EACH(e, D) to[(ulong)(r - from) * D + e] = reduced(sum[e]);
}

// fractions writes the lookup columns b, with each row's sum in the first element. It sets sound to 0 if
// a fraction has the denominator zero and a multiplicity other than zero.
KERNEL fractions(uint items, PROGRAM, uint width, OUT sound) {
  ROW(0);
  const uint atEnd = r == (1u << bits) - 1; // the selectors are 0 or 1 on the trace domain
  regs[0] = r == 0 ? ONE : 0;
  regs[GROUP] = atEnd ? ONE : 0;
  regs[2 * GROUP] = atEnd ? 0 : ONE;
  uint norm = 0;
  RUN(if (k < width) AT(b, r, (k + D) % width) = x;
      else if ((k - width) % 2 == 0) norm = x;
      else if (x != 0 && norm == 0) LOWER(sound, 0u))
}

// running adds a run of rows, in the trace's order, to its entry of sums. With replace, each row is
// replaced by the sum of the rows before it.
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

// Constraints and lookup columns: an interpreter for the programs of prover/internal/flat. Each item
// evaluates ROWS rows, so that it decodes an instruction once for all of them. All items execute the same
// instruction at the same time, and neighbouring items access neighbouring elements, in columns and in registers.

// A launch evaluates count positions, from position first on. Positions number the committed rows, but leave out gap
// rows after each stripe of 2^stripeBits rows.
//
// The program's matrices are a, b and c. The place
// `periodic` names its periodic columns d instead, each row of which serves 2^shift committed rows. In all
// four matrices, the rows of a column must be neighbouring elements.
#define PROGRAM uint count, GIVEN_WORDS(code), uint length, GIVEN(scalars), OUT scratch, \
  VIEW(a), VIEW(b), VIEW(c), VIEW(d), uint periodic, uint shift, uint first, uint stripeBits, uint gap, uint bits

// A register is one vector, with an element for each row of the item. The first NEAR registers of a program are
// in shared memory, and the others are in the buffer scratch. More shared memory would leave a GPU too few groups
// to switch between while a group waits for a column. An item uses only its own registers, so it needs no barrier.
#define NEAR (12 / ELEM_WORDS)
#if ROWS != 4
#error "a register is an elem4"
#endif
#define PACKED(v) (elem4)(v[0], v[1], v[2], v[3])
#define UNPACK(v, from) { const elem4 w = from; v[0] = w.s0, v[1] = w.s1, v[2] = w.s2, v[3] = w.s3; }

// If the launch has too few rows, an item repeats its own first row, so no two items write the same element.
#define POSITION(n) (first + (i + n * items < count ? i + n * items : i))

// BEGIN finds the item's registers, its committed rows r, and the committed rows that hold the trace's next rows.
#define BEGIN(blowup)                                                          \
  SHARED elem4 near[NEAR * GROUP];                                             \
  TAKE(i);                                                                     \
  SHARED elem4 *regs = near + LOCAL_ID;                                        \
  GLOBAL elem4 *far = (GLOBAL elem4 *)scratch + i;                             \
  uint r[ROWS], next[ROWS];                                                    \
  elem onFirst[ROWS], onLast[ROWS], onTransition[ROWS];                        \
  EACH(n, ROWS) {                                                              \
    r[n] = POSITION(n) + (POSITION(n) >> stripeBits) * gap;                    \
    next[n] = reversed(reversed(r[n], bits + blowup) + (1u << blowup), bits + blowup); \
  }

#define COLUMN_OF(m, at) (&AT(m, 0, 0) + (ulong)at * m##Across)

// OPERAND declares v, and loads an operand into it.
#define OPERAND(v, word)                                                       \
  elem v[ROWS];                                                                \
  EACH(n, ROWS) v[n] = last[n];                                                \
  if (word != IN_LAST) {                                                       \
    const uint place = word % PLACES, at = word / PLACES;                      \
    if (place == IN_REGISTER) {                                                \
      if (at < NEAR) UNPACK(v, regs[at * GROUP])                               \
      else UNPACK(v, far[at * items])                                          \
    } else if (place == IN_SCALAR) {                                           \
      EACH(n, ROWS) v[n] = scalars[at];                                        \
    } else if (place == periodic) {                                            \
      EACH(n, ROWS) v[n] = COLUMN_OF(d, at)[r[n] >> shift];                    \
    } else {                                                                   \
      IN column = place < IN_MATRIX + 2 ? COLUMN_OF(a, at) : place < IN_MATRIX + 4 ? COLUMN_OF(b, at) : COLUMN_OF(c, at); \
      EACH(n, ROWS) v[n] = column[(place - IN_MATRIX) % 2 ? next[n] : r[n]];   \
    }                                                                          \
  }

// RUN stores the selectors and runs the program. It runs output for the value x[n] of each output k in each
// row n. An instruction is loaded as one 16-byte word, one step before it is needed.
#define RUN(output)                                                            \
  regs[0] = PACKED(onFirst), regs[GROUP] = PACKED(onLast), regs[2 * GROUP] = PACKED(onTransition); \
  elem last[ROWS] = {0};                                                       \
  GLOBAL const uint4 *program = (GLOBAL const uint4 *)code + codeAt / 4;       \
  SEEK(scalars);                                                               \
  uint4 ahead = program[0];                                                    \
  LOOP(pc, length) {                                                           \
    const uint4 instruction = ahead;                                           \
    const uint op = instruction.s0, k = instruction.s1;                        \
    ahead = program[least(pc + 1, length - 1)];                                \
    OPERAND(x, instruction.s2)                                                 \
    if (op == OP_OUTPUT) {                                                     \
      EACH(n, ROWS) { output; }                                                \
      continue;                                                                \
    }                                                                          \
    OPERAND(y, instruction.s3)                                                 \
    if (op == OP_ADD) {                                                        \
      EACH(n, ROWS) last[n] = add(x[n], y[n]);                                 \
    } else if (op == OP_SUB) {                                                 \
      EACH(n, ROWS) last[n] = sub(x[n], y[n]);                                 \
    } else {                                                                   \
      if (op == OP_CUBE) EACH(n, ROWS) y[n] = mul(x[n], x[n]);                 \
      EACH(n, ROWS) last[n] = mul(x[n], y[n]);                                 \
    }                                                                          \
    if (k < NEAR) regs[k * GROUP] = PACKED(last);                              \
    else if (k != NOWHERE) far[k * items] = PACKED(last);                      \
  }

// quotient multiplies each output by its coefficient in the row's chunk, and adds the products. start is the point
// of the first row, and end is the last point of the trace domain.
SHAPE(pieces(count, ROWS), 1)
KERNEL quotient(uint items, PROGRAM, uint blowup, elem start, elem end, IN twiddles, GIVEN(coefficients), uint outputs, OUT to, uint from) {
  BEGIN(blowup)
  SEEK(coefficients);
  uint chunk[ROWS];
  wide sum[ROWS][D];
  EACH(n, ROWS) {
    const elem point = mul(start, twiddles[r[n]]), notFirst = sub(point, ONE), notLast = sub(point, end);
    const elem both = mul(sub(power(point, 1u << bits), ONE), inverse(mul(notFirst, notLast)));
    onFirst[n] = mul(both, notLast);
    onLast[n] = mul(both, notFirst);
    onTransition[n] = notLast;
    chunk[n] = (r[n] >> bits) * outputs;
    EACH(e, D) sum[n][e] = NO_PRODUCTS;
  }
  RUN(IN coefficient = coefficients + (ulong)(chunk[n] + k) * D;
      EACH(e, D) sum[n][e] = plus(sum[n][e], x[n], coefficient[e]))
  EACH(n, ROWS) EACH(e, D) to[(ulong)(POSITION(n) - from) * D + e] = reduced(sum[n][e]);
}

// fractions writes the lookup columns b, with each row's sum in the first element. It sets sound to 0 if
// a fraction has the denominator zero and a multiplicity other than zero.
SHAPE(pieces(count, ROWS), 1)
KERNEL fractions(uint items, PROGRAM, uint width, WORDS_OUT sound) {
  BEGIN(0)
  elem norm[ROWS] = {0};
  EACH(n, ROWS) { // the selectors are 0 or 1 on the trace domain
    onFirst[n] = r[n] == 0 ? ONE : 0;
    onLast[n] = r[n] == (1u << bits) - 1 ? ONE : 0;
    onTransition[n] = ONE - onLast[n];
  }
  RUN(if (k < width) AT(b, r[n], (k + D) % width) = x[n];
      else if ((k - width) % 2 == 0) norm[n] = x[n];
      else if (x[n] != 0 && norm[n] == 0) LOWER(sound, 0u))
}

// running adds a run of rows, in the trace's order, to its entry of sums. With replace, each row is
// replaced by the sum of the rows before it.
SHAPE(items, degree)
KERNEL running(uint items, VIEW(m), uint bits, OUT sums, FLAG replace) {
  TAKE(i);
  const uint rows = (1u << bits) / items;
  elem sum = sums[i * D + COLUMN];
  LOOP(k, rows) {
    const uint r = reversed(i * rows + k, bits);
    const elem v = AT(m, r, COLUMN);
    if (replace) AT(m, r, COLUMN) = sum;
    sum = add(sum, v);
  }
  sums[i * D + COLUMN] = sum;
}

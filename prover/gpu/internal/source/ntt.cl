// NTTs (number-theoretic transforms) of columns.
//
// Committed row r holds the value at twiddles[r] times the shift of the coset, for every height. Layer l
// combines the rows whose numbers differ only in bit l. Its block b, which has the rows with
// r >> (l + 1) = b, is a polynomial modulo X^n - twiddles[b], and splits at ±twiddles[2b]. Interpolation
// runs the layers upwards with the inverse twiddles, and evaluation runs them downwards.
//
// A pass reads and writes each element once. Each group copies a tile of one column to shared memory, and
// computes the layers of the pass there. Within the tile, each item computes WINDOW layers at a time in
// its registers.

// powers sets to[i] to start·base^i. If bits is not 0, that many bits of i are reversed first.
SHAPE(items, 1)
KERNEL powers(uint items, OUT to, elem start, elem base, uint bits) {
  TAKE(i);
  to[i] = mul(start, power(base, bits == 0 ? i : reversed(i, bits)));
}

// scale multiplies row i of each column by start·base^i. The columns take the count bases in turn.
SHAPE(m.height, m.width)
KERNEL scale(uint items, VIEW(m), elem start, GIVEN(bases), uint count) {
  TAKE(i);
  SEEK(bases);
  const elem factor = mul(start, power(bases[COLUMN % count], i));
  AT(m, i, COLUMN) = mul(AT(m, i, COLUMN), factor);
}

#define TILE (1u << TILE_BITS)
#define HELD (1u << WINDOW)

// A pass computes the layers [gap, gap + layers). Its tiles consist of 2^layers runs that are 2^gap rows
// apart. Each run has 2^side neighbouring rows, so that neighbouring items access neighbouring elements.
#define PASS uint gap, uint layers, uint side
#define SIZE (1u << (side + layers))

// origin returns the first row of the group's tile.
INLINE uint origin(PASS) {
  const uint between = gap - side;
  return GROUP_ID >> between << (gap + layers) | (GROUP_ID & ((1u << between) - 1)) << side;
}

// spread returns the distance in rows from the origin to element t of the tile. Higher bits of t are ignored.
INLINE uint spread(uint t, PASS) { return (t & (SIZE - 1)) >> side << gap | (t & ((1u << side) - 1)); }

// slot returns the byte of shared memory at which element t begins. For every position of the window, the
// neighbouring items that are served together access different banks. Also, slot(a ^ b) = slot(a) ^ slot(b), which
// IN_TILE uses to find element a ^ b with one instruction.
#define ELEM_BYTES (4 * ELEM_WORDS)
INLINE uint slot(uint t) { return t * ELEM_BYTES ^ (t * ELEM_BYTES >> WINDOW & 31 * ELEM_BYTES); }
#define IN_TILE(a, b) (*(SHARED elem *)((SHARED uchar *)tile + (slot(a) ^ slot(b))))

// BEGIN declares the tile, and finds the group's column. The rows of a column must be neighbouring elements.
#define BEGIN                                                                  \
  SHARED elem tile[TILE];                                                      \
  OUT column = &AT(m, 0, COLUMN)

// ELEMENTS runs the body for each element of the tile that the item copies. The item starts BURST accesses
// before it waits for the first. A tile that is smaller than a burst is read repeatedly, so that no branch
// separates the loads. These copies are never written back.
#define BURST 8
#define ELEMENTS(body)                                                         \
  _Pragma("unroll 1") for (uint first = LOCAL_ID; first < SIZE; first += BURST * GROUP) EACH(k, BURST) { \
    const uint row = origin(gap, layers, side) + spread(first, gap, layers, side) + spread(k * GROUP, gap, layers, side); \
    SHARED elem *element = &IN_TILE(first, k * GROUP);                         \
    body;                                                                      \
  }
#define LOAD ELEMENTS(*element = column[row])
#define STORE(offset) ELEMENTS(if (k * GROUP < SIZE) column[offset + row] = *element)

// butterflies computes the layers of the tile's bits [from, to), which lie in the window that begins at bit
// at. offset is added to the number of every row.
//
// The twiddle of a butterfly is the product of a factor for the bits above the window and a constant for
// the bits within the window. The first factor is squared from one layer to the next. So an item loads
// only one twiddle for HELD elements.
INLINE void butterflies(SHARED elem *tile, IN twiddles, uint offset, PASS, uint at, uint from, uint to, bool forward) {
  _Pragma("unroll 1") for (uint i = LOCAL_ID; i * HELD < SIZE; i += GROUP) {
    const uint first = i >> at << (at + WINDOW) | (i & ((1u << at) - 1));
    const uint row = offset + origin(gap, layers, side) + spread(first, gap, layers, side);
    elem v[HELD], outer[WINDOW];
    outer[0] = twiddles[2 * (row >> (gap + from - side + 1))];
    EACH(l, WINDOW - 1) outer[l + 1] = at + l < from ? outer[l] : mul(outer[l], outer[l]);
    EACH(k, HELD) v[k] = IN_TILE(first, k << at);
    EACH(step, WINDOW) {
      const uint l = forward ? WINDOW - 1 - step : step;
      if (at + l < from || at + l >= to) continue;
      EACH(k, HELD / 2) {
        const uint b = k >> l, lo = k + (b << l), hi = lo + (1u << l);
        const elem x = v[lo], y = v[hi];
        const elem t = b == 0 ? outer[l] : mul(outer[l], forward ? ROOTS[b] : INVERSE_ROOTS[b]);
        const elem z = forward ? mul(y, t) : y;
        v[lo] = add(x, z);
        v[hi] = forward ? sub(x, z) : mul(looseSub(x, y), t);
      }
    }
    EACH(k, HELD) IN_TILE(first, k << at) = v[k];
  }
}

// transform computes the first count layers of a pass in the tile. It begins and ends with a barrier.
//
// Loops that contain a barrier run at least once. PoCL copies the code after a barrier that may be skipped,
// and then takes much longer to compile it.
INLINE void transform(SHARED elem *tile, IN twiddles, uint offset, PASS, uint count, bool forward) {
  const uint bits = side + layers, last = (count - least(count, 1)) / WINDOW;
  uint round = 0;
  BARRIER;
  _Pragma("unroll 1") do {
    const uint from = side + WINDOW * (forward ? last - round : round);
    const uint at = least(from, bits - least(bits, WINDOW)); // the highest window may reach below its layers
    butterflies(tile, twiddles, offset, gap, layers, side, at, from, least(from + WINDOW, side + count), forward);
    BARRIER;
  } while (round++ < last);
}

// interpolate is a pass from values towards coefficients. m begins with row offset of the whole matrix.
SHAPE((m.height >> (side + layers)) * GROUP, m.width)
KERNEL interpolate(uint items, VIEW(m), PASS, IN inverses, uint offset) {
  BEGIN;
  LOAD
  transform(tile, inverses, offset, gap, layers, side, layers, false);
  STORE(0)
}

// extend is the last pass of the interpolation and the first pass of the evaluation on every coset. In
// between, each coefficient is multiplied by its factor. The coefficients stay in registers. If values is
// 0, the first coset already holds coefficients.
SHAPE((m.height >> (side + layers)) * GROUP, m.width)
KERNEL extend(uint items, VIEW(m), PASS, FLAG values, IN inverses, IN factors, IN twiddles, uint cosets) {
  BEGIN;
  elem coefficients[TILE / GROUP];
  uint coset = 0;
  LOAD
  transform(tile, inverses, 0, gap, layers, side, values ? layers : 0, false);
  ELEMENTS(*element = mul(*element, factors[row]))
  EACH(k, TILE / GROUP) coefficients[k] = IN_TILE(LOCAL_ID, k * GROUP);
  _Pragma("unroll 1") do {
    const uint offset = coset << (gap + layers);
    EACH(k, TILE / GROUP) IN_TILE(LOCAL_ID, k * GROUP) = coefficients[k];
    transform(tile, twiddles, offset, gap, layers, side, layers, true);
    STORE(offset)
  } while (++coset < cosets);
}

// evaluate is a pass from coefficients towards values.
SHAPE((m.height >> (side + layers)) * GROUP, m.width)
KERNEL evaluate(uint items, VIEW(m), PASS, IN twiddles) {
  BEGIN;
  LOAD
  transform(tile, twiddles, 0, gap, layers, side, layers, true);
  STORE(0)
}

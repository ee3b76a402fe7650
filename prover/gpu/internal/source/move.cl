// Kernels that only move or set elements.

SHAPE(m.height, m.width)
KERNEL set(uint items, VIEW(m), elem value) {
  TAKE(r);
  AT(m, r, COLUMN) = value;
}

// TILE declares the shared memory of transpose.
#define TILE SHARED elem tile[GROUP * (STRIP + 1)]

// transpose copies a group's part of a matrix into another layout. If bits is not 0, that many bits of each row's
// number are reversed. The part is GROUP rows of STRIP columns, from column left on, and passes through shared
// memory: neighbouring items read along a row, and write along a column. The tile's odd width keeps them in
// different banks.
INLINE void transpose(SHARED elem *tile, uint items, VIEW(to), VIEW(from), uint width, uint bits, uint left) {
  const uint top = GROUP_ID * GROUP, rows = least(GROUP, items - top), columns = least(STRIP, width - left);
  _Pragma("unroll 4") for (uint i = LOCAL_ID; i < rows * columns; i += GROUP) {
    const uint r = top + i / columns, c = left + i % columns, source = bits == 0 ? r : reversed(r, bits);
    tile[(r - top) * (STRIP + 1) + c - left] = AT(from, source, c);
  }
  BARRIER;
  if (LOCAL_ID < rows) {
    _Pragma("unroll 4") for (uint c = 0; c < columns; c++) AT(to, ITEM, left + c) = tile[LOCAL_ID * (STRIP + 1) + c];
  }
}

// arrange transposes a whole matrix. No other kernel's name may begin with this name, because Oclgrind would add
// that kernel's shared memory to this kernel's.
SHAPE(from.height, pieces(width, STRIP))
KERNEL arrange(uint items, VIEW(to), VIEW(from), uint width, uint bits) {
  TILE;
  transpose(tile, items, WHOLE(to), WHOLE(from), width, bits, COLUMN * STRIP);
}

// transposeParts is arrange for 2^partBits matrices that lie side by side in bit-reversed order. Their
// copies begin partRows rows apart.
SHAPE(from.height, pieces(width, STRIP) << partBits)
KERNEL transposeParts(uint items, VIEW(to), VIEW(from), uint width, uint bits, uint partBits, uint partRows) {
  TILE;
  const uint part = COLUMN & ((1u << partBits) - 1);
  toRow += part * partRows;
  fromColumn += reversed(part, partBits) * width;
  transpose(tile, items, WHOLE(to), WHOLE(from), width, bits, (COLUMN >> partBits) * STRIP);
}

// transposeStream is arrange for a source whose origin lies behind so many columns of that height. Their
// elements can be too many for an argument.
SHAPE(from.height, pieces(width, STRIP))
KERNEL transposeStream(uint items, VIEW(to), VIEW(from), uint width, uint bits, uint skipped, uint height) {
  TILE;
  from += (ulong)skipped * height;
  transpose(tile, items, WHOLE(to), WHOLE(from), width, bits, COLUMN * STRIP);
}

// pick copies the listed rows, one after another.
SHAPE(len(to), 1)
KERNEL pick(uint items, RESULT(to), VIEW(from), uint width, GIVEN_WORDS(rows)) {
  TAKE(i);
  SEEK(to), SEEK(rows);
  to[i] = AT(from, rows[i / width], i % width);
}

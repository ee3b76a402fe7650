// Kernels that only move or set words.

KERNEL set(uint items, VIEW(m), uint word) {
  TAKE(r);
  AT(m, r, COLUMN) = word;
}

// arrange copies a matrix into another layout. If bits is not 0, that many bits of each row's number are
// reversed. A group transposes GROUP rows of STRIP columns in shared memory: neighbouring items read along
// a row, and write along a column. The tile's odd width keeps them in different banks.
KERNEL arrange(uint items, VIEW(to), VIEW(from), uint width, uint bits) {
  SHARED uint tile[GROUP * (STRIP + 1)];
  const uint top = GROUP_ID * GROUP, rows = least(GROUP, items - top);
  const uint left = COLUMN * STRIP, columns = least(STRIP, width - left);
  _Pragma("unroll 4") for (uint i = LOCAL_ID; i < rows * columns; i += GROUP) {
    const uint r = top + i / columns, c = left + i % columns, source = bits == 0 ? r : reversed(r, bits);
    tile[(r - top) * (STRIP + 1) + c - left] = AT(from, source, c);
  }
  BARRIER;
  if (LOCAL_ID < rows) {
    _Pragma("unroll 4") for (uint c = 0; c < columns; c++) AT(to, ITEM, left + c) = tile[LOCAL_ID * (STRIP + 1) + c];
  }
}

// pick copies the listed rows, one after another.
KERNEL pick(uint items, RESULT(to), VIEW(from), uint width, GIVEN(rows)) {
  TAKE(i);
  SEEK(to), SEEK(rows);
  to[i] = AT(from, rows[i / width], i % width);
}

// fetch copies consecutive words.
KERNEL fetch(uint items, RESULT(to), IN from, uint first) {
  TAKE(i);
  SEEK(to);
  to[i] = from[(ulong)first + i];
}

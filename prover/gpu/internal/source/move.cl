// Kernels that compute nothing.

KERNEL wipe(uint items, VIEW(m)) {
  TAKE(r);
  AT(m, r, COLUMN) = 0;
}

// arrange copies a matrix into another layout, and reverses that many bits of each row's number, all or
// none. An item takes STRIP columns, so that it uses whole lines of a row.
KERNEL arrange(uint items, VIEW(to), VIEW(from), uint width, uint bits) {
  TAKE(r);
  uint source = bits == 0 ? r : reversed(r, bits);
  for (uint c = COLUMN * STRIP; c < least((COLUMN + 1) * STRIP, width); c++) AT(to, r, c) = AT(from, source, c);
}

// pick copies the rows of a list, one after another.
KERNEL pick(uint items, OUT to, VIEW(from), uint width, IN rows) {
  TAKE(i);
  to[i] = AT(from, rows[i / width], i % width);
}

// The kernels with which a GPU manages its own buffers.

// wipe overwrites a buffer that has so many columns of words.
SHAPE(items, columns)
KERNEL wipe(uint items, WORDS_OUT to) {
  TAKE(i);
  to[(ulong)COLUMN * items + i] = 0;
}

// fetch copies consecutive words.
SHAPE(len(to), 1)
KERNEL fetch(uint items, RESULT_WORDS(to), WORDS_IN from, uint first) {
  TAKE(i);
  SEEK(to);
  to[i] = from[(ulong)first + i];
}

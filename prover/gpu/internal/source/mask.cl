// The masks of a hiding proof's quotient (docs/protocol-0.8.md, "Hiding").

// subtractTwice adds a mask t to a chunk m, on the coset where the chunk's vanishing polynomial is -2.
KERNEL subtractTwice(uint items, VIEW(m), VIEW(t)) {
  TAKE(r);
  uint v = AT(t, r, COLUMN);
  AT(m, r, COLUMN) = sub(AT(m, r, COLUMN), add(v, v));
}

// subtract takes a mask t from the mask m of a table's last chunk.
KERNEL subtract(uint items, VIEW(m), VIEW(t)) {
  TAKE(r);
  AT(m, r, COLUMN) = sub(AT(m, r, COLUMN), AT(t, r, COLUMN));
}

// Arithmetic in Goldilocks. field31.h has the same functions. As in prover/goldilocks/field, an element is its integer
// below P. A loose element is any ulong of its class.
//
// The reductions use 2^64 = EPSILON and 2^96 = -1. C has no carry flag, so the sums are assembly for NVIDIA.
#define EPSILON 0xffffffffu

// A triple is a number modulo 2^96.
typedef struct { ulong low; uint high; } triple;

// A wide is a sum of products that has not been reduced.
typedef struct { ulong low, high; uint top; } wide;
#define NO_PRODUCTS ((wide){0, 0, 0})

INLINE triple widened(ulong x) { return (triple){x, 0}; }

#ifdef NV
INLINE triple added(triple a, triple b) {
  __asm__("add.cc.u64 %0, %0, %2;\n\taddc.u32 %1, %1, %3;" : "+l"(a.low), "+r"(a.high) : "l"(b.low), "r"(b.high));
  return a;
}

INLINE triple subtracted(triple a, triple b) {
  __asm__("sub.cc.u64 %0, %0, %2;\n\tsubc.u32 %1, %1, %3;" : "+l"(a.low), "+r"(a.high) : "l"(b.low), "r"(b.high));
  return a;
}

// plusProduct returns x + a·b.
INLINE triple plusProduct(triple x, uint a, uint b) {
  uint low = x.low, middle = x.low >> 32;
  __asm__("mad.lo.cc.u32 %0, %3, %4, %0;\n\tmadc.hi.cc.u32 %1, %3, %4, %1;\n\taddc.u32 %2, %2, 0;"
          : "+&r"(low), "+&r"(middle), "+r"(x.high)
          : "r"(a), "r"(b));
  return (triple){(ulong)middle << 32 | low, x.high};
}

// NVIDIA's assembler shares the products of words between the two halves.
INLINE wide product(ulong a, ulong b) {
  wide p = NO_PRODUCTS;
  __asm__("mul.lo.u64 %0, %2, %3;\n\tmul.hi.u64 %1, %2, %3;" : "=&l"(p.low), "=l"(p.high) : "l"(a), "l"(b));
  return p;
}

// wideSum returns a + b, where b has no top.
INLINE wide wideSum(wide a, wide b) {
  __asm__("add.cc.u64 %0, %0, %3;\n\taddc.cc.u64 %1, %1, %4;\n\taddc.u32 %2, %2, 0;"
          : "+&l"(a.low), "+l"(a.high), "+r"(a.top)
          : "l"(b.low), "l"(b.high));
  return a;
}
#else
INLINE triple added(triple a, triple b) { return (triple){a.low + b.low, a.high + b.high + (a.low + b.low < b.low)}; }
INLINE triple subtracted(triple a, triple b) { return (triple){a.low - b.low, a.high - b.high - (a.low < b.low)}; }
INLINE triple plusProduct(triple x, uint a, uint b) { return added(x, widened((ulong)a * b)); }
INLINE wide product(ulong a, ulong b) { return (wide){a * b, mul_hi(a, b), 0}; }

// The high half of a product is not all ones, so it can take a carry.
INLINE wide wideSum(wide a, wide b) {
  const ulong low = a.low + b.low, high = b.high + (low < b.low);
  return (wide){low, a.high + high, a.top + (a.high + high < high)};
}
#endif

// canonical returns the element of a loose element. Adding EPSILON carries exactly if x is not below P.
INLINE elem canonical(ulong x) { return x + (ulong)added(widened(x), widened(EPSILON)).high * EPSILON; }

// narrowed returns a loose element. After a carry, the low part is so small that it can take EPSILON.
INLINE ulong narrowed(triple x) {
  const triple t = plusProduct(widened(x.low), x.high, EPSILON);
  return t.low + (ulong)t.high * EPSILON;
}

// folded returns a loose element for the low 128 bits of x. With their words w0 to w3, that is
// (w0 - w2 - w3) + (w1 + w2)·2^32. This sum lies in (-2^32, 2^65 - 2^33], so its one correction cannot wrap.
INLINE ulong folded(wide x) {
  const long w0 = (uint)x.low, w1 = x.low >> 32, w2 = (uint)x.high, w3 = x.high >> 32;
  const long low = w0 - w2 - w3, high = w1 + w2 + (low >> 32), top = high >> 32;
  return ((ulong)high << 32 | (uint)low) + ((ulong)top << 32) - top;
}

// A borrow leaves EPSILON as the high word, and subtracting that adds P.
INLINE elem sub(elem a, elem b) {
  const triple difference = subtracted(widened(a), widened(b));
  return difference.low - difference.high;
}

INLINE elem add(elem a, elem b) { return sub(a, P - b); }

// looseAdd and looseSub are add and sub for a result that only becomes a factor of mul.
INLINE ulong looseAdd(elem a, elem b) { return add(a, b); }
INLINE ulong looseSub(elem a, elem b) { return sub(a, b); }

// The factors of these products may be loose.
INLINE ulong looseMul(ulong a, ulong b) { return folded(product(a, b)); }
INLINE elem mul(ulong a, ulong b) { return canonical(looseMul(a, b)); }

// plus adds a product to a sum that is reduced later. The sum may have 2^32 - 1 products.
INLINE wide plus(wide sum, elem a, elem b) { return wideSum(sum, product(a, b)); }

// reduced uses 2^128 = -2^32.
INLINE elem reduced(wide sum) { return sub(canonical(folded(sum)), (ulong)sum.top << 32); }

// toUint drops the high word.
INLINE elem fromUint(uint n) { return n; }
INLINE uint toUint(elem a) { return a; }

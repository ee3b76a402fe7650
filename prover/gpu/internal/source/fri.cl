// Openings, their reduction, and folding. An element of the extension is D neighbouring elements.

// addProduct adds a·b to sum. OVERFLOW has X^D, X^(D+1), … reduced.
INLINE void addProduct(elem *sum, const elem *a, IN b) {
  wide terms[2 * D - 1];
  EACH(k, 2 * D - 1) terms[k] = NO_PRODUCTS;
  EACH(i, D) EACH(j, D) terms[i + j] = plus(terms[i + j], a[i], b[j]);
  EACH(k, D - 1) {
    elem high = reduced(terms[D + k]);
    EACH(e, D) if (OVERFLOW[k * D + e] != 0) terms[e] = plus(terms[e], high, OVERFLOW[k * D + e]);
  }
  EACH(e, D) sum[e] = add(sum[e], reduced(terms[e]));
}

// ratios evaluates quotients of polynomials of degree D, each at its own stripe of committed rows. The common denominator
// is over the base field and comes first. The numerators are over the extension. Each begins with its highest coefficient.
SHAPE(items, stripes)
KERNEL ratios(uint items, OUT to, GIVEN(polynomials), IN twiddles, uint first, uint stride) {
  TAKE(i);
  SEEK(polynomials);
  IN numerator = polynomials + (1 + COLUMN) * (D + 1) * D;
  elem x = mul(GENERATOR, twiddles[first + COLUMN * stride + i]), below = 0, above[D];
  EACH(e, D) above[e] = 0;
  LOOP(k, D + 1) {
    EACH(e, D) above[e] = add(mul(above[e], x), numerator[k * D + e]);
    below = add(mul(below, x), polynomials[k * D]);
  }
  below = inverse(below);
  EACH(e, D) to[(ulong)(COLUMN * items + i) * D + e] = mul(above[e], below);
}

// weigh adds up every count-th row of a stripe of a column, each times its weight. Each stripe has count items.
// The rows of a column must be neighbouring elements.
SHAPE(stripes * count, width)
KERNEL weigh(uint items, OUT parts, VIEW(m), uint height, uint stride, uint count, uint width, IN weights) {
  TAKE(i);
  const uint stripe = i / count;
  weights += (ulong)stripe * height * D;
  wide sum[D];
  EACH(e, D) sum[e] = NO_PRODUCTS;
  IN column = &AT(m, stripe * stride, COLUMN);
  for (uint r = i % count; r < height; r += count) {
    const elem v = column[r];
    IN weight = weights + (ulong)r * D;
    EACH(e, D) sum[e] = plus(sum[e], v, weight[e]);
  }
  parts += (i * width + COLUMN) * D;
  EACH(e, D) parts[e] = reduced(sum[e]);
}

// total adds up the parts of each stripe.
SHAPE(len(to) / stripes, stripes)
KERNEL total(uint items, RESULT(to), IN parts, uint count) {
  TAKE(i);
  SEEK(to);
  elem sum = 0;
  for (uint k = 0; k < count; k++) sum = add(sum, parts[(COLUMN * count + k) * items + i]);
  to[COLUMN * items + i] = sum;
}

// reduce adds start·(sum - Σ α^c·m[c])/(z - x) to a codeword, for one point z or two. claims has start and
// sum of each; here and next have 1/(z - x).
SHAPE(m.height, 1)
KERNEL reduce(uint items, OUT word, VIEW(m), uint width, GIVEN(alphas), GIVEN(claims), uint points, IN here, IN next) {
  TAKE(r);
  SEEK(alphas), SEEK(claims);
  const ulong at = (ulong)r * D;
  wide row[D];
  elem sum[D];
  EACH(e, D) row[e] = NO_PRODUCTS, sum[e] = word[at + e];
  for (uint c = 0; c < width; c++) {
    elem v = AT(m, r, c);
    EACH(e, D) row[e] = plus(row[e], v, alphas[c * D + e]);
  }
  LOOP(k, points) {
    elem difference[D], term[D];
    EACH(e, D) difference[e] = sub(claims[(2 * k + 1) * D + e], reduced(row[e])), term[e] = 0;
    addProduct(term, difference, claims + 2 * k * D);
    addProduct(sum, term, (k == 0 ? here : next) + at);
  }
  EACH(e, D) word[at + e] = sum[e];
}

// fold halves a codeword so many times, with betas[first + n] in level n, by the inverse twiddles. The items are the
// values after the first level, which begin at position start of the whole codeword. A group keeps its values in shared
// memory between the levels. With roll, the last level adds an input times the next beta.
SHAPE(items, 1)
KERNEL fold(uint items, OUT to, IN word, IN twiddles, uint start, GIVEN(betas), uint first, uint levels, IN input, FLAG roll) {
  SHARED elem halves[2 * GROUP * D];
  SEEK(betas);
  LOOP(level, levels) {
    if (level > 0) BARRIER;
    // Each level has places of its own, so one barrier separates the writers from the readers.
    const uint count = GROUP >> level, place = 2 * (GROUP - count), i = GROUP_ID * count + LOCAL_ID, last = level + 1 == levels;
    if (LOCAL_ID < count && i < items >> level) {
      const ulong at = (ulong)i * D;
      const uint below = (place - 2 * count + 2 * LOCAL_ID) * D;
      const elem over = mul(twiddles[2 * ((start >> level) + i)], HALF);
      elem even[D], odd[D];
      EACH(e, D) {
        elem lo = level == 0 ? word[2 * at + e] : halves[below + e], hi = level == 0 ? word[2 * at + D + e] : halves[below + D + e];
        even[e] = mul(looseAdd(lo, hi), HALF);
        odd[e] = mul(sub(lo, hi), over);
      }
      LOOP(k, 1 + (roll & last)) {
        if (k == 1) EACH(e, D) odd[e] = input[at + e];
        addProduct(even, odd, betas + (first + level + k) * D);
      }
      if (last) EACH(e, D) to[at + e] = even[e];
      else EACH(e, D) halves[(place + LOCAL_ID) * D + e] = even[e];
    }
  }
}

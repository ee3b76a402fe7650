package mask

import "rpp-node/prover/goldilocks/field"

// accept moves the words that are below the modulus to the front, and returns their number. All 64 bits
// of a word count, because the modulus is above 2^63.
func accept(words []field.Elem, modulus field.Word) (n int) {
	for n < len(words) && field.Word(words[n]) < modulus { // Only one word in 2^32 is skipped.
		n++
	}
	for _, w := range words[n:] {
		if field.Word(w) < modulus {
			words[n] = w
			n++
		}
	}
	return n
}

package main

import "rpp-node/prover/internal/asm"

// maxLayers is the constant of package ntt: the most layers that a tile has.
const maxLayers = 16

// proveBounds follows the norms through every tile of up to so many layers, with the code that the kernels are
// made of. The operations panic if a limb could lose a bit. An inverse transform begins with words, and ends in
// words or in a division by at least its size. A forward transform begins with words or such quotients.
func proveBounds(layers int) {
	w := newArithmetic(asm.NewFile(asm.AVX2), new(pool))
	limb := fixed("")
	twiddle := func(int) *value { return limb }
	// through returns the norm after so many layers, whichever passes they are divided into.
	through := func(b butterfly, start uint64, count int) uint64 {
		norms := make([]uint64, count+1)
		norms[0] = start
		for done := 1; done <= count; done++ {
			for r := 1; r <= min(done, 2); r++ {
				b.whole(w, r, rows{
					get:    func(int) element { return element{limb, limb, norms[done-r]} },
					put:    func(_ int, e element) { norms[done] = max(norms[done], e.norm) },
					parent: twiddle, children: [2]factor{twiddle, twiddle},
				})
			}
		}
		return norms[count]
	}
	word := w.fromWord(limb).norm
	for count := range layers + 1 {
		joined := element{limb, limb, through(inverse, word, count)}
		w.toWord(joined)
		coefficient := max(word, w.divide(joined, limb, count).norm)
		w.toWord(element{limb, limb, through(forward, coefficient, count)})
	}
}

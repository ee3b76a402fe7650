package ntt

import "rpp-node/prover/field"

// foldWords is how much fold works on at a time.
const foldWords = 4 << 10

// fold reduces polynomials modulo X^M - wrap. M rows of coefficients have n elements.
func fold(f *field.Field, each For, dst, coeffs []field.Elem, n int, wrap field.Elem) {
	each((n+foldWords-1)/foldWords, func(from, to int) {
		var store [foldWords]field.Elem // dst may begin where coeffs does
		for at := from * foldWords; at < min(to*foldWords, n); at += foldWords {
			sum := store[:min(foldWords, n-at)]
			top := len(coeffs) - n + at
			copy(sum, coeffs[top:])
			for top -= n; top >= 0; top -= n {
				f.ScaleVec(sum, sum, wrap)
				f.AddVec(sum, sum, coeffs[top:top+len(sum)])
			}
			copy(dst[at:], sum)
		}
	})
}

//width:both

package field

import (
	"math/rand/v2"
	"testing"
)

func zero[T Element]() (v T) { return v }

// sevens is an element that shows whether any of its words was overwritten.
func sevens[T Element]() (v T) {
	for i := range len(v) {
		v[i] = 7
	}
	return v
}

// extOperands are elements with extreme coefficients, then random ones.
func extOperands[T Element](x Arithmetic[T], count int) []T {
	last := Elem(x.Base.Modulus() - 1)
	out := []T{zero[T](), x.One(), x.Neg(x.One())}
	for i := range x.D {
		out = append(out, x.Monomial(i))
	}
	var full T
	for i := range x.D {
		full[i] = last
	}
	out = append(out, full)
	if w, ok := x.Ext().Binomial(); ok { // the products with W are the largest words
		out = append(out, x.MulBase(full, x.Base.Inv(w)))
	}
	rng := rand.New(rand.NewPCG(uint64(last), uint64(x.D)))
	for len(out) < count {
		var e T
		for i := range x.D {
			e[i] = Elem(randomWord(rng, x.Base))
		}
		out = append(out, e)
	}
	return out
}

// slowMul multiplies the polynomials term by term and then replaces the powers from
// X^D on, highest first.
func slowMul[T Element](x Arithmetic[T], a, b T) (r T) {
	f := x.Base
	var product [2 * WideDegree]Elem
	for i, u := range Parts(&a) {
		for j, v := range Parts(&b) {
			product[i+j] = f.Add(product[i+j], f.Mul(u, v))
		}
	}
	for k := len(product) - 1; k >= x.D; k-- {
		for i, c := range moduli[x.Ext()] {
			product[k-x.D+i] = f.Add(product[k-x.D+i], f.Mul(product[k], f.FromInt(c)))
		}
		product[k] = 0
	}
	copy(Parts(&r), product[:])
	return r
}

func TestExtMul(t *testing.T) {
	for _, x := range narrow {
		testExtMul(t, x)
	}
	for _, x := range wide {
		testExtMul(t, x)
	}
}

func testExtMul[T Element](t *testing.T, x Arithmetic[T]) {
	for _, a := range extOperands(x, 40) {
		for _, b := range extOperands(x, 40) {
			got, want := x.Mul(a, b), slowMul(x, a, b)
			if got != want {
				t.Fatalf("%s degree %d: %d·%d = %d, want %d", x.Base.Name(), x.D, a, b, got, want)
			}
			inA, inB, square := a, b, slowMul(x, a, a)
			x.MulTo(&inA, &inA, &b)
			x.MulTo(&inB, &a, &inB)
			same := a
			x.MulTo(&same, &same, &same)
			if inA != want || inB != want || same != square {
				t.Fatalf("%s degree %d: %d·%d in place = %d, %d, square %d", x.Base.Name(), x.D, a, b, inA, inB, same)
			}
		}
	}
}

func TestExtMaps(t *testing.T) {
	for _, x := range narrow {
		testExtMaps(t, x)
	}
	for _, x := range wide {
		testExtMaps(t, x)
	}
}

func testExtMaps[T Element](t *testing.T, x Arithmetic[T]) {
	p := uint64(x.Base.Modulus())
	for _, a := range extOperands(x, 20) {
		power := a
		for k := range x.D {
			if got := x.Frobenius(a, k); got != power {
				t.Errorf("degree %d: Frobenius(%d, %d) = %d, want %d", x.D, a, k, got, power)
			}
			power = x.Exp(power, p)
		}
		if power != a {
			t.Errorf("degree %d: a^(p^D) = %d, want %d", x.D, power, a)
		}
		want := x.One()
		if a == zero[T]() {
			want = zero[T]()
		}
		if got := x.Mul(a, x.Inv(a)); got != want {
			t.Errorf("degree %d: %d times its inverse = %d", x.D, a, got)
		}
		if got := x.Square(a); got != x.Mul(a, a) {
			t.Errorf("degree %d: Square(%d) = %d", x.D, a, got)
		}
		if got := x.Exp2(a, 5); got != x.Exp(a, 32) {
			t.Errorf("degree %d: Exp2(%d, 5) = %d", x.D, a, got)
		}
		b := x.Base.FromUint(12345)
		if got := x.MulBase(a, b); got != x.Mul(a, x.FromBase(b)) {
			t.Errorf("degree %d: MulBase(%d) = %d", x.D, a, got)
		}
		if x.AddBase(a, b) != x.Add(a, x.FromBase(b)) || x.SubBase(a, b) != x.Sub(a, x.FromBase(b)) {
			t.Errorf("degree %d: AddBase or SubBase of %d", x.D, a)
		}
		if x.Add(a, x.Neg(a)) != zero[T]() || x.Sub(a, a) != zero[T]() {
			t.Errorf("degree %d: %d less itself is not 0", x.D, a)
		}
	}
}

// TestExtIsField is Rabin's test that the modulus is irreducible: X^(p^D) = X (which
// TestExtMaps checks of every element), and X^(p^k) - X is a unit for k = D/q, q prime.
func TestExtIsField(t *testing.T) {
	for _, x := range narrow {
		testExtIsField(t, x)
	}
	for _, x := range wide {
		testExtIsField(t, x)
	}
}

func testExtIsField[T Element](t *testing.T, x Arithmetic[T]) {
	for q := range primeFactors(uint64(x.D)) {
		d := x.Sub(x.Frobenius(x.Monomial(1), x.D/int(q)), x.Monomial(1))
		if x.Mul(d, x.Inv(d)) != x.One() {
			t.Errorf("degree %d: X^(p^(D/%d)) - X is not a unit", x.D, q)
		}
	}
}

func TestExtBatchInv(t *testing.T) {
	for _, x := range narrow {
		testExtBatchInv(t, x)
	}
	for _, x := range wide {
		testExtBatchInv(t, x)
	}
}

func testExtBatchInv[T Element](t *testing.T, x Arithmetic[T]) {
	all := extOperands(x, 20)
	for n := range all {
		a := append(append(make([]T, 1), all[:n]...), zero[T]())
		got := append([]T(nil), a...)
		x.BatchInv(got)
		for i := range a {
			if got[i] != x.Inv(a[i]) {
				t.Errorf("degree %d: element %d of %d: %d, want %d", x.D, i, len(a), got[i], x.Inv(a[i]))
			}
		}
	}
	x.BatchInv(nil)
}

func TestExtPowersAndBasis(t *testing.T) {
	for _, x := range narrow {
		testExtPowersAndBasis(t, x)
	}
	for _, x := range wide {
		testExtPowersAndBasis(t, x)
	}
}

func testExtPowersAndBasis[T Element](t *testing.T, x Arithmetic[T]) {
	elements := extOperands(x, 20)
	base := elements[len(elements)-1]
	for i, got := range x.Powers(base, 10) {
		if want := x.Exp(base, uint64(i)); got != want {
			t.Errorf("degree %d: power %d = %d, want %d", x.D, i, got, want)
		}
	}
	// The basis coefficients of an element put it together again.
	coefficients := make([]T, x.D)
	for i := range coefficients {
		coefficients[i] = x.FromBase(base[i])
	}
	if got := x.FromBasis(coefficients); got != base {
		t.Errorf("degree %d: FromBasis = %d, want %d", x.D, got, base)
	}
	var want T
	for i, c := range elements[len(elements)-x.D:] {
		want = x.Add(want, slowMul(x, x.Monomial(i), c))
	}
	if got := x.FromBasis(elements[len(elements)-x.D:]); got != want {
		t.Errorf("degree %d: FromBasis of extension elements = %d, want %d", x.D, got, want)
	}
}

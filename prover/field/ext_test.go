package field

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/consensys/gnark-crypto/field/babybear"
	bbext "github.com/consensys/gnark-crypto/field/babybear/extensions"
	"github.com/consensys/gnark-crypto/field/koalabear"
	kbext "github.com/consensys/gnark-crypto/field/koalabear/extensions"
)

// narrow and wide are all the extensions, by the type of their elements.
var (
	narrow = []Arithmetic[E]{Over[E](KoalaBear4), Over[E](KoalaBear5), Over[E](BabyBear4), Over[E](BabyBear5)}
	wide   = []Arithmetic[E8]{Over[E8](KoalaBear8), Over[E8](BabyBear8)}
)

// moduli has the rule X^D = Σ terms[i]·X^i of each extension.
var moduli = map[*Ext]map[int]int64{
	KoalaBear4: {0: 3},
	KoalaBear5: {0: 1, 2: -1},
	KoalaBear8: {0: 3},
	BabyBear4:  {0: 11},
	BabyBear5:  {0: 2},
	BabyBear8:  {0: 11},
}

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
			e[i] = Elem(rng.Uint32N(uint32(last) + 1))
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

func TestExtOf(t *testing.T) {
	for x := range moduli {
		if ChallengeExt(x.Base, x.D) != x {
			t.Errorf("ChallengeExt(%s, %d) is not that extension", x.Base.Name(), x.D)
		}
		want := x
		if x.Wide() || x == BabyBear5 {
			want = nil
		}
		if ExtOf(x.Base, x.D) != want {
			t.Errorf("ExtOf(%s, %d) returns the wrong extension", x.Base.Name(), x.D)
		}
	}
	if ExtOf(KoalaBear, 1) != nil || ChallengeExt(BabyBear, 6) != nil {
		t.Error("got an extension that does not exist")
	}
}

func TestWrongElementPanics(t *testing.T) {
	for name, use := range map[string]func(){
		"Over[E] in degree 8":  func() { Over[E](KoalaBear8) },
		"Over[E8] in degree 5": func() { Over[E8](BabyBear5) },
		"Ext.Mul in degree 8":  func() { BabyBear8.Mul(E{}, E{}) },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if got := recover(); got != ErrElementType {
					t.Errorf("panicked with %v, want %q", got, ErrElementType)
				}
			}()
			use()
		})
	}
}

// gnark-crypto builds degree 4 as a tower F[u]/(u²-W)[v]/(v²-u), so X = v and the
// coefficients of X and X² change places.
func koalaTower(e E) kbext.E4 {
	return kbext.E4{
		B0: kbext.E2{A0: koalabear.Element{uint32(e[0])}, A1: koalabear.Element{uint32(e[2])}},
		B1: kbext.E2{A0: koalabear.Element{uint32(e[1])}, A1: koalabear.Element{uint32(e[3])}},
	}
}

func babyTower(e E) bbext.E4 {
	return bbext.E4{
		B0: bbext.E2{A0: babybear.Element{uint32(e[0])}, A1: babybear.Element{uint32(e[2])}},
		B1: bbext.E2{A0: babybear.Element{uint32(e[1])}, A1: babybear.Element{uint32(e[3])}},
	}
}

func TestExtAgainstGnark(t *testing.T) {
	for _, a := range extOperands(Over[E](KoalaBear4), 40) {
		u := koalaTower(a)
		for _, b := range extOperands(Over[E](KoalaBear4), 40) {
			v := koalaTower(b)
			var z kbext.E4
			if got := KoalaBear4.Mul(a, b); koalaTower(got) != *z.Mul(&u, &v) {
				t.Fatalf("koalabear: %d·%d = %d", a, b, got)
			}
		}
		var z kbext.E4
		if got := KoalaBear4.Inv(a); koalaTower(got) != *z.Inverse(&u) {
			t.Fatalf("koalabear: 1/%d = %d", a, got)
		}
	}
	for _, a := range extOperands(Over[E](BabyBear4), 40) {
		u := babyTower(a)
		for _, b := range extOperands(Over[E](BabyBear4), 40) {
			v := babyTower(b)
			var z bbext.E4
			if got := BabyBear4.Mul(a, b); babyTower(got) != *z.Mul(&u, &v) {
				t.Fatalf("babybear: %d·%d = %d", a, b, got)
			}
		}
		var z bbext.E4
		if got := BabyBear4.Inv(a); babyTower(got) != *z.Inverse(&u) {
			t.Fatalf("babybear: 1/%d = %d", a, got)
		}
	}
}

func BenchmarkExtScalar(b *testing.B) {
	benchmarkExtScalar(b, Over[E](KoalaBear4))
	benchmarkExtScalar(b, Over[E](KoalaBear5))
	benchmarkExtScalar(b, Over[E8](KoalaBear8))
}

func benchmarkExtScalar[T Element](b *testing.B, x Arithmetic[T]) {
	all := extOperands(x, 100)
	acc, z := all[50], all[51]
	for _, op := range []struct {
		name string
		run  func()
	}{
		{"Mul", func() { acc = x.Mul(acc, z) }},
		{"MulTo", func() { x.MulTo(&acc, &acc, &z) }},
		{"Add", func() { acc = x.Add(acc, z) }},
		{"Sub", func() { acc = x.Sub(acc, z) }},
		{"MulBase", func() { acc = x.MulBase(acc, z[0]) }},
		{"Inv", func() { acc = x.Inv(acc) }},
	} {
		b.Run(fmt.Sprintf("%s/degree=%d", op.name, x.D), func(b *testing.B) {
			for b.Loop() {
				op.run()
			}
		})
	}
}

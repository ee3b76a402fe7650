package field

import (
	"fmt"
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

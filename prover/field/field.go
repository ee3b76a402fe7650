//width:31

package field

import "math/bits"

//go:generate go run ./internal/gen

// Elem is an element of a 31-bit prime field in Montgomery form, always below p.
// Its zero value is the field's zero.
type Elem uint32

// Word is the unsigned integer type that has the size of an element.
type Word = uint32

// Field is a prime field with a large power-of-two subgroup. The two of this package
// are never written after initialisation; callers share the pointers.
type Field struct {
	name       string
	p          uint32
	mu         uint32 // p^-1 mod 2^32
	r2         uint64 // 2^64 mod p, to enter Montgomery form
	generator  uint32 // canonical generator of the multiplicative group
	twoAdicity int
	roots      []Elem // roots[k] generates the subgroup of order 2^k
	rootsInv   []Elem
	one        Elem
	half       Elem
	sboxDegree int
}

// KoalaBear is p = 2^31 - 2^24 + 1; BabyBear is p = 2^31 - 2^27 + 1. Generators and
// roots are Plonky3's (koala-bear/src/koala_bear.rs, baby-bear/src/baby_bear.rs), and
// gnark-crypto's.
var (
	KoalaBear = newField("koalabear", 0x7f000001, 3, 24, 0x6ac49f88, 3)
	BabyBear  = newField("babybear", 0x78000001, 31, 27, 0x1a427a41, 7)
)

// Fields lists the fields of this package. Callers must not change it.
var Fields = []*Field{KoalaBear, BabyBear}

func newField(name string, p, generator uint32, twoAdicity int, root uint32, sbox int) *Field {
	mu := p // Newton: p odd, so p·p = 1 mod 8; each step doubles the correct bits
	for range 5 {
		mu *= 2 - p*mu
	}
	_, r2 := bits.Div64(1%uint64(p), 0, uint64(p)) // 2^64 mod p
	f := &Field{name: name, p: p, mu: mu, r2: r2, generator: generator, twoAdicity: twoAdicity, sboxDegree: sbox}
	f.setConstants(f.FromUint(uint64(root)))
	return f
}

// Add returns a + b.
func (f *Field) Add(a, b Elem) Elem {
	s := uint32(a) + uint32(b) - f.p
	return Elem(s + f.p&uint32(int32(s)>>31))
}

// Sub returns a - b.
func (f *Field) Sub(a, b Elem) Elem {
	d := uint32(a) - uint32(b)
	return Elem(d + f.p&uint32(int32(d)>>31))
}

// Mul returns a·b.
func (f *Field) Mul(a, b Elem) Elem {
	x := uint64(a) * uint64(b)
	t := uint64(uint32(x)*f.mu) * uint64(f.p)
	d := uint32(x>>32) - uint32(t>>32)
	return Elem(d + f.p&uint32(int32(d)>>31))
}

// reduce is the Montgomery reduction of any x below 2·p·2^32, such as a sum of four
// products.
func (f *Field) reduce(x uint64) Elem {
	hi := uint32(x>>32) - f.p
	hi += f.p & uint32(int32(hi)>>31)
	t := uint64(uint32(x)*f.mu) * uint64(f.p)
	d := hi - uint32(t>>32)
	return Elem(d + f.p&uint32(int32(d)>>31))
}

// m is p·2^32, modulo which products are added up before one Montgomery reduction.
func (f *Field) m() uint64 { return uint64(f.p) << 32 }

// below returns x mod m for x below 2m.
func below(x, m uint64) uint64 { return min(x, x-m) }

// FromUint reduces v modulo p. For values of the program's own; input from outside
// enters by FromUint32 or FromWord.
func (f *Field) FromUint(v uint64) Elem {
	return f.Mul(Elem(v%uint64(f.p)), Elem(f.r2))
}

// FromUint32 takes a canonical integer and reports whether it was below p.
func (f *Field) FromUint32(v uint32) (Elem, bool) { return f.FromCanonical(v) }

// Uint returns the canonical integer of a, below p.
func (f *Field) Uint(a Elem) uint32 {
	t := uint64(uint32(a)*f.mu) * uint64(f.p)
	d := -uint32(t >> 32)
	return d + f.p&uint32(int32(d)>>31)
}

// FromWord takes upstream's encoding, the Montgomery word, and reports whether it was
// below p.
func (f *Field) FromWord(w uint32) (Elem, bool) { return Elem(w), w < f.p }

//width:31

package field

import "errors"

const (
	// MaxDegree is the largest extension degree that an E can hold.
	MaxDegree = 5
	// WideDegree is the degree of the extensions whose elements are E8.
	WideDegree = 8
)

// E is an element of a challenge extension: coefficients, lowest degree first; those
// from the extension's degree on are zero.
type E [MaxDegree]Elem

// E8 is an element of an extension of degree 8: its coefficients, lowest degree first.
type E8 [WideDegree]Elem

// EWide is the element type of the Wide extensions.
type EWide = E8

// ErrElementType refuses an element type that does not fit the extension.
var ErrElementType = errors.New("field: use the element type E8 for extensions of degree 8, and E for the others")

// Element is the constraint of code that works in every extension.
type Element interface{ E | E8 }

// Ext is an extension of Base of degree D. Its modulus is X^D - W, except that KoalaBear's
// extension of degree 5 has the trinomial X^5 + X^2 - 1, as in Plonky3.
//
// The methods that take or return E must not be used if the extension is Wide. Arithmetic has the
// same methods for every extension.
type Ext struct {
	Base *Field
	D    int
	w    Elem                       // zero for the trinomial
	frob [WideDegree][WideDegree]E8 // frob[k][i] = (X^i)^(p^k)
}

// The extensions from which challenges are drawn.
var (
	KoalaBear4 = newExt[E](KoalaBear, 4, 3)
	KoalaBear5 = newExt[E](KoalaBear, 5, 0)
	KoalaBear8 = newExt[E8](KoalaBear, 8, 3)
	BabyBear4  = newExt[E](BabyBear, 4, 11)
	BabyBear5  = newExt[E](BabyBear, 5, 2)
	BabyBear8  = newExt[E8](BabyBear, 8, 11)
)

// ExtOf returns the extension of f of degree d if it is KoalaBear4, KoalaBear5 or BabyBear4, which
// the built-in circuit families support. Otherwise it returns nil. See also ChallengeExt.
func ExtOf(f *Field, d int) *Ext { return findExt(f, d, KoalaBear4, KoalaBear5, BabyBear4) }

// ChallengeExt returns the extension of f of degree d, or nil if this package has none.
func ChallengeExt(f *Field, d int) *Ext {
	return findExt(f, d, KoalaBear4, KoalaBear5, KoalaBear8, BabyBear4, BabyBear5, BabyBear8)
}

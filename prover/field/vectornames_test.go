package field

import (
	"strings"
	"testing"

	"rpp-node/prover/internal/vectors"
)

// vectorFields are this package's fields by their name in the vectors.
var vectorFields = map[string]*Field{"koala-bear": KoalaBear, "baby-bear": BabyBear}

// vectorExts are this package's extensions by their names in the two vector files.
var vectorExts = map[string]*Ext{
	"koala-bear X^4-3":                       KoalaBear4,
	"koala-bear quintic trinomial X^5+X^2-1": KoalaBear5,
	"koala-bear X^8-3":                       KoalaBear8,
	"baby-bear X^5-2":                        BabyBear5,
	"baby-bear X^4-11":                       BabyBear4,
	"koalabear quartic X^4-3":                KoalaBear4,
	"koalabear quintic X^5+X^2-1":            KoalaBear5,
}

func TestExtensionVectors(t *testing.T) { testExtVectors(t, "extensions.json", 5) }

func TestQuinticVectors(t *testing.T) {
	for _, v := range testExtVectors(t, "batch2/misc/quintic.json", 2) {
		x := Over[E](vectorExts[v.Name])
		if len(v.Powers) < 2 || len(v.Basis) == 0 {
			t.Fatalf("%s: %d powers, %d sums over the basis", v.Name, len(v.Powers), len(v.Basis))
		}
		for i, e := range x.Powers(fromInts(x, v.Powers[1]), len(v.Powers)) {
			if e != fromInts(x, v.Powers[i]) {
				t.Errorf("%s: power %d = %d, want %d", v.Name, i, toInts(x, e), v.Powers[i])
			}
		}
		for i, s := range v.Basis {
			c := make([]E, len(s.C))
			for k := range c {
				c[k] = fromInts(x, s.C[k])
			}
			if got := x.FromBasis(c); got != fromInts(x, s.Sum) {
				t.Errorf("%s: sum %d over the basis = %d, want %d", v.Name, i, toInts(x, got), s.Sum)
			}
		}
	}
}

// TestVectorScope checks that every entry is tested, here or in the Goldilocks copy, or is listed as out of scope.
func TestVectorScope(t *testing.T) {
	for _, file := range []string{"fields.json", "extensions.json", "batch2/misc/quintic.json"} {
		var entries []struct{ Name string }
		vectors.JSON(t, file, &entries)
		var names []string
		for _, e := range entries {
			names = append(names, e.Name)
		}
		vectors.CheckScope(t, file, names, func(name string) bool {
			return vectorFields[name] != nil || vectorExts[name] != nil || strings.HasPrefix(name, "goldilocks")
		})
	}
}

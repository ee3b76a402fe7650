package intern

import (
	"math/rand/v2"
	"testing"
)

// An index gives the same positions as a map, even if all hashes collide.
func TestIndexAgreesWithMap(t *testing.T) {
	for name, hash := range map[string]func([4]int32) uint32{
		"keyed":    func(v [4]int32) uint32 { return Hash(v[0], v[1], v[2], v[3]) },
		"constant": func([4]int32) uint32 { return 1<<32 - 1 },
	} {
		r := rand.New(rand.NewPCG(1, 2))
		var index Index[[4]int32]
		var list [][4]int32
		want := map[[4]int32]int{}
		for i := range 3000 {
			if i == 500 {
				index.Reserve(1500)
			}
			v := [4]int32{r.Int32N(6), r.Int32N(6) - 3, r.Int32N(6), r.Int32N(6)}
			if _, ok := want[v]; !ok {
				want[v] = len(list)
			}
			at := index.Add(list, v, hash(v))
			if at != want[v] {
				t.Fatalf("%s hash: %v is at %d, want %d", name, v, at, want[v])
			}
			if at == len(list) {
				list = append(list, v)
			}
		}
	}
}

package separator

import (
	"fmt"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/keccak"
)

// TestExtensionNames checks that each extension is named by its modulus, as Plonky3 0.8 writes it.
func TestExtensionNames(t *testing.T) {
	for x, modulus := range map[*field.Ext]string{
		field.KoalaBear4: "X^4-3", field.KoalaBear5: "X^5+X^2-1", field.KoalaBear8: "X^8-3",
		field.BabyBear4: "X^4-11", field.BabyBear5: "X^5-2", field.BabyBear8: "X^8-11",
	} {
		want := fmt.Sprintf("Algebra(%d^%d;%x)", x.Base.Modulus(), x.D, keccak.Sum256([]byte("p3-power-basis-v1:"+modulus)))
		if got := New("test", x).ext; got != want {
			t.Errorf("%s is named %s, want %s", modulus, got, want)
		}
	}
}

func TestPatternPadsItsNumbersToOneWidth(t *testing.T) {
	for count, width := range map[int]int{1: 1, 10: 1, 11: 2, 100: 2, 101: 3} {
		s := New("test", field.KoalaBear4)
		want := fmt.Sprintf("Plonky3 Fiat-Shamir Transcript (%d interactions)\n", count)
		for i := range count {
			s.Indices("query_indices", i, 7)
			want += fmt.Sprintf("%0*d Atomic Challenge 13 query_indices Fixed(%d) Bits(7)\n", width, i, i)
		}
		if got := string(s.pattern()); got != want {
			t.Errorf("the pattern of %d steps is\n%s\nwant\n%s", count, got, want)
		}
	}
}

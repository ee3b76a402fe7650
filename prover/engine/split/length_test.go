package split

import "testing"

func TestHeaderHoldsLengthsAbove32Bits(t *testing.T) {
	for _, want := range []int{0, 1<<32 - 1, 1 << 32, 256<<30 + 5} {
		header := [headerBytes]byte(appendHeader(nil, want))
		if got, valid := parseHeader(header[:]); got != want || !valid {
			t.Errorf("the length %d is read as %d, valid: %t", want, got, valid)
		}
		for bit := range 8 * headerBytes {
			damaged := header
			damaged[bit/8] ^= 1 << (bit % 8)
			if _, valid := parseHeader(damaged[:]); valid {
				t.Errorf("the length %d is valid after a flip of bit %d", want, bit)
			}
		}
	}
}

package ntt

import (
	"slices"
	"testing"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/internal/vectors"
)

// reversedRows returns a matrix with its rows in the other order.
func reversedRows(m []field.Elem, width int) (out []field.Elem) {
	height := len(m) / width
	for r := range height {
		out = append(out, m[field.ReverseBits(r, Log(height))*width:][:width]...)
	}
	return out
}

func TestPlonky3Vectors(t *testing.T) {
	type vector struct {
		Input struct {
			Height, Width int
			Values        []field.Elem
		}
		DFT, IDFT []field.Elem
		CosetDFT  []field.Elem `json:"coset_dft_g"`
		CosetIDFT []field.Elem `json:"coset_idft_g"`
		By2       []field.Elem `json:"coset_lde_g_added1_natural_order"`
		By4       []field.Elem `json:"coset_lde_g_added2_bitrev_rows"`
	}
	var list []struct {
		Field string
		Cases []vector
	}
	vectors.JSON(t, "ntt.json", &list)
	f := field.Goldilocks
	var cases []vector
	for _, v := range list {
		if v.Field == f.Name() {
			cases = v.Cases
		}
	}
	if len(cases) == 0 {
		t.Fatal("the vectors have no cases for Goldilocks")
	}
	everySet(t, func(t *testing.T) {
		for i, c := range cases {
			in, width, log, one, g := c.Input.Values, c.Input.Width, Log(c.Input.Height), f.One(), f.Generator()
			check := func(what string, want []field.Elem, fill func(dst []field.Elem)) {
				got := make([]field.Elem, len(want))
				if fill(got); !slices.Equal(got, want) {
					t.Errorf("case %d: %s differs from Plonky3's", i, what)
				}
			}
			check("the DFT", reversedRows(c.DFT, width), func(dst []field.Elem) { Evaluate(f, each, dst, in, width, log, one, log) })
			check("the coset DFT", reversedRows(c.CosetDFT, width), func(dst []field.Elem) { Evaluate(f, each, dst, in, width, log, g, log) })
			check("the inverse DFT", c.IDFT, func(dst []field.Elem) { Interpolate(f, each, dst, in, width, log, Natural, one) })
			check("the inverse coset DFT", c.CosetIDFT, func(dst []field.Elem) { Interpolate(f, each, dst, in, width, log, Natural, g) })
			check("the LDE by 2", reversedRows(c.By2, width), func(dst []field.Elem) { ExtendTo(f, each, dst, in, width, log, 1, Natural, one, g) })
			check("the LDE by 4", c.By4, func(dst []field.Elem) { ExtendTo(f, each, dst, in, width, log, 2, Natural, one, g) })
		}
	})
}

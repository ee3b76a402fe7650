package kernels

import (
	"slices"
	"testing"

	"rpp-node/prover/platform/testenv"
)

func TestByName(t *testing.T) {
	for _, s := range Supported() {
		if got, err := ByName(s.String()); err != nil || got != s {
			t.Errorf("%s: %v, %v", s, got, err)
		}
	}
	if s, err := ByName("auto"); err != nil || s != best() {
		t.Errorf("auto: %v, %v", s, err)
	}
	for _, name := range []string{"", "sse2", "AVX2"} {
		if _, err := ByName(name); err == nil {
			t.Errorf("%q is taken for a set", name)
		}
	}
}

// TestVariable: a name that no set has leaves the best set and an error.
func TestVariable(t *testing.T) {
	if err := Err(); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"sse2", "cpu", "AVX512"} {
		if s, _, err := initial(name); err == nil || s != best() {
			t.Errorf("%q: %v, %v", name, s, err)
		}
	}
	for _, name := range []string{"", "auto", "portable"} {
		if _, _, err := initial(name); err != nil {
			t.Errorf("%q: %v", name, err)
		}
	}
}

// The tests of all packages cover only the sets that this CPU supports. This test reports the
// other sets as skipped, once for all of them.
func TestEverySetCanBeUsed(t *testing.T) {
	for _, s := range []Set{Portable, AVX2, AVX512, NEON} {
		t.Run(s.String(), func(t *testing.T) {
			if !slices.Contains(Supported(), s) {
				testenv.SkipHardware(t, "a CPU with "+s.String())
			}
			defer Use(Use(s))
			if Active() != s {
				t.Errorf("%s is active", Active())
			}
		})
	}
}

func TestUse(t *testing.T) {
	old := Active()
	defer Use(old)
	if Use(Portable) != old || Active() != Portable {
		t.Error("Use does not switch to the portable kernels")
	}
	if !slices.Contains(Supported(), old) {
		t.Errorf("%s runs but is not supported", old)
	}
}

func TestSelectForcesAnArithmetic(t *testing.T) {
	defer func(before string) { _ = Select(before) }(Selected())
	for _, a := range []Arithmetic{Integer, Float, Fastest} {
		before := Selected()
		err := Select(a.String())
		switch {
		case !slices.Contains(Supported(), AVX512):
			if err == nil || Selected() != before {
				t.Errorf("%s without AVX-512: the error is %v, and %s is selected", a, err, Selected())
			}
		case err != nil || Active() != AVX512 || Forced() != a || Selected() != a.String():
			t.Errorf("%s: the error is %v, the set is %s and the arithmetic is %s", a, err, Active(), Forced())
		}
	}
}

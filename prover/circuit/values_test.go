package circuit

import (
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/circuit/circuittest"
)

// smallWitness generates a sample and decodes it from its binary form.
func smallWitness(t *testing.T, f *Family, s circuittest.Sample) Witness {
	t.Helper()
	chain := uint64(circuittest.Chain)
	w, err := f.SampleOf(SampleOptions{Variant: s.Variant, Size: s.Size, Seed: s.Seed, Chain: &chain})
	if err == nil {
		w, err = f.Decode(w.Binary())
	}
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func TestValuesHaveNamesInDeclaredOrder(t *testing.T) {
	for _, c := range []struct {
		family      string
		sample      int
		names, pair string
	}{
		{"transaction", 0, "before after list count fees chain", "count=1"},
		{"state", 0, "before after list count fees height chain", "chain=7"},
		{"pruning", 0, "previous pruned kept removed removed_digest fold_in fold_out from to header", "header="},
		{"uptime", 0, "chain epoch accumulator timetoke_before timetoke_after claim.address claim.key claim.start claim.end", "chain=7"},
		{"uptime", 2, "chain epoch accumulator timetoke_before timetoke_after windows", "chain=7"},
		{"consensus", 0, "vote.chain vote.block vote.height vote.epoch vote.slot vote.round vote.phase randomness set voters signatures outputs witnesses reputation support total", "vote.chain=7"},
	} {
		f, _ := ByName(c.family)
		w := smallWitness(t, f, circuittest.FixtureOf(f.Name).Samples[c.sample])
		publics, err := w.Publics()
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range f.Versions(w.Variant()) {
			values, err := v.Values(publics)
			var names, pairs []string
			for _, x := range values {
				names, pairs = append(names, x.Name), append(pairs, x.Name+"="+x.Value)
			}
			if err != nil || strings.Join(names, " ") != c.names || !strings.Contains(strings.Join(pairs, " "), c.pair) {
				t.Errorf("%s version %d: %v, %v", c.family, v.Version, pairs, err)
			}
			if _, err := v.Values(nil); !errors.Is(err, ErrPublics) {
				t.Errorf("%s without values: %v", c.family, err)
			}
		}
	}
}

func TestMinVersionRefusesOnlySupersededVersions(t *testing.T) {
	for _, f := range Families() {
		for _, newest := range f.Variants {
			for i, v := range f.Versions(newest.Name) {
				if v.Superseded() != (i > 0) {
					t.Errorf("%s/%s version %d: superseded is %t", f.Name, v.Name, v.Version, v.Superseded())
				}
				if err := v.CheckProvable(); errors.Is(err, ErrMinVersion) != (i > 0) {
					t.Errorf("%s/%s version %d, to prove: %v", f.Name, v.Name, v.Version, err)
				}
				for minimum, refused := range map[uint32]bool{0: i > 0, v.Version: false, NewestVersion(): i > 0, NewestVersion() + 1: true} {
					if err := v.CheckMinVersion(minimum); errors.Is(err, ErrMinVersion) != refused {
						t.Errorf("%s/%s version %d, minimum %d: %v", f.Name, v.Name, v.Version, minimum, err)
					}
				}
			}
		}
	}
}

func TestFamilyOf(t *testing.T) {
	for _, f := range Families() {
		w := smallWitness(t, &f, circuittest.FixtureOf(f.Name).Samples[0])
		text := string(w.JSON())
		commented, spaced := "// exported today\n"+text, strings.Replace(text, `"format": `, "\"format\":\u00a0", 1)
		for _, file := range []string{string(w.Binary()), text, "\xef\xbb\xbf" + text, text[:len(text)/2], commented, spaced} {
			if got, err := FamilyOf([]byte(file)); err != nil || got.Name != f.Name {
				t.Errorf("%s, %.30q: %v", f.Name, file, err)
			}
		}
		for file, want := range map[string]string{commented: "line 1: JSON has no comments", spaced: "line 2: found a non-breaking space"} {
			if _, err := f.Decode([]byte(file)); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want %q", f.Name, err, want)
			}
		}
	}
	for _, file := range []string{"", "RPPPROOF", "{}", `{"format":"rpp-load-1"}`} {
		if _, err := FamilyOf([]byte(file)); !errors.Is(err, ErrNoFamily) {
			t.Errorf("%q: %v", file, err)
		}
	}
}

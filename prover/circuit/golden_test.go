package circuit

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/field"
)

var update = flag.Bool("update", false, "write the golden files anew")

// The traces of a witness are fixed, cell by cell: a proof's bytes follow from them. The golden
// file has a digest for each variant in each version.
func TestTracesAreFixed(t *testing.T) {
	const file = "testdata/traces.sha256"
	b, err := os.ReadFile(file)
	if err != nil && !*update {
		t.Fatal(err)
	}
	golden := strings.Split(strings.TrimSpace(string(b)), "\n")
	var lines []string
	for _, f := range Families() {
		for _, newest := range f.Variants {
			if testing.Short() && newest.Capacity > 64 {
				continue
			}
			w, err := f.SampleOf(SampleOptions{Variant: newest.Name, Size: newest.Capacity, Seed: 7})
			if err != nil {
				t.Fatalf("%s/%s: %v", f.Name, newest.Name, err)
			}
			for _, v := range f.Versions(newest.Name) {
				lines = append(lines, fmt.Sprintf("%s  %s/%s/%d", digestTraces(t, v, w), v.Family, v.Name, v.Version))
			}
		}
	}
	if *update {
		if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	for _, line := range lines {
		if !slices.Contains(golden, line) {
			t.Errorf("other traces than in %s: %s", file, line)
		}
	}
}

func digestTraces(t *testing.T, v *Variant, w Witness) string {
	w, err := v.Take(w)
	if err != nil {
		t.Fatal(err)
	}
	traces, publics, err := w.Traces()
	if err != nil {
		t.Fatalf("%s/%s/%d: %v", v.Family, v.Name, v.Version, err)
	}
	h := sha256.New()
	write := func(values []field.Elem) {
		h.Write(field.Bytes(values))
	}
	for i, m := range traces {
		fmt.Fprintf(h, "%d %d %d\n", m.Width, m.Height(), len(publics[i]))
		write(publics[i])
		write(m.Values)
		m.Put()
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}

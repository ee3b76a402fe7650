package circuit

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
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
				digest := digestTraces(t, v, w, 0, false)
				lines = append(lines, fmt.Sprintf("%s  %s/%s/%d", digest, v.Family, v.Name, v.Version))
				if !v.Superseded() && digestTraces(t, v, w, 64, true) != digest {
					t.Errorf("%s/%s: the traces are different with 64 threads and deferred permutations", v.Family, v.Name)
				}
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

// digestTraces makes the traces on so many threads, or on all cores for 0. It completes those that are deferred.
func digestTraces(t *testing.T, v *Variant, w Witness, threads int, deferring bool) string {
	var tracer gadget.Tracer
	if threads > 0 {
		tracer.Loop = device.NewCPU(threads).For
	}
	var deferred atomic.Int32
	if deferring {
		tracer.Defer = func(trace matrix.Matrix, rest *matrix.Deferred) {
			deferred.Add(1)
			rest.Complete(trace, tracer.Loop)
			rest.Given.Put()
		}
	}
	w, err := v.Take(w)
	if err != nil {
		t.Fatal(err)
	}
	traces, publics, err := TracesOn(w, tracer)
	if err != nil {
		t.Fatalf("%s/%s/%d: %v", v.Family, v.Name, v.Version, err)
	}
	if deferring && deferred.Load() == 0 {
		t.Errorf("%s/%s: no table was deferred", v.Family, v.Name)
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

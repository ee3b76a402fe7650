package circuit

import (
	"reflect"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// Public values made without a trace are those that the trace has.
func TestPublicsAreTheTraces(t *testing.T) {
	testenv.Long(t)
	for _, f := range Families() {
		for seed := range uint64(3) {
			w, err := fullSample(&f, 10+seed)
			if err != nil {
				t.Fatal(err)
			}
			got, err := w.Publics()
			if err != nil {
				t.Fatal(err)
			}
			_, want, err := w.Traces()
			if err != nil {
				t.Fatal(err)
			}
			if len(got) != len(want) {
				t.Fatalf("%s: %d tables, want %d", f.Name, len(got), len(want))
			}
			for i := range want {
				if len(got[i])+len(want[i]) > 0 && !reflect.DeepEqual(got[i], want[i]) {
					t.Errorf("%s, seed %d, table %d: %v, want %v", f.Name, 10+seed, i, got[i], want[i])
				}
			}
		}
	}
}

type sampleName struct {
	family string
	seed   uint64
}

var fullSamples = map[sampleName]Witness{}

// fullSample is shared by tests that neither change it nor run side by side: signing takes seconds.
func fullSample(f *Family, seed uint64) (w Witness, err error) {
	name := sampleName{f.Name, seed}
	if fullSamples[name] == nil {
		fullSamples[name], err = f.Sample(f.DefaultSize, seed)
	}
	return fullSamples[name], err
}

package circuittest_test

import (
	"errors"
	"fmt"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/verifier"
)

func init() { testenv.UseRecordedNonces() }

// TestForgedClaims shows each false claim about a quorum that a liar has made a proof of, and
// why the verifier refuses it. `make test-manipulation` runs it; TestNeverProvable tries those
// of all families.
func TestForgedClaims(t *testing.T) {
	testenv.Gate(t, "test-manipulation")
	family, err := circuit.ByName(consensus.Family)
	if err != nil {
		t.Fatal(err)
	}
	f := trialOf(t, family)
	in := f.instance(t, f.samples[0])
	if err := proveAnyway(t, keyOf(t, in.circuit), in.traces, in.publics); err != nil {
		t.Fatalf("the honest quorum: %v", err)
	}
	fmt.Printf("claims about quorums, with all that follows from them computed anew\n  accepted %-26s the honest one\n", "")
	keys := map[string]*stark.Key{}
	for _, c := range f.cases() {
		k := keys[c.Variant]
		if k == nil {
			k = quickKey(t, family, c.Variant)
			defer k.Release()
			keys[c.Variant] = k
		}
		err := proveAnyway(t, k, c.Traces, c.Publics)
		var refused *verifier.Error
		if !errors.As(err, &refused) {
			t.Errorf("%s: %s: %v, want it refused", c.Breaks, c.Name, err)
			continue
		}
		fmt.Printf("  refused  %-26s %s: %s\n", refused.Code, c.Breaks, c.Name)
	}
}

package family

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system/soundness"
)

var update = flag.Bool("update", false, "write the golden files anew")

// The proof of a witness is fixed, byte for byte, whatever kernels make it: for every variant,
// with both trees. Portable kernels make the small ones only.
func TestProofsAreFixed(t *testing.T) {
	const file = "testdata/proofs.sha256"
	b, err := os.ReadFile(file)
	if err != nil && !*update {
		t.Fatal(err)
	}
	// The proofs reuse each other's buffers, as in a worker's device, which saves page faults.
	memory.Keep(1 << 30)
	defer memory.Trim()
	defer memory.Keep(0)
	on := uint64(chain)
	golden := strings.Split(strings.TrimSpace(string(b)), "\n")
	var lines []string
	for _, f := range circuit.Families() {
		for _, newest := range f.Variants {
			if newest.Cells() > 1<<20 && (testing.Short() || kernels.Active() == kernels.Portable) {
				continue
			}
			size, err := f.SampleSize(newest.Name)
			if err != nil {
				t.Fatal(err)
			}
			w, err := f.SampleOf(circuit.SampleOptions{Variant: newest.Name, Size: size, Seed: 7, Chain: &on})
			if err != nil {
				t.Fatalf("%s/%s: %v", f.Name, newest.Name, err)
			}
			for _, hash := range []merkle.Kind{merkle.Poseidon2, merkle.Keccak} {
				lines = append(lines, fixed(t, &newest, w, hash))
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
			t.Errorf("another proof than in %s: %s", file, line)
		}
	}
}

// fixed proves w, and gives the golden line of the proof.
func fixed(t *testing.T, v *circuit.Variant, w circuit.Witness, hash merkle.Kind) string {
	w, err := v.Take(w)
	if err != nil {
		t.Fatal(err)
	}
	profile, err := soundness.ProfileByName("fast")
	if err != nil {
		t.Fatal(err)
	}
	keys := &Keys{}
	if keys.VK, err = derive.Verifying(v, profile, hash, cpu); err != nil {
		t.Fatal(err)
	}
	if keys.PK, err = derive.Proving(keys.VK, v.Circuit(), chain, cpu); err != nil {
		t.Fatal(err)
	}
	defer keys.Release()
	m, err := (&Prepared{Variant: v, Witness: w}).Prove(keys, chain, onCPU)
	if err != nil {
		t.Fatalf("%s/%s/%d: %v", v.Family, v.Name, v.Version, err)
	}
	return fmt.Sprintf("%x  %s/%s/%d %s", sha256.Sum256(m.File.Encode()), v.Family, v.Name, v.Version, hash)
}

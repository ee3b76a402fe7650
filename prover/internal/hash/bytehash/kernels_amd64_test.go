package bytehash

import (
	"os"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/kernels"
)

// withEachSHA256 runs f with every kernel of SHA-256 that the active set has on this CPU.
func withEachSHA256(f func(suffix string)) {
	f("")
	if SHA256.kernel(Batch) == sha256Extension {
		hasExtension = false
		defer func() { hasExtension = true }()
		f("-without-sha-ni")
	}
}

func TestVectorSetsUseKernels(t *testing.T) {
	defer kernels.Use(kernels.Active())
	wantSHA256 := sha256Vector
	if hasExtension {
		wantSHA256 = sha256Extension
	}
	for _, set := range []kernels.Set{kernels.AVX2, kernels.AVX512} {
		kernels.Use(set)
		for _, n := range []int{Batch, wideBatch - 1, wideBatch} {
			wantBLAKE3 := blake3Vector
			if set == kernels.AVX512 && n == wideBatch {
				wantBLAKE3 = blake3Wide
			}
			if SHA256.kernel(n) != wantSHA256 || BLAKE3.kernel(n) != wantBLAKE3 {
				t.Errorf("%s selects the kernels %d and %d for %d messages", set, SHA256.kernel(n), BLAKE3.kernel(n), n)
			}
		}
	}
}

// Linux detects SHA-NI independently. Other systems have no such file.
func TestExtensionIsDetected(t *testing.T) {
	info, err := os.ReadFile("/proc/cpuinfo")
	flags := strings.Fields(string(info))
	if want := slices.Contains(flags, "sha_ni") && slices.Contains(kernels.Supported(), kernels.AVX2); err == nil && hasExtension != want {
		t.Errorf("SHA-NI is detected: %v, want %v", hasExtension, want)
	}
}

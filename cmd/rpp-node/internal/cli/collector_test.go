package cli

import "testing"

func TestHeapOfANodeStaysNearItsAim(t *testing.T) {
	for liveMiB, wantMiB := range map[int64]int64{0: 0, 50: 100, 640: 1280, 800: 1280, 1000: 1280, 1500: 1800} {
		if got := liveMiB + liveMiB*int64(gcPercentFor(liveMiB<<20))/100; got != wantMiB {
			t.Errorf("%d MiB of live data may grow to %d MiB, want %d", liveMiB, got, wantMiB)
		}
	}
}

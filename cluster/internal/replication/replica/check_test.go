package replica

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/state/fsm"
)

// damagedVoter has so many witnesses of live jobs, and the last byte of each file is wrong.
func damagedVoter(t *testing.T, count, size int) *voter {
	v := finalised(t, 1<<30)
	v.Logger, v.KeysChanged = slog.New(slog.DiscardHandler), func() {}
	for i := range count {
		d, witness := blob(byte(i), size)
		v.check(v.StoreWitness(d, witness))
		v.commit(&fsm.SubmitJob{
			Tenant: "a", IdempotencyKey: d.String(), Statement: fsm.Statement{Spec: d[:], VariantID: variant, WitnessDigest: d, WitnessBytes: uint64(size)},
		})
	}
	files, err := filepath.Glob(filepath.Join(v.dir, "files", "*.chunks"))
	v.check(err)
	for _, name := range files {
		b, err := os.ReadFile(name)
		v.check(err)
		b[len(b)-1] ^= 1
		v.check(os.WriteFile(name, b, 0o600))
	}
	return v
}

func (v *voter) checkFor(d time.Duration) {
	ctx, cancel := context.WithTimeout(v.t.Context(), d+time.Second)
	defer cancel()
	v.CheckLoop(ctx)
}

func TestCheckContinuesAfterRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := damagedVoter(t, 40, 64<<10)
		for run := 1; run <= 6; run++ {
			v.checkFor(10 * time.Minute)
			if left := v.Artifacts.Usage().HeldBytes; (left == 0) != (run == 6) {
				t.Errorf("after %d runs of 10 minutes, %d damaged bytes are left", run, left)
			}
		}
		if !v.Inventory.swapStale(false) {
			t.Error("the check has not asked for a repair")
		}
	})
}

func TestCheckReadsSlowly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 2 * smallStepBytes
		v := finalised(t, 1<<30)
		d, witness := blob(0, size)
		v.check(v.StoreWitness(d, witness))
		v.commit(&fsm.SubmitJob{Tenant: "a", IdempotencyKey: "key", Statement: fsm.Statement{Spec: d[:], VariantID: variant, WitnessDigest: d, WitnessBytes: size}})
		began, sector := time.Now(), sectorOf([32]byte(d))
		next, err := v.checkStep(t.Context(), sector)
		v.check(err)
		if took := time.Since(began); took != size*time.Second/checkBytesPerSecond || next != (sector+1)%checkSectors {
			t.Errorf("the step took %s, and went from sector %d to %d", took, sector, next)
		}
	})
}

package local

import (
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/driver"
)

// Each case has its own cluster, because the rates that the scheduler learns from a job decide whether it splits the next.
func TestRegisteredProofIsShared(t *testing.T) {
	t.Parallel()
	split := func(t *testing.T, g golden) (coordinator *rppv1.Span) {
		ctx, w := start(t, 1, 2, splitting)
		w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
		acme := w.validator(ctx, t, "acme")
		job, file, err := circuitProof(ctx, acme, g.CircuitRequest)
		if err != nil {
			t.Fatal(err)
		}
		g.check(t, file)
		leases := spansOf(ctx, t, acme, job.Id, "lease")
		if len(leases) < 2 || leases[0].Name != "conduct" {
			t.Fatalf("not shared: %v", leases)
		}
		return leases[0]
	}
	t.Run("a golden circuit, whose tables are too short for shards", func(t *testing.T) {
		all := goldens(t)
		i := slices.IndexFunc(all, func(g golden) bool { return driver.Splittable(g.system(t)) })
		if i < 0 {
			t.Fatal("no golden circuit can be split")
		}
		split(t, all[i])
	})
	t.Run("a tall circuit", func(t *testing.T) {
		if coordinator := split(t, squares(t, 14, 1, 20)); coordinator.RowsExtended == 0 {
			t.Errorf("no shard was computed: %v", coordinator)
		}
	})
}

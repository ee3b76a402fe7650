package local

import (
	"slices"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/fri"
)

// Each case has its own cluster, because the rates that the scheduler learns from a job decide whether it splits the next.
func TestRegisteredProofIsShared(t *testing.T) {
	t.Parallel()
	prove := func(t *testing.T, workers int, r caller.CircuitRequest) (leases []*rppv1.Span, file []byte) {
		ctx, w := start(t, 1, workers, splitting)
		w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
		acme := w.validator(ctx, t, "acme")
		job, file, err := circuitProof(ctx, acme, r)
		if err != nil {
			t.Fatal(err)
		}
		hedge := func(s *rppv1.Span) bool { return strings.Contains(s.Reason, "a second attempt") } // A busy machine causes hedges.
		return slices.DeleteFunc(spansOf(ctx, t, acme, job.Id, "lease"), hedge), file
	}
	t.Run("tables that are too short for shards stay whole", func(t *testing.T) {
		if leases, _ := prove(t, 2, goldens(t)[0].CircuitRequest); len(leases) != 1 || !strings.Contains(leases[0].Reason, "repeated work") {
			t.Errorf("leases: %v", leases)
		}
	})
	for _, hash := range []merkle.Kind{merkle.Poseidon2, merkle.SHA256, merkle.BLAKE3} {
		t.Run("a tall circuit with "+hash.String(), func(t *testing.T) {
			g := squaresUnder(t, hash, 14, 1, fri.Params{LogBlowup: 4, MaxLogArity: 2, NumQueries: 20})
			leases, file := prove(t, 2, g.CircuitRequest)
			if g.check(t, file); len(leases) != 2 || leases[0].Name != "conduct" || leases[0].RowsExtended == 0 {
				t.Errorf("not shared: %v", leases)
			}
		})
	}
}

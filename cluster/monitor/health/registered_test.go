package health

import (
	"testing"
	"time"
)

// A tenant chooses how slow or large its own circuit is, and the names in its errors are private.
func TestRegisteredCircuitsUseNoBudget(t *testing.T) {
	for family, judged := range map[string]bool{"registered": false, "pruning": true} {
		tracker := newFixture(asOperator).tracker
		for range windowCountMin {
			tracker.ProofFailed(family, "out-of-memory", `table "private"`)
			tracker.Verified(family, time.Hour, "")
		}
		b := tracker.report(BackendFacts{})
		if b.ProverSLA.Healthy == judged || b.VerifierSLA.Healthy == judged || (b.Prover.LastError != nil) != judged {
			t.Errorf("%s: prover %+v, verifier %+v, last error %v", family, b.ProverSLA, b.VerifierSLA, b.Prover.LastError)
		}
		if b.Prover.FailedProofs != windowCountMin || b.Verifier.Accepted != windowCountMin {
			t.Errorf("%s: %d failures and %d verifications were counted", family, b.Prover.FailedProofs, b.Verifier.Accepted)
		}
	}
}

package replica

import (
	"testing"

	"rpp-node/prover/container"
)

func TestRegisteredJobsReserveTheirLargestProof(t *testing.T) {
	if got, want := owedBytes(5, 2), int64(3<<20+2*container.MaxRegisteredBytes); got != want {
		t.Errorf("%d bytes are reserved, want %d", got, want)
	}
}

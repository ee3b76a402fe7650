package jobs

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/test/memorytable"
)

func TestCopyToAVoterEndsSoonAfterItsSubmission(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		call, answer := context.WithTimeout(t.Context(), time.Hour)
		defer answer()
		storing, cancel := new(lateCopies).outlastCall(t.Context(), call, lateCopyBytes, nil)
		defer cancel()
		<-storing.Done()
		if took := time.Since(began); took != time.Hour+30*time.Second {
			t.Errorf("the submission took an hour, and the copy has ended after %s", took)
		}
	})
}

func TestFrozenVoterKeepsFewWitnessesInMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const witnessBytes = 16 << 20
		var late lateCopies
		answered, answer := context.WithCancel(t.Context())
		answer()
		heldBytes := func(pressure *share.Pressure) (held int64) {
			var copies []context.Context
			for range 100 {
				storing, cancel := late.outlastCall(t.Context(), answered, witnessBytes, pressure)
				defer cancel()
				copies = append(copies, storing)
			}
			time.Sleep(time.Second)
			for _, storing := range copies {
				if storing.Err() == nil {
					held += witnessBytes
				}
			}
			time.Sleep(lateCopyTime)
			return held
		}
		first, second := heldBytes(nil), heldBytes(nil)
		if first == 0 || second != first {
			t.Errorf("copies of %d bytes continue at first, and of %d bytes later", first, second)
		}
		memorytable.Check(t, "witnesses for a slow voter", first, heldBytes(memorytable.Shortage()))
	})
}

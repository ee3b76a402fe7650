package workerstate

import "testing"

func TestPausesAreBounded(t *testing.T) {
	var highDraw, lowDraw State
	for n := range 100 {
		if low, high := lowDraw.SessionEnded(0), highDraw.SessionEnded(1); low < reconnectDelayMin/2 || high > ReconnectDelayMax || high != 2*low {
			t.Errorf("after %d failures: %v to %v", n, low, high)
		}
	}
}

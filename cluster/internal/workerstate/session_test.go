package workerstate

import "testing"

func TestPausesAreBounded(t *testing.T) {
	var highDraw, lowDraw State
	for n := range 100 {
		if low, high := lowDraw.Broken(0), highDraw.Broken(1); low < pauseMin/2 || high > PauseMax || high != 2*low {
			t.Errorf("after %d failures: %v to %v", n, low, high)
		}
	}
}

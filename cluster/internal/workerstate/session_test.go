package workerstate

import "testing"

func TestPausesAreBounded(t *testing.T) {
	var unlucky, lucky State
	for n := range 100 {
		if low, high := lucky.Broken(0), unlucky.Broken(1); low < pauseMin/2 || high > PauseMax || high != 2*low {
			t.Errorf("after %d failures: %v to %v", n, low, high)
		}
	}
}

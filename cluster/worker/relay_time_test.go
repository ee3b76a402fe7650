package worker

import (
	"errors"
	"testing"
	"time"
)

func TestLaterMeasurementsCorrectTheRelayTime(t *testing.T) {
	// The first measurement is disturbed, the third fails, and the fifth is disturbed again.
	results := []float64{20, 2, 0, 3, 30, 3}
	bubbleWith(t, func(c *Config) {
		c.MeasureRelayTime = func() (nanos float64, err error) {
			if nanos, results = results[0], results[1:]; nanos == 0 {
				err = errors.New("no sockets")
			}
			return nanos, err
		}
	}, func(r *rig) {
		c, hello := r.accept()
		if hello.RelayNsPerByte != 20 {
			t.Errorf("the hello reports %g ns", hello.RelayNsPerByte)
		}
		r.welcome(c)
		time.Sleep(relayPauseMin / 2)
		for i, want := range []float64{2, 2, 3, 3} {
			time.Sleep(relayPauseMin << i)
			c.set(func() {
				if got := c.beats[len(c.beats)-1].RelayNsPerByte; got != want {
					t.Errorf("after measurement %d, the heartbeat reports %g ns instead of %g", i+2, got, want)
				}
			})
		}
	})
}

package worker

import (
	"context"
	"testing"
	"time"

	"rpp-node/cluster/worker/device"
)

// slowSamples is a device whose samples take an hour. It gives up on the family "hang".
type slowSamples struct{ Device }

func (slowSamples) Calibrate(ctx context.Context, family string) (float64, error) {
	select {
	case <-time.After(time.Hour):
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	if family == "hang" {
		return 0, &device.Error{Outcome: device.TimeLimit}
	}
	return 5, nil
}

func TestCalibrationEndsOnlyWhenTheDeviceGivesUp(t *testing.T) {
	bubbleWith(t, func(c *Config) {
		c.Devices[0] = slowSamples{c.Devices[0]}
		c.Families = []string{"pruning", "hang", "state"}
	}, func(r *rig) {
		time.Sleep(2*time.Hour - time.Millisecond)
		if _, h := r.accept(); len(h.Devices[0].Rates) != 1 || h.Devices[0].Rates["pruning"] != 5 {
			t.Errorf("rates %v", h.Devices[0].Rates)
		}
	})
}

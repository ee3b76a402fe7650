package node

import (
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/prover/registered"
)

// The costliest job must be able to finish on one core with the default configuration.
func TestTimeLimitCoversTheLimitOnWork(t *testing.T) {
	const (
		mispredicted = 2 // the count of work, and the luck of grinding
		repeated     = 3 // a job without a valid proof is proved, checked row by row, and proved again
		slowed       = 2 // a core that is slower, or shared
	)
	c := schedulerConfig(&self.Self{Config: config.Default()})
	if need := mispredicted * repeated * slowed * registered.MaxWorkNanoseconds * time.Nanosecond; c.CircuitTimeLimit < need {
		t.Errorf("the time limit is %s, but a job may need %s", c.CircuitTimeLimit, need.Round(time.Second))
	}
}

package leaderstate

import (
	"encoding/binary"
	"testing"

	"rpp-node/cluster/fsm"
)

func TestAttemptsForgetTheOldest(t *testing.T) {
	id := func(n int) (id fsm.JobID) {
		binary.LittleEndian.PutUint64(id[:], uint64(n))
		return id
	}
	var a attempts
	for n := range attemptsMax + 3 {
		a.add(id(n), n)
	}
	a.add(id(5), 1) // revived, and ended again
	if len(a.of) != attemptsMax || a.of[id(2)] != 0 || a.of[id(3)] != 3 || a.of[id(5)] != 1 || a.of[id(attemptsMax+2)] != attemptsMax+2 {
		t.Errorf("%d jobs: %d %d %d", len(a.of), a.of[id(2)], a.of[id(3)], a.of[id(5)])
	}
}

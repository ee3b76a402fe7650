package scheduler

import (
	"testing"
	"time"
)

func TestGroupLetsShortGapsPassAfterVainJoins(t *testing.T) {
	l := newFleet(t, 2, nil)
	l.step(lengthy(1, "t"))
	for range 10 {
		l.step(whole(2, State, 12*time.Second))
		l.pass(12 * time.Second)
		l.prove(2)
		l.pass(8 * time.Second)
	}
	if joins := l.View().Counters.Joins; joins != vainJoinsMax {
		t.Errorf("%d joins, want %d", joins, vainJoinsMax)
	}
	l.pass(5 * time.Second)
	l.wantMembers(1, 2)
}

package reporting_test

import (
	"crypto/rand"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
)

func TestTwins(t *testing.T) {
	at := time.UnixMilli(1_700_000_000_000)
	run := func(after time.Duration) reporting.Instance {
		i, err := reporting.NewInstance(at.Add(after), rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		return i
	}
	first, second, third := run(0), run(time.Second), run(2*time.Second)
	id := fsm.NodeID{1}

	// Started again: at once taken, and sure when the former run would have spoken.
	var w reporting.Clones
	for _, s := range []struct {
		i    reporting.Instance
		at   time.Duration
		sure bool
	}{{first, 0, true}, {first, 2, true}, {second, 3, false}, {second, 5, false}, {second, 7, true}, {third, 60, true}} {
		if sure, err := w.Observe(id, s.i, at.Add(s.at*time.Second)); err != nil || sure != s.sure {
			t.Errorf("after %d s: %t, %v, want %t", s.at, sure, err, s.sure)
		}
	}

	// Two at the same time, heard in either order: the later one is told.
	for _, order := range [][]reporting.Instance{{first, second, first, second, first}, {second, first, second, first, second}} {
		var w reporting.Clones
		refused := map[reporting.Instance]int{}
		for k, i := range order {
			if _, err := w.Observe(id, i, at.Add(time.Duration(k)*time.Second)); fault.Is(err, fault.CodeTwin) {
				refused[i]++
			}
		}
		if refused[first] != 0 || refused[second] == 0 {
			t.Errorf("the first was refused %d times, the second %d times", refused[first], refused[second])
		}
	}
}

//go:build linux

package process

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv/paired"
)

// containment has the times of one drill.
type containment struct {
	took     time.Duration // from typing 'incident contain' until the family was frozen
	ordinary time.Duration // of a command that lists one job, under the same load
}

// TestMeasureContainment records how long 'incident contain' needs to freeze a family under load.
func TestMeasureContainment(t *testing.T) {
	paired.Only(t)
	needSandbox(t)
	o := newOperator(t)
	o.found()
	for drill := range paired.Count(t) {
		c, err := o.contain(fmt.Sprint("drill-", drill))
		if err != nil {
			t.Fatal(err)
		}
		paired.Record(t, "frozen", c.took.Seconds())
		paired.Record(t, "over-command", float64(c.took)/float64(c.ordinary))
	}
}

// contain freezes a family while a client submits, and lifts the freeze. No proof may be released in between.
func (o *operator) contain(id string) (c containment, err error) {
	began := time.Now().UnixMilli()
	submit := fmt.Sprintf("rpp-node witness sample --family pruning --size 2048 --seed $((%d+i++)) -o drill.json --overwrite && "+
		"rpp-node submit --family pruning --witness drill.json --as me", began)
	// The worker has just been restarted: the first may find none. The last is refused.
	over := make(chan error, 1)
	go func() {
		over <- o.does("i=0; until "+submit+"; do sleep 0.1; done; while "+submit+"; do :; done", nil)
	}()
	if _, err := o.released(began, false); err != nil {
		return c, err
	}
	asked := time.Now()
	if err := o.does("rpp-node jobs list --family pruning --limit 1 --json --as me", nil); err != nil {
		return c, err
	}
	c.ordinary = time.Since(asked)
	var contained struct {
		Incident struct {
			AtMS int64 `json:"at_ms"`
		}
	}
	since, typed := time.UnixMilli(began).UTC().Format(time.RFC3339), time.Now().UnixMilli()
	if err := o.does("rpp-node incident contain --family pruning --since "+since+" --id "+id+" --json --data /var/lib/rpp", &contained); err != nil {
		return c, err
	}
	if err := <-over; err != nil {
		return c, err
	}
	lifted := time.Now().UnixMilli()
	if err := o.does("rpp-node incident lift "+id+" --data /var/lib/rpp", nil); err != nil {
		return c, err
	}
	all, err := o.released(began, true) // what waited goes on
	if err != nil {
		return c, err
	}
	for _, at := range all {
		if at > contained.Incident.AtMS && at < lifted {
			return c, fmt.Errorf("a proof was released %d ms after its family was frozen", at-contained.Incident.AtMS)
		}
	}
	c.took = time.Duration(contained.Incident.AtMS-typed) * time.Millisecond
	return c, nil
}

// released waits until a pruning job that was accepted from then on is released, or all of them,
// and says when each was.
func (o *operator) released(since int64, every bool) (at []int64, err error) {
	waiting := 0
	for until := time.Now().Add(waitTimeout); time.Now().Before(until); time.Sleep(50 * time.Millisecond) {
		var list []struct {
			State      string
			AcceptedMS int64 `json:"accepted_ms"`
			FinishedMS int64 `json:"finished_ms"`
		}
		if err := o.does("rpp-node jobs list --family pruning --limit 1000 --json --as me", &list); err != nil {
			return nil, err
		}
		at, waiting = at[:0], 0
		for _, j := range list {
			switch {
			case j.AcceptedMS < since:
			case j.State == "released":
				at = append(at, j.FinishedMS)
			default:
				waiting++
			}
		}
		if len(at) > 0 && (waiting == 0 || !every) {
			return at, nil
		}
	}
	return nil, fmt.Errorf("%d jobs are released, %d are not", len(at), waiting)
}

// does runs a command on the first machine, and reads the JSON that it prints into to if that is
// not nil.
func (o *operator) does(line string, to any) error {
	out, err := o.machines["a"].run(o.ctx, line)
	if err != nil {
		return fmt.Errorf("%s: %w: %s", line, err, out)
	}
	if to == nil {
		return nil
	}
	return json.Unmarshal([]byte(out), to)
}

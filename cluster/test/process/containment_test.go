//go:build linux

package process

import (
	"encoding/json"
	"fmt"
	"time"
)

// contain freezes a family while a client submits, and lifts the freeze. No proof may be released in between.
func (o *operator) contain(id string) error {
	began := time.Now().UnixMilli()
	submit := fmt.Sprintf("rpp-node witness sample --family pruning --size 2048 --seed $((%d+i++)) -o drill.json --overwrite && "+
		"rpp-node submit --family pruning --witness drill.json --as me", began)
	// The worker has just been restarted: the first may find none. The last is refused.
	over := make(chan error, 1)
	go func() {
		over <- o.does("i=0; until "+submit+"; do sleep 0.1; done; while "+submit+"; do :; done", nil)
	}()
	if _, err := o.released(began, false); err != nil {
		return err
	}
	var contained struct {
		Incident struct {
			AtMS int64 `json:"at_ms"`
		}
	}
	since := time.UnixMilli(began).UTC().Format(time.RFC3339)
	if err := o.does("rpp-node incident contain --family pruning --since "+since+" --id "+id+" --json --data /var/lib/rpp", &contained); err != nil {
		return err
	}
	if err := <-over; err != nil {
		return err
	}
	lifted := time.Now().UnixMilli()
	if err := o.does("rpp-node incident lift "+id+" --data /var/lib/rpp", nil); err != nil {
		return err
	}
	all, err := o.released(began, true) // what waited goes on
	if err != nil {
		return err
	}
	for _, at := range all {
		if at > contained.Incident.AtMS && at < lifted {
			return fmt.Errorf("a proof was released %d ms after its family was frozen", at-contained.Incident.AtMS)
		}
	}
	return nil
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

package reporting

import (
	"bytes"
	"encoding/binary"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// Instance identifies one run of a node. It consists of the start time, random bytes, and a last byte that is zero
// unless a leader of 0.9.0 has refused the run (see claim).
type Instance [16]byte

// NewInstance returns the Instance of a run that started at began.
func NewInstance(began time.Time, random io.Reader) (i Instance, err error) {
	binary.BigEndian.PutUint64(i[:8], uint64(began.UnixMilli()))
	_, err = io.ReadFull(random, i[8:len(i)-1])
	return i, err
}

func (i Instance) original() Instance {
	i[len(i)-1] = 0
	return i
}

// Clones detects processes that run with the same node identity, from copies of one disk. The process that started
// later must stop.
//
// The order of reports proves nothing, because the kernel may deliver a report long after its process has died. The
// leader therefore tells the earlier instance the ID of the later instance. Only a process that is still running can
// repeat that ID in its next report.
type Clones struct {
	mu  sync.Mutex
	all map[fsm.NodeID][]run // guarded by mu; the run that has reported most recently comes first
}

// run is what the leader knows about one instance of a node.
type run struct {
	instance   Instance
	reportedAt time.Time
	isClone    bool // it must stop
	// returns counts how often an earlier instance of 0.9.0 has reported directly after this instance. That release
	// repeats no ID, so this weaker evidence must do.
	returns int
}

// Keep forgets every node for which wanted returns false.
func (t *Clones) Keep(wanted func(fsm.NodeID) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.all, func(id fsm.NodeID, _ []run) bool { return !wanted(id) })
}

// Observe records a report from instance i of a node, which has repeated the ID echo. It returns an error if that
// instance must stop, and otherwise the ID that the instance is to repeat, or zero. sure is false while another
// instance may still be running, and the node's address is then uncertain.
func (t *Clones) Observe(id fsm.NodeID, i Instance, echo []byte, now time.Time) (later Instance, sure bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	runs, own := t.all[id], run{instance: i}
	if at := slices.IndexFunc(runs, func(r run) bool { return r.instance == i }); at >= 0 {
		own = runs[at]
	}
	if own.isClone {
		return later, false, twinError(id)
	}
	own.reportedAt = now
	next := []run{own}
	sure = true
	for at, other := range runs {
		if other.instance == i {
			continue
		}
		if bytes.Compare(other.instance[:], i[:]) > 0 {
			if len(echo) == 0 && at == 0 {
				other.returns++
			}
			other.isClone = other.isClone || bytes.Equal(echo, other.instance[:]) || other.returns >= returnsMax
			if !other.isClone && later == (Instance{}) {
				later = other.instance
			}
		}
		sure = sure && (other.isClone || now.Sub(other.reportedAt) > 2*Interval)
		next = append(next, other)
	}
	if t.all == nil {
		t.all = map[fsm.NodeID][]run{}
	}
	t.all[id] = next[:min(len(next), runsMax)]
	return later, sure, nil
}

func twinError(id fsm.NodeID) error {
	return fault.New(fault.CodeTwin, "another process is already running as node %s, from a copy of the same data directory", id)
}

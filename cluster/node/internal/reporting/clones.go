package reporting

import (
	"bytes"
	"encoding/binary"
	"io"
	"maps"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// Instance identifies one run of a node. It consists of the start time and random bytes.
type Instance [16]byte

// NewInstance returns the Instance of a run that started at began.
func NewInstance(began time.Time, random io.Reader) (i Instance, err error) {
	binary.BigEndian.PutUint64(i[:8], uint64(began.UnixMilli()))
	_, err = io.ReadFull(random, i[8:])
	return i, err
}

// Clones detects processes that run with the same node identity, from copies of one disk. After a restart, a
// node's previous instance never reports again. So if two instances alternate, both are running, and the instance
// that started later must stop.
type Clones struct {
	mu  sync.Mutex
	all map[fsm.NodeID]*runs // guarded by mu
}

// runs holds the latest instances of one node. others is when an instance other than last most recently reported,
// and wrong is the instance that must stop.
type runs struct {
	last, before Instance
	lastAt       time.Time
	others       time.Time
	wrong        Instance
}

// Keep forgets every node for which wanted returns false.
func (t *Clones) Keep(wanted func(fsm.NodeID) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.all, func(id fsm.NodeID, _ *runs) bool { return !wanted(id) })
}

// Observe records a report from instance i of a node. It returns an error if that instance must stop. sure is
// false while another instance may still be running, and the node's address is then uncertain.
func (t *Clones) Observe(id fsm.NodeID, i Instance, now time.Time) (sure bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.all == nil {
		t.all = map[fsm.NodeID]*runs{}
	}
	r := t.all[id]
	if r == nil {
		r = &runs{last: i}
		t.all[id] = r
	}
	if i != r.last && i != r.wrong {
		if i == r.before { // the earlier instance is still running beside its successor
			r.wrong = i
			if bytes.Compare(r.last[:], i[:]) > 0 {
				r.wrong = r.last
			}
		}
		if i != r.wrong {
			r.before, r.last, r.others = r.last, i, r.lastAt
		}
	}
	if i == r.wrong {
		return false, fault.New(fault.CodeTwin, "another process is already running as node %s, from a copy of the same data directory", id)
	}
	r.lastAt = now
	return now.Sub(r.others) > 2*Interval || r.before == r.wrong, nil
}

package reports

import (
	"bytes"
	"encoding/binary"
	"io"
	"maps"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
)

// Instance names one run of a node: when it began, and chance.
type Instance [16]byte

func NewInstance(began time.Time, random io.Reader) (i Instance, err error) {
	binary.BigEndian.PutUint64(i[:8], uint64(began.UnixMilli()))
	_, err = io.ReadFull(random, i[8:])
	return i, err
}

// Clones tell apart the processes that run with one node's identity, from copies of one disk. A
// node that was started again is never heard of as it was before; if two take turns, both are
// alive, and the one that began later is in the wrong.
type Clones struct {
	mu  sync.Mutex
	all map[fsm.NodeID]*runs // guarded by mu
}

// runs are the latest of a node. others is when another one than the last spoke.
type runs struct {
	last, before Instance
	lastAt       time.Time
	others       time.Time
	wrong        Instance
}

// Keep forgets the nodes that are not wanted.
func (t *Clones) Keep(wanted func(fsm.NodeID) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.all, func(id fsm.NodeID, _ *runs) bool { return !wanted(id) })
}

// Observe takes a word from one run of a node. It is an error if that must stop. sure is false
// while another one may still be alive: then where the node is remains open.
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
		if i == r.before { // it goes on beside the one that came after it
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
		return false, fault.New(fault.CodeTwin, "another process runs as node %s, from a copy of this one's data directory, and began earlier", id)
	}
	r.lastAt = now
	return now.Sub(r.others) > 2*Interval || r.before == r.wrong, nil
}

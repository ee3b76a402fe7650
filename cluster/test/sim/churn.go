package sim

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"rpp-node/cluster/state/fsm"
)

// poolToken is the token that new workers join with, where the log's version has pools.
const poolToken = "pool"

// replaceWorker ends a worker for good. A worker with a new identity takes its address, and often its
// name. Sometimes the old worker still runs for a while after its removal.
func (w *world) replaceWorker() {
	at := w.rng.IntN(len(w.workers))
	old := w.workers[at]
	if old.gone {
		return
	}
	w.hit(faultChurn)
	w.identities++
	key, name := workerSPKI(workersMost+w.identities), old.name
	if w.chance(0.4) {
		name = fmt.Sprintf("w%d", workersMost+w.identities)
	}
	next := &worker{
		node:   &node{w: w, index: old.index, name: name, offset: old.offset},
		nodeID: fsm.NodeIDOf(key), build: build, nosy: w.chance(0.5), pauses: !old.pauses,
	}
	for k, s := range old.slots {
		next.slots = append(next.slots, &slot{name: name + "/" + strconv.Itoa(k), gpu: s.gpu, memory: s.memory, rate: s.rate, slow: 1})
	}
	w.tracef("fault: %s is replaced by a new %s", old.name, name)
	old.gone = true
	if old.up && w.chance(0.7) {
		old.crash(w.chance(0.7))
	}
	remove := name == old.name || w.chance(0.5)
	w.later(10*time.Second, func() { w.enrol(at, next, key, remove) })
}

// enrol makes a worker a member in place of another, asking until a leader has agreed, and starts it.
func (w *world) enrol(at int, next *worker, key []byte, remove bool) {
	old := w.workers[at]
	if v := w.leading(); v != nil {
		was, stays := v.state.Member(old.nodeID)
		_, joined := v.state.Member(next.nodeID)
		switch {
		case joined:
			w.workers[at] = next
			next.open()
			w.plan(event{at: w.now + w.upTo(3*time.Second), do: func() { old.crash(true) }})
			return
		case stays && remove && was.Pool != "" && v.awaitsRestriction():
		case stays && remove && was.Pool != "" && w.seams.retires(v.state, old.nodeID):
			w.hit(seenRetired)
			w.operate(&fsm.RetireWorkers{Workers: []fsm.NodeID{old.nodeID}})
		case stays && remove:
			w.operate(&fsm.RemoveMember{NodeID: old.nodeID})
		case w.swarm.finalised:
			w.operate(&fsm.JoinPool{Token: poolToken, Name: next.name, PublicKey: key})
		default:
			w.operate(&fsm.PutMember{NodeID: next.nodeID, Name: next.name, Role: fsm.RoleWorker, PublicKey: key})
		}
	}
	w.plan(event{at: w.now + 300*time.Millisecond, do: func() { w.enrol(at, next, key, remove) }})
}

// awaitsRestriction tells whether the log has a drain or a quarantine that the state lacks. A leader retires no worker
// until it has applied such a command.
func (v *voter) awaitsRestriction() bool {
	return slices.ContainsFunc(v.log.entries[v.applied-v.log.base:], func(e entry) bool { return fsm.MayRestrictMember(e.data) })
}

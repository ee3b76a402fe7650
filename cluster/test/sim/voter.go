package sim

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"slices"
	"time"

	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
)

// clusterName is what receipts are signed for.
const clusterName = "simulated"

// voter is a node that votes: log, state, disk, and a leader's part while it leads.
type voter struct {
	*node
	id   fsm.NodeID
	key  ed25519.PrivateKey
	disk *disk
	log  raftLog
	raft

	state   *fsm.State
	applied uint64
	term    *term // while it leads, and knows everything that was committed before
	compact uint64
}

// applied is what became of a proposal.
type applied struct{ fsm.Result }

// open starts the process from what the disk holds.
func (v *voter) open() {
	v.start()
	v.raft = raft{lostAt: -1}
	v.term = nil
	state, err := v.log.restored(v.w.voterIDs)
	if err != nil {
		v.w.violate("%s: its snapshot: %v", v.name, err)
		state = fsm.New(clusterName)
	}
	v.state = state
	v.applied = v.log.base
	v.commit = v.log.base
	v.watchLeader()
}

// crash ends the process. With power, what was not synced goes too; without, the kernel
// still writes it.
func (v *voter) crash(power bool) {
	if v.term != nil {
		v.term.end()
		v.term = nil
	}
	v.stop()
	v.raft = raft{lostAt: -1}
	if power {
		v.log.crash(v.w)
		v.disk.crash()
	}
	v.w.severed(v.node, power)
}

// apply executes the next entry.
func (v *voter) apply(index uint64) {
	e := v.log.at(index)
	v.applied = index
	var result fsm.Result
	if e.data != nil {
		c, err := fsm.Decode(e.data)
		if err != nil {
			v.w.violate("%s: entry %d: %v", v.name, index, err)
			return
		}
		result = v.w.seams.apply(v.index, v.state, index, c)
		v.w.oracle.applied(v, index, e, c, result)
	}
	if done := v.pending[index]; v.leads && done != nil {
		delete(v.pending, index)
		done(applied{result}, nil)
	}
	if v.term != nil && len(result.Events) > 0 {
		v.term.notify(result.Events)
	}
	if v.compact > 0 && index >= v.log.base+v.compact {
		v.snapshot()
	}
}

// snapshot shortens the log.
func (v *voter) snapshot() {
	var b bytes.Buffer
	if _, err := v.state.Snapshot().WriteTo(&b); err != nil {
		v.w.violate("%s: snapshot: %v", v.name, err)
		return
	}
	v.log.compact(v.applied, b.Bytes())
	v.log.synced = max(v.log.synced, v.applied)
	v.w.hit(seenSnapshot)
}

// restore takes over a leader's snapshot.
func (v *voter) restore(index, term uint64, snapshot []byte) {
	if index <= v.applied {
		return
	}
	state, err := fsm.ReadSnapshot(bytes.NewReader(snapshot))
	if err != nil {
		v.w.violate("%s: snapshot of index %d: %v", v.name, index, err)
		return
	}
	if state.AppliedIndex() > index {
		v.w.violate("%s: snapshot of index %d is of %d", v.name, index, state.AppliedIndex())
	}
	v.log.install(index, term, snapshot)
	v.state = state
	v.applied = index
	v.commit = max(v.commit, index)
	v.w.hit(seenInstall)
}

// View implements fsm.Viewer.
func (v *voter) View(read func(*fsm.State)) { read(v.state) }

// receipt gives a majority.Ballot this voter's disk, and a verifier that knows the only proof.
func (v *voter) receipt(req majority.ReceiptRequest, reply func(fsm.Receipt, error)) {
	b, err := majority.Voter{ID: v.id, Key: v.key, Build: build}.Open(v.state, req)
	err = cmp.Or(req.Check(), err)
	if err != nil {
		reply(fsm.Receipt{}, err)
		return
	}
	honest := bytes.Equal(req.File, proofOf(req.Job))
	stored, verified := false, false
	answer := func() {
		if stored && verified {
			v.w.oracle.verified(v.index, req.Job)
		}
		if r, err := b.Receipt(); err != majority.ErrPending {
			reply(r, err)
		}
	}
	v.disk.put(req.File, false, func(err error) {
		stored = err == nil
		b.Stored(err)
		answer()
	})
	v.after(v.w.upTo(20*time.Millisecond), func() {
		verified = honest
		if v.w.seams.verify(honest) {
			b.Verified(nil)
		} else {
			v.w.hit(seenRejection)
			b.Verified(&majority.Rejection{Code: "V001", Reason: "false proof"})
		}
		answer()
	})
}

// heal fetches what the state refers to and the disk has not, as every voter does.
func (v *voter) heal() {
	v.state.References(func(_ fsm.ArtifactKind, d fsm.Digest) {
		if _, err := v.disk.read(d); err == nil {
			return
		}
		for _, o := range v.w.voters {
			if o == v || !o.alive() || !v.w.net.linked(v.node, o.node) {
				continue
			}
			if b, err := o.disk.read(d); err == nil {
				v.disk.put(slices.Clone(b), false, func(error) {})
				v.w.hit(seenRefetch)
				return
			}
		}
	})
}

package leader_test

import (
	"testing"
	"testing/synctest"
	"time"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
)

// rotate begins an epoch of the family's keys, without grace for the former one.
func (l *lab) rotate(epoch uint64) {
	l.do(&fsm.RotateKeys{Family: variant.Family, Epoch: epoch, GraceUntilMS: time.Now().UnixMilli()})
	l.do(&fsm.PutKey{VariantID: variant, Build: "b"})
}

// keyed puts version 2 of the log in force, which epochs came with, and the first key.
func (l *lab) keyed() {
	l.do(&fsm.AnnounceVersion{NodeID: voter, CommandVersion: 2})
	l.do(&fsm.Finalise{Version: 2})
	l.do(&fsm.PutKey{VariantID: variant, Build: "b"})
}

// A proof that was made under a lease of an epoch that is over is refused, and the job is
// leased again in the present one.
func TestLeaseOfAFormerEpoch(t *testing.T) {
	within(t, func(t *testing.T, l *lab) {
		l.keyed()
		w := l.join("w")
		defer w.leave()
		l.submit("a")
		g := w.granted()
		l.rotate(2)
		l.submit("b") // who wants the proof in this epoch
		w.proved(g, "proof")
		w.taken(g)
		again := w.granted()
		if g.Epoch != 1 || again.Epoch != 2 || l.state() != fsm.Accepted {
			t.Fatalf("leases of epoch %d, then %d; the job is %s", g.Epoch, again.Epoch, l.state())
		}
		w.proved(again, "proof")
		synctest.Wait()
		if l.state() != fsm.Released {
			t.Errorf("the job is %s", l.state())
		}
	})
}

// A worker that names no epochs goes on working in the present one, and not in
// those that are over.
func TestWorkerWithoutEpochs(t *testing.T) {
	within(t, func(t *testing.T, l *lab) {
		l.keyed()
		w := l.join("w")
		defer w.leave()
		l.submit("a")
		silent := func(g *internalv1.Grant) *internalv1.Grant { g.Epoch = 0; return g }
		g := silent(w.granted())
		l.rotate(2)
		l.submit("b")
		w.proved(g, "proof")
		w.taken(g)
		w.proved(silent(w.granted()), "proof")
		synctest.Wait()
		if l.state() != fsm.Released {
			t.Errorf("the job is %s", l.state())
		}
	})
}

// What a worker still has of an epoch that is over is not adopted by the next session.
func TestResidentOfAFormerEpoch(t *testing.T) {
	for epoch, kept := range map[uint64]bool{1: false, 2: true, 0: true} {
		within(t, func(t *testing.T, l *lab) {
			l.keyed()
			w := l.join("w")
			l.submit("a")
			g := w.granted()
			w.leave()
			l.rotate(2)
			l.submit("b")
			again := l.join("w", &internalv1.Resident{Job: g.Job, Fence: g.Fence, Device: g.Device, Started: true, Epoch: epoch})
			defer again.leave()
			if got := again.kept; got != kept {
				t.Errorf("a part of epoch %d is kept: %v", epoch, got)
			}
		})
	}
}

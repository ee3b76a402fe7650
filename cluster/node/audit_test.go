package node

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
	"rpp-node/store/audit"
)

func (l *life) anchorOf(name string) (anchor audit.Head) {
	id := l.node(name).ID()
	l.leader().machine.View(func(s *fsm.State) {
		m, _ := s.Member(id)
		anchor = audit.Head{Sequence: m.AuditSequence, Digest: audit.Digest(m.AuditHead)}
	})
	return anchor
}

// anchored adds records that stay on a node, and waits until the cluster has anchored them.
func (l *life) anchored(name string, records int) {
	l.t.Helper()
	for range records {
		l.node(name).recorder.RecordLater(name, "proof.verify", "")
	}
	last := l.node(name).Audit().Head().Sequence
	l.jump(anchorPause)
	check(l.t, poll.Retry(l.ctx, 2*anchorPause, func() error {
		if a := l.anchorOf(name); a.Sequence < last || a.IsWaiver() {
			return fmt.Errorf("%s has the anchor %d, want %d", name, a.Sequence, last)
		}
		return nil
	}))
}

func (l *life) reportsLoss(name string) bool {
	return slices.ContainsFunc(l.node(name).Complaints(), func(c string) bool { return strings.Contains(c, "audit log") })
}

// rollBack returns a node to a snapshot of its disk that lacks some anchored records, and waits for the node's finding.
func (l *life) rollBack(name string, lost int) {
	l.t.Helper()
	data, snapshot := l.data(name), l.t.TempDir()
	l.stop(name)
	check(l.t, os.CopyFS(snapshot, os.DirFS(data)))
	l.open(name)
	l.anchored(name, lost)
	l.stop(name)
	for _, store := range []string{"/data", "/raft"} {
		check(l.t, os.RemoveAll(data+store))
		if err := os.Rename(snapshot+store, data+store); !errors.Is(err, os.ErrNotExist) {
			check(l.t, err)
		}
	}
	l.open(name)
	poll.True(l.t, "the node reports the loss", func() bool { return l.reportsLoss(name) })
	time.Sleep(3 * time.Second) // The finding reaches the leader.
}

func (l *life) wantSoundLog(name string) {
	l.t.Helper()
	check(l.t, l.node(name).Audit().VerifyAgainst(l.anchorOf(name), func(f audit.Fault) bool {
		l.t.Errorf("%s: %v", name, f)
		return true
	}))
	if l.reportsLoss(name) {
		l.t.Errorf("%s reports %v", name, l.node(name).Complaints())
	}
}

func TestRolledBackNodeContinuesOnceTheLossIsAccepted(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		accept := func(name string) error {
			_, err := l.op.Audit.AcceptLoss(l.ctx, &rppv1.AcceptLossRequest{Node: name, Reason: "a snapshot"})
			return err
		}
		for i, name := range []string{"voter-2", "worker-1", "voter-3"} {
			wantCode(t, "a node that has lost nothing", accept(name), fault.CodeNoEntry)
			l.rollBack(name, 300)
			if name == "voter-3" {
				l.lead(l.ctx, name)
			}
			lost := l.anchorOf(name)
			for range 400 * i { // A longer log must not replace the evidence.
				l.node(name).recorder.RecordLater(name, "proof.verify", "")
			}
			time.Sleep(3 * time.Second)
			l.jump(anchorPause)
			time.Sleep(3 * time.Second)
			if l.anchorOf(name) != lost || !l.reportsLoss(name) {
				t.Fatalf("the loss of %s has disappeared by itself", name)
			}

			check(t, accept(name))
			l.anchored(name, 0)
			l.wantSoundLog(name)
			l.wantRecords(map[string]int{"audit.accept " + name: 1})
		}
		l.rollBack("voter-2", 1) // The acceptance does not cover a later loss.
	})
}

func TestEachNodeDeletesItsOwnOldAuditRecords(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		const hold = time.Minute // The hold after an outage lasts for at most one retention.
		l := newLife(t, 2, 1, func(c *config.Config) { c.Store.KeepProofs = config.Duration(hold) })
		keeping := []string{"voter-2", "worker-1"}
		l.adapt = append(l.adapt, func(c *config.Config) {
			if slices.Contains(keeping, c.Node.Name) {
				c.Store.KeepAudit = config.Duration(day)
			}
		})
		for _, name := range keeping {
			l.node(name).recorder.RecordAs(name, "old.action", "")
			l.stop(name)
			l.open(name)
		}
		l.wantRecords(map[string]int{"old.action": 1})
		l.off(2 * day)
		l.user("auditor")
		for _, name := range keeping {
			l.anchored(name, 1)
		}
		l.jump(time.Hour) // A first deletion may have stopped at an old anchor.
		time.Sleep(hold / 2)
		if l.audited(l.node("voter-2"), audit.ActionPrune) > 0 {
			t.Error("voter-2 has deleted records before the clock could be corrected")
		}
		time.Sleep(hold)
		deletions := l.audited(l.node("voter-2"), audit.ActionPrune)
		if deletions == 0 {
			t.Fatal("voter-2 has recorded no deletion")
		}

		// A restart replays the old entries, and a new voter offers the whole history again.
		l.stop("voter-2")
		l.open("voter-2")
		newcomer := l.newcomer("voter")
		l.settled()
		l.wantRecords(map[string]int{"audit.prune voter-2": deletions})
		for name, want := range map[string]int{"voter-1": 1, newcomer: 1, "voter-2": 0, "worker-1": 0} {
			if got := l.audited(l.node(name), "old.action"); got != want {
				t.Errorf("%s has %d old records, want %d", name, got, want)
			}
			l.wantSoundLog(name)
		}
		if joins := l.audited(l.node("voter-2"), "node.join"); joins != 2 {
			t.Errorf("voter-2 has %d records of joins, want only the two new joins", joins)
		}
	})
}

package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// One voter of three leads and lies: docs/reference/threat-model.md says what it gets.
func TestLeaderLies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		v := w.validator("acme")
		submit := func() fsm.JobID {
			t.Helper()
			resp, err := submit(ctx, v, w.witness(), "")
			check(t, err)
			return fsm.JobID(resp.Job.Id)
		}
		now := func() int64 { return time.Now().UnixMilli() }

		// An entry that nobody can read stops nobody.
		var passed *fsm.UnreadableError
		if err := w.leader().SayBytes(ctx, []byte{99, 99, 99}); !errors.As(err, &passed) {
			t.Errorf("noise in the log: %v", err)
		}
		job := submit()
		for _, name := range w.names {
			if err := w.node(name).Fault(); err != nil {
				t.Errorf("%s has stopped: %v", name, err)
			}
		}

		// Nobody has another's key.
		liar := w.leader()
		public, _, err := ed25519.GenerateKey(nil)
		check(t, err)
		liar.machine.View(func(s *fsm.State) {
			for _, m := range s.Members() {
				if m.Role != fsm.RoleVoter || m.ID == liar.ID() {
					continue
				}
				put := &fsm.PutMember{NodeID: m.ID, Name: m.Name, Role: m.Role, PublicKey: fsm.SPKI(public), APIAddress: m.APIAddress}
				go func() {
					if err := liar.Say(ctx, put, now()); !fault.Is(err, fault.CodeField) {
						t.Errorf("%s has another key: %v", put.Name, err)
					}
				}()
			}
		})

		// It is a quorum alone for a moment: honest voters do not hand out what it releases.
		poll.Until(ctx, t, "it releases before the pilot gives a vote back", poll.DefaultLimit, func() error {
			return liar.ReleaseAlone(ctx, job, []byte("this is no proof at all"))
		})
		for _, name := range w.names {
			other := w.node(name)
			if other == liar {
				continue
			}
			to := w.callAt(w.data("acme"), other.APIAddress())
			poll.Until(ctx, t, name+" refuses to hand out what is no proof", poll.DefaultLimit, func() error {
				p, err := to.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: job[:]})
				if err == nil {
					t.Fatalf("%s hands out %q", name, p.ProofFile)
				}
				if !fault.Is(api.FromError(err), fault.CodeProofRejected) {
					return api.FromError(err)
				}
				return nil
			})
			if other.FalseReleases() == 0 {
				t.Errorf("%s does not count what was released and is no proof", name)
			}
		}

		// It is fifty years later: the others do not agree, and go on without it.
		poll.Until(ctx, t, "the votes are back", poll.DefaultLimit, func() error {
			votes := 0
			liar.machine.View(func(s *fsm.State) { votes = len(s.Voters()) })
			if votes < 3 {
				return fmt.Errorf("%d voters", votes)
			}
			return nil
		})
		// Whoever contains the family learns of it.
		contained, err := w.op.Incidents.Contain(ctx, &rppv1.ContainRequest{Family: "pruning", SinceMs: 1, Reason: "a liar"})
		if err != nil {
			t.Fatal(api.FromError(err))
		}
		incident := contained.Incident
		again, err := w.op.Incidents.Recheck(ctx, &rppv1.RecheckRequest{Id: incident.Id})
		check(t, err)
		for m, err := range api.Messages(again) {
			check(t, err)
			incident = m.Incident
		}
		if incident == nil || len(incident.Suspects) != 1 || fsm.JobID(incident.Suspects[0]) != job {
			t.Errorf("verified again: %v; want that job %s is no proof", incident, job)
		}
		if _, err := w.op.Incidents.Lift(ctx, &rppv1.LiftRequest{Id: contained.Incident.Id}); err != nil {
			t.Fatal(api.FromError(err))
		}

		done := submit()
		if _, err := v.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: done[:]}); err != nil {
			t.Fatal(err)
		}
		liar = w.leader()
		for range 2 {
			short, cancel := context.WithTimeout(ctx, 3*time.Second)
			if err := liar.Say(short, &fsm.Expire{}, now()+50*365*24*3_600_000); err == nil {
				t.Error("the cluster believes that it is fifty years later")
			}
			cancel()
		}
		poll.Until(ctx, t, "another leader", poll.DefaultLimit, func() error {
			if w.leader() == liar {
				return errors.New("not yet")
			}
			return nil
		})
		if _, err := v.Jobs.Get(ctx, &rppv1.GetRequest{Id: done[:]}); err != nil {
			t.Errorf("a job of today is forgotten: %v", api.FromError(err))
		}
		if _, err := w.op.Cluster.CreateToken(ctx, &rppv1.CreateTokenRequest{Role: "worker"}); err != nil {
			t.Errorf("nobody can join: %v", api.FromError(err))
		}
	})
}

// Whoever writes a node's audit log anew while it is down is found out by the anchor, and does
// not replace it.
func TestAuditLogIsRewritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		name := w.names[0]
		w.validator("acme") // something to record
		var anchor audit.Head
		read := func() error {
			n := w.node(name)
			n.machine.View(func(s *fsm.State) {
				m, _ := s.Member(n.ID())
				anchor = audit.Head{Sequence: m.AuditSequence, Digest: audit.Digest(m.AuditHead)}
			})
			if anchor.Sequence == 0 {
				return errors.New("none")
			}
			return nil
		}
		poll.Until(ctx, t, "an anchor", poll.DefaultLimit, read)
		data := w.data(name)
		w.stop(name)
		kept, err := bootstrap.ReadAnchor(identity.OS, data, slog.New(slog.DiscardHandler))
		if err != nil || kept.Sequence < anchor.Sequence {
			t.Fatalf("the node's own copy of the log has %v, %v; the cluster %v", kept, err, anchor)
		}
		rewrite(t, filepath.Join(data, "data"), kept.Sequence+5)
		w.open(name)
		poll.Until(ctx, t, "the node complains", poll.DefaultLimit, func() error {
			if all := strings.Join(w.node(name).Complaints(), "\n"); !strings.Contains(all, "audit log was rewritten") {
				return fmt.Errorf("it says %q", all)
			}
			return nil
		})
		if err := read(); err != nil || anchor != kept {
			t.Errorf("the anchor is %v, it was %v; %v", anchor, kept, err)
		}
	})
}

// rewrite makes a sound log of other records in the place of the one in a store.
func rewrite(t *testing.T, dir string, records uint64) {
	t.Helper()
	db, err := store.Open(store.Options{Dir: dir})
	check(t, err)
	defer db.Close()
	batch := db.NewBatch()
	for _, table := range []byte{store.KeyspaceAudit, store.KeyspaceAuditHead} {
		if err := db.Scan([]byte{table}, store.PrefixEnd([]byte{table}), func(key, _ []byte) error {
			batch.Delete(append([]byte(nil), key...))
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	if err := batch.Commit(true); err != nil {
		t.Fatal(err)
	}
	log, err := audit.New(db, time.Now)
	check(t, err)
	for range records {
		if _, err := log.Append(audit.Event{Action: "nothing.happened"}); err != nil {
			t.Fatal(err)
		}
	}
	if err := log.Verify(1, 0, func(f audit.Fault) bool { t.Errorf("the liar's log shows: %v", f); return true }); err != nil {
		t.Fatal(err)
	}
}

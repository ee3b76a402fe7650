package node_test

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/bootstrap"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/local"
	"rpp-node/cluster/node"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/transport"
	"rpp-node/prover/circuit"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// voters starts a cluster without workers: its jobs wait.
func voters(t *testing.T, count int) (context.Context, *local.Cluster) {
	t.Helper()
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	t.Cleanup(cancel)
	c, err := local.Start(ctx, local.Options{
		Dir: t.TempDir(), Cluster: "test", Voters: count, Version: "test", Build: "test",
		Log: func(string) *slog.Logger { return slog.New(slog.DiscardHandler) },
		Adapt: func(_ string, c *config.Config) {
			c.Advanced.Election, c.Advanced.Lease = config.Duration(time.Second), config.Duration(2*time.Second)
			c.Limits.WaitForWorker = config.Duration(time.Hour) // Otherwise jobs are accepted only just after an election.
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return ctx, c
}

// leader waits for one.
func leader(ctx context.Context, t *testing.T, c *local.Cluster) *node.Node {
	t.Helper()
	var n *node.Node
	poll.Until(ctx, t, "a leader", poll.DefaultLimit, func() error {
		if n = c.Leader(); n == nil {
			return errors.New("none")
		}
		return nil
	})
	return n
}

// One voter of three leads and lies: docs/threat-model.md says what it gets.
func TestLeaderLies(t *testing.T) {
	t.Parallel()
	ctx, c := voters(t, 3)
	v, err := c.Validator(ctx, "acme")
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	seed := uint64(time.Now().UnixNano())
	submit := func() fsm.JobID {
		t.Helper()
		f, err := circuit.ByName("pruning")
		if err != nil {
			t.Fatal(err)
		}
		seed++
		w, err := f.Sample(f.DefaultSize, seed)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := v.Jobs.Submit(ctx, connect.NewRequest(&rppv1.SubmitRequest{Family: "pruning", Witness: w.Binary()}))
		if err != nil {
			t.Fatal(api.FromError(err))
		}
		return fsm.JobID(resp.Msg.Job.Id)
	}
	now := func() int64 { return time.Now().UnixMilli() }

	// An entry that nobody can read stops nobody.
	var passed *fsm.Unreadable
	if err := leader(ctx, t, c).SayBytes(ctx, []byte{99, 99, 99}); !errors.As(err, &passed) {
		t.Errorf("noise in the log: %v", err)
	}
	job := submit()
	for _, name := range c.Names() {
		if err := c.Node(name).Fault(); err != nil {
			t.Errorf("%s has stopped: %v", name, err)
		}
	}

	// Nobody has another's key.
	liar := leader(ctx, t, c)
	public, _, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	liar.View(func(s *fsm.State) {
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
	for _, name := range c.Names() {
		other := c.Node(name)
		if other == liar {
			continue
		}
		to, err := caller.Open(caller.Options{
			Dir: filepath.Join(filepath.Dir(other.Dir()), "validator-acme"), Addresses: []string{other.APIAddress()}, Disk: identity.OS, Now: time.Now, Dial: transport.TCP, Rand: rand.Reader,
		})
		if err != nil {
			t.Fatal(err)
		}
		defer to.Close()
		poll.Until(ctx, t, name+" refuses to hand out what is no proof", poll.DefaultLimit, func() error {
			p, err := to.Jobs.FetchProof(ctx, connect.NewRequest(&rppv1.FetchProofRequest{Id: job[:]}))
			if err == nil {
				t.Fatalf("%s hands out %q", name, p.Msg.ProofFile)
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
		liar.View(func(s *fsm.State) { votes = len(s.Voters()) })
		if votes < 3 {
			return fmt.Errorf("%d voters", votes)
		}
		return nil
	})
	// Whoever contains the family learns of it.
	operator, err := c.Operator()
	if err != nil {
		t.Fatal(err)
	}
	defer operator.Close()
	contained, err := operator.Incidents.Contain(ctx, connect.NewRequest(&rppv1.ContainRequest{Family: "pruning", SinceMs: 1, Reason: "a liar"}))
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	incident := contained.Msg.Incident
	again, err := operator.Incidents.Recheck(ctx, connect.NewRequest(&rppv1.RecheckRequest{Id: incident.Id}))
	if err != nil {
		t.Fatal(err)
	}
	for again.Receive() {
		incident = again.Msg().Incident
	}
	if err := again.Err(); err != nil || incident == nil || len(incident.Suspects) != 1 || fsm.JobID(incident.Suspects[0]) != job {
		t.Errorf("verified again: %v, %v; want that job %s is no proof", incident, err, job)
	}
	if _, err := operator.Incidents.Lift(ctx, connect.NewRequest(&rppv1.LiftRequest{Id: contained.Msg.Incident.Id})); err != nil {
		t.Fatal(api.FromError(err))
	}

	done := submit()
	if _, err := v.Jobs.Cancel(ctx, connect.NewRequest(&rppv1.CancelRequest{Id: done[:]})); err != nil {
		t.Fatal(err)
	}
	liar = leader(ctx, t, c)
	for range 2 {
		short, cancel := context.WithTimeout(ctx, 3*time.Second)
		if err := liar.Say(short, &fsm.Expire{}, now()+50*365*24*3_600_000); err == nil {
			t.Error("the cluster believes that it is fifty years later")
		}
		cancel()
	}
	poll.Until(ctx, t, "another leader", poll.DefaultLimit, func() error {
		if n := c.Leader(); n == nil || n == liar {
			return errors.New("not yet")
		}
		return nil
	})
	if _, err := v.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{Id: done[:]})); err != nil {
		t.Errorf("a job of today is forgotten: %v", api.FromError(err))
	}
	op, err := c.Operator()
	if err != nil {
		t.Fatal(err)
	}
	defer op.Close()
	if _, err := op.Cluster.CreateToken(ctx, connect.NewRequest(&rppv1.CreateTokenRequest{Role: "worker"})); err != nil {
		t.Errorf("nobody can join: %v", api.FromError(err))
	}
}

// Whoever writes a node's audit log anew while it is down is found out by the anchor, and does
// not replace it.
func TestAuditLogIsRewritten(t *testing.T) {
	t.Parallel()
	ctx, c := voters(t, 1)
	name := c.Names()[0]
	if _, err := c.Validator(ctx, "acme"); err != nil { // something to record
		t.Fatal(err)
	}
	var anchor audit.Head
	read := func() error {
		n := c.Node(name)
		n.View(func(s *fsm.State) {
			m, _ := s.Member(n.ID())
			anchor = audit.Head{Sequence: m.AuditSequence, Digest: audit.Digest(m.AuditHead)}
		})
		if anchor.Sequence == 0 {
			return errors.New("none")
		}
		return nil
	}
	poll.Until(ctx, t, "an anchor", poll.DefaultLimit, read)
	data := c.Node(name).Dir()
	if err := c.Stop(name); err != nil {
		t.Fatal(err)
	}
	kept, err := bootstrap.ReadAnchor(identity.OS, data, slog.New(slog.DiscardHandler))
	if err != nil || kept.Sequence < anchor.Sequence {
		t.Fatalf("the node's own copy of the log has %v, %v; the cluster %v", kept, err, anchor)
	}
	rewrite(t, filepath.Join(data, "data"), kept.Sequence+5)
	if err := c.Restart(ctx, name); err != nil {
		t.Fatal(err)
	}
	poll.Until(ctx, t, "the node complains", poll.DefaultLimit, func() error {
		if all := strings.Join(c.Node(name).Complaints(), "\n"); !strings.Contains(all, "audit log was rewritten") {
			return fmt.Errorf("it says %q", all)
		}
		return nil
	})
	if err := read(); err != nil || anchor != kept {
		t.Errorf("the anchor is %v, it was %v; %v", anchor, kept, err)
	}
}

// rewrite makes a sound log of other records in the place of the one in a store.
func rewrite(t *testing.T, dir string, records uint64) {
	t.Helper()
	db, err := store.Open(store.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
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
	if err != nil {
		t.Fatal(err)
	}
	for range records {
		if _, err := log.Append(audit.Event{Action: "nothing.happened"}); err != nil {
			t.Fatal(err)
		}
	}
	if err := log.Verify(1, 0, func(f audit.Fault) bool { t.Errorf("the liar's log shows: %v", f); return true }); err != nil {
		t.Fatal(err)
	}
}

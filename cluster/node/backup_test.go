package node

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
	"rpp-node/store/audit"
)

// backedUp returns a cluster of one voter with three proofs, and its backup.
func backedUp(t *testing.T) (*life, *savedBackup) {
	l := newLife(t, 1, 1)
	acme := l.world.validator("acme")
	for range 3 {
		l.release(l.ctx, acme, l.witness())
	}
	l.kill("worker-1")
	poll.True(t, "the voter's operator is recorded", func() (recorded bool) {
		n := l.leader()
		n.machine.View(func(s *fsm.State) {
			m, _ := s.Member(n.ID())
			recorded = m.Operator != fsm.NodeID{}
		})
		return recorded
	})
	saved, err := saveBackup(l.ctx, l.op)
	check(t, err)
	if len(saved.proofs) != 3 {
		t.Fatalf("the backup has %d proofs, want 3", len(saved.proofs))
	}
	return l, saved
}

// damages lists a cut and a flipped bit for each boundary, and for other offsets that are evenly spread. The gate
// has 200 offsets at full size, and the ordinary tests have a tenth of its evenly spread offsets.
func (b *savedBackup) damages(t *testing.T) (list []damage) {
	offsets := b.boundaries()
	spread := 200 - len(offsets)
	if testenv.InGate() {
		spread = testenv.Scaled(t, spread)
		fmt.Printf("backups test=%s offsets=%d\n", t.Name(), len(offsets)+spread)
	} else {
		spread /= 10
	}
	for i := range spread {
		offsets = append(offsets, (2*i+1)*len(b.file)/(2*spread))
	}
	for i, at := range offsets {
		list = append(list, damage{at: at}, damage{at: at, bit: 1 << (i % 8)})
	}
	return list
}

// wantProofs checks that a voter has every proof that the damage has spared, and reports the others as lost. A voter
// verifies each proof that it serves, which is slow, so the proofs are downloaded only for damage at a boundary.
func (b *savedBackup) wantProofs(ctx context.Context, t *testing.T, n *Node, c *caller.Caller, d damage) {
	t.Helper()
	for i, p := range b.proofs {
		resp, err := c.Jobs.Get(ctx, &rppv1.GetRequest{Id: p.job[:]})
		check(t, err)
		job := resp.Job
		if !d.spares(p) {
			if job.Code != string(fault.CodeLost) {
				t.Fatalf("damage %+v: job %d has the code %q, want %s", d, i, job.Code, fault.CodeLost)
			}
			continue
		}
		got, err := n.stores.Artifacts.Get(b.digestOf(p))
		if err == nil && slices.Contains(b.boundaries(), d.at) {
			got, err = c.FetchFile(ctx, p.job[:], nil)
		}
		if err != nil || job.State != rppv1.JobState_JOB_STATE_RELEASED || !bytes.Equal(got, b.file[p.start:p.end]) {
			t.Fatalf("damage %+v: proof %d has not come back, and its job is %s: %v", d, i, job.State, err)
		}
	}
}

func TestAuditRecordHasThePrintedDigest(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l, saved := backedUp(t)
		time.Sleep(time.Second)
		log := l.node("voter-1").Audit()
		records, err := log.Scan(1, int(log.Head().Sequence))
		check(t, err)
		if !slices.ContainsFunc(records, func(r audit.Record) bool {
			return r.Action == "cluster.backup" && strings.Contains(fmt.Sprint(r), saved.digest)
		}) {
			t.Errorf("no record of the backup has the digest %s", saved.digest)
		}
	})
}

// A backup says which proof it lacks, and its digest is accepted nevertheless.
func TestBackupOfALostProof(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l, whole := backedUp(t)
		lost := whole.proofs[0]
		l.eraseFiles("voter-1", whole.digestOf(lost))
		saved, err := saveBackup(l.ctx, l.op)
		check(t, err)
		f, err := backup.Open(bytes.NewReader(saved.file))
		check(t, err)
		report, err := f.Check(backup.Options{Digest: saved.digest})
		check(t, err)
		if len(report.Intact) != 2 || len(report.Missing) != 1 || report.Missing[0].Jobs[0] != lost.job {
			t.Errorf("the backup has %d proofs, and lacks %v", len(report.Intact), report.Missing)
		}
	})
}

func TestRestoreOfADamagedBackup(t *testing.T) {
	testenv.FullOnly(t, "restores dozens of backups")
	synctest.Test(t, func(t *testing.T) {
		l, saved := backedUp(t)
		n := l.node("voter-1")
		acme := l.caller(l.data("acme"), true)
		for _, d := range saved.damages(t) {
			for _, p := range saved.proofs {
				l.eraseFiles("voter-1", saved.digestOf(p))
			}
			later, err := submit(l.ctx, acme, l.witness(), "")
			check(t, err)
			bad := d.apply(saved.file)
			refused := []backup.Options{{}, {Digest: saved.digest}}
			if d.at < saved.stateEnd {
				refused = append(refused, backup.Options{SkipDamaged: true})
			}
			for _, o := range refused {
				wantCode(t, fmt.Sprintf("damage %+v", d), restoreFile(l.ctx, l.op, bad, o), fault.CodeBackup)
			}
			_, err = acme.Jobs.Cancel(l.ctx, &rppv1.CancelRequest{Id: later.Job.Id})
			if err != nil || n.replica.Has(fsm.Digest(saved.digestOf(saved.proofs[0]))) {
				t.Fatalf("damage %+v: the refused restore has uploaded a proof, or discarded the later job: %v", d, err)
			}
			if d.at >= saved.stateEnd {
				check(t, restoreFile(l.ctx, l.op, bad, backup.Options{Digest: saved.digest, SkipDamaged: true}))
				saved.wantProofs(l.ctx, t, n, acme, d)
			}
		}
	})
}

// recoverFrom does what 'rpp-node recover' does, for a new voter with the given name.
func (l *life) recoverFrom(name string, file []byte, r bootstrap.Recovery) error {
	f, err := backup.Open(bytes.NewReader(file))
	if err != nil {
		return err
	}
	r.Founding = bootstrap.Founding{Config: l.config(name), Disk: identity.OS, Now: l.now, Rand: rand.Reader}
	r.Root, r.Backup, r.Log = l.root, f, slog.New(slog.DiscardHandler)
	r.Keep = func(config.Config) error { return nil }
	_, err = bootstrap.Recover(r)
	return err
}

func TestRecoveryFromADamagedBackup(t *testing.T) {
	testenv.FullOnly(t, "recovers dozens of clusters")
	synctest.Test(t, func(t *testing.T) {
		l, saved := backedUp(t)
		l.kill("voter-1")
		const name = "voter-2"
		for _, d := range saved.damages(t) {
			bad := d.apply(saved.file)
			refused := []backup.Options{{}, {Digest: saved.digest}}
			if d.at < saved.stateEnd {
				refused = append(refused, backup.Options{SkipDamaged: true})
			}
			for _, o := range refused {
				wantCode(t, fmt.Sprintf("damage %+v", d), l.recoverFrom(name, bad, bootstrap.Recovery{Check: o}), fault.CodeBackup)
			}
			if _, err := os.Stat(l.data(name)); !errors.Is(err, fs.ErrNotExist) {
				t.Fatalf("damage %+v: the refused recovery has created the data directory", d)
			}
			if d.at < saved.stateEnd {
				continue
			}
			check(t, l.recoverFrom(name, bad, bootstrap.Recovery{Check: backup.Options{Digest: saved.digest, SkipDamaged: true}}))
			acme := l.caller(l.data("acme"), true, l.open(name).APIAddress())
			saved.wantProofs(l.ctx, t, l.leader(), acme, d)
			acme.Close()
			l.kill(name)
			check(t, os.RemoveAll(l.data(name)))
		}
	})
}

func TestLostVotersDiskGivesNoAccessAfterARecovery(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l, saved := backedUp(t)
		l.kill("voter-1")
		for name, keep := range map[string]bool{"voter-2": false, "voter-3": true} {
			check(t, l.recoverFrom(name, saved.file, bootstrap.Recovery{KeepOperators: keep}))
			address := l.open(name).APIAddress()
			l.leader()
			ctx, cancel := context.WithTimeout(l.ctx, 20*time.Second)
			lost := l.callAt(datadir.OperatorDir(l.data("voter-1")), address)
			if _, err := lost.Cluster.CreateToken(ctx, &rppv1.CreateTokenRequest{Role: "voter"}); (err == nil) != keep {
				t.Errorf("keep %v: the lost voter's operator creates a token: %v", keep, err)
			}
			cancel()
			l.kill(name)
		}
	})
}

func TestStoryWithDamagedBackups(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStory(t, 2)
		for range 4 {
			s.job()
			s.damagedBackup()
			s.settled()
		}
		s.replaceVoter()
		s.restartAll()
		s.judge()
	})
}

package node

import (
	"bytes"
	"context"
	"slices"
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
	"rpp-node/prover/platform/testenv"
)

func (b *savedBackup) report(t *testing.T) *backup.Report {
	f, err := backup.Open(bytes.NewReader(b.file))
	check(t, err)
	report, err := f.Check(backup.Options{})
	check(t, err)
	return report
}

func (w *world) memberCount() (count int) {
	w.leader().machine.View(func(s *fsm.State) { count = len(s.Members()) })
	return count
}

func TestAnotherClustersBackupNeedsAFlag(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		_, foreign := backedUp(t)
		l := newLife(t, 1, 1)
		acme := l.world.validator("acme")
		l.seed = 100
		job, _ := l.release(l.ctx, acme, l.witness())
		own, err := saveBackup(l.ctx, l.op)
		check(t, err)
		members := l.memberCount()

		client := backup.Client{Operator: l.op, Timeout: time.Minute}
		plan, err := client.Plan(l.ctx, foreign.report(t))
		wantCode(t, "the client", err, fault.CodeWrongCluster)
		if want := (backup.Loss{Jobs: 1, Proofs: 1, Unfetched: 1}); plan.Loss != want || !plan.Foreign {
			t.Errorf("the plan is %+v, want the loss %+v", plan, want)
		}
		_, err = client.Apply(l.ctx, foreign.report(t)) // An older client makes no plan.
		wantCode(t, "the leader", err, fault.CodeWrongCluster)
		l.proof(l.ctx, acme, job.Id)

		client.OtherCluster = true
		restored, err := client.Restore(l.ctx, foreign.report(t))
		if err != nil || restored.Jobs != 3 || l.memberCount() != members {
			t.Fatalf("the restore gives %+v and %d members, want 3 jobs and %d members: %v", restored, l.memberCount(), members, err)
		}

		for range 2 { // The callers, which do not renew here, survive two replacements.
			check(t, l.replaceRoot())
			time.Sleep(time.Minute)
		}
		check(t, restoreFile(l.ctx, l.op, own.file, backup.Options{}))
		l.proof(l.ctx, acme, job.Id)
	})
}

func TestExpiredProofsOfABackupStayForAWhile(t *testing.T) {
	testenv.Long(t)
	const retention = 4 * time.Minute
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 1, func(c *config.Config) { c.Store.KeepProofs = config.Duration(retention) })
		acme := l.world.validator("acme")
		job, _ := l.release(l.ctx, acme, l.witness())
		saved, err := saveBackup(l.ctx, l.op)
		check(t, err)
		staysAndExpires := func() {
			t.Helper()
			time.Sleep(retention - time.Minute)
			l.proof(l.ctx, acme, job.Id)
			time.Sleep(2 * time.Minute)
			_, err := acme.FetchFile(l.ctx, job.Id, nil)
			wantCode(t, "the expired proof", err, fault.CodeNoJob)
		}
		staysAndExpires()

		client := backup.Client{Operator: l.op, Timeout: time.Minute}
		if plan, err := client.Plan(l.ctx, saved.report(t)); err != nil || !slices.Equal(plan.Extension.Jobs, []fsm.JobID{fsm.JobID(job.Id)}) {
			t.Fatalf("the plan %+v does not name the expired proof: %v", plan, err)
		}
		for range 2 { // The second restore finds the proof in the cluster, and must not undo its extension.
			check(t, restoreFile(l.ctx, l.op, saved.file, backup.Options{}))
		}
		staysAndExpires()

		l.kill("voter-1")
		check(t, l.recoverFrom("voter-2", saved.file, bootstrap.Recovery{}))
		acme = l.caller(l.data("acme"), true, l.open("voter-2").APIAddress())
		staysAndExpires()
	})
}

func TestCopyCapturesNoIdentity(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l, saved := backedUp(t)
		stored := func() []string {
			m, err := datadir.ReadMembership(identity.OS, l.data("acme"))
			check(t, err)
			return m.Voters
		}
		look := func(address string, follow bool) error {
			o := l.calling(l.data("acme"))
			o.Addresses, o.FollowRecovered = []string{address}, follow
			c, err := caller.Open(o)
			check(t, err)
			defer c.Close()
			ctx, cancel := context.WithTimeout(l.ctx, 10*time.Second)
			defer cancel()
			_, err = c.Jobs.List(ctx, &rppv1.ListRequest{})
			return err
		}
		original := stored()
		check(t, l.recoverFrom("voter-2", saved.file, bootstrap.Recovery{Drill: true}))
		check(t, l.recoverFrom("voter-3", saved.file, bootstrap.Recovery{}))
		drill, plain := l.open("voter-2").APIAddress(), l.open("voter-3").APIAddress()
		time.Sleep(time.Minute)

		if look(drill, true) == nil {
			t.Error("a user of the real cluster has called the drill")
		}
		operator := l.caller(datadir.OperatorDir(l.data("voter-2")), true, drill)
		ofDrill, err := saveBackup(l.ctx, operator)
		check(t, err)
		if len(ofDrill.proofs) != len(saved.proofs) {
			t.Errorf("the drill has %d proofs, want %d", len(ofDrill.proofs), len(saved.proofs))
		}
		if plan, err := (backup.Client{Operator: l.op, Timeout: time.Minute}).Plan(l.ctx, ofDrill.report(t)); plan == nil || !plan.Foreign {
			t.Errorf("the real cluster takes the drill's backup for its own: %+v, %v", plan, err)
		}
		wantCode(t, "a recovery from the drill's backup", l.recoverFrom("voter-4", ofDrill.file, bootstrap.Recovery{}), fault.CodeWrongCluster)

		check(t, look(plain, false))
		if !slices.Equal(stored(), original) {
			t.Errorf("one look has moved the identity from %v to %v", original, stored())
		}
		check(t, look(plain, true))
		if !slices.Equal(stored(), []string{plain}) {
			t.Errorf("the identity has not followed to %s, but has %v", plain, stored())
		}
	})
}

func TestBackupOfACopyAddsNoVoter(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l, saved := backedUp(t)
		members := l.memberCount()
		check(t, l.recoverFrom("voter-2", saved.file, bootstrap.Recovery{}))
		operator := l.caller(datadir.OperatorDir(l.data("voter-2")), true, l.open("voter-2").APIAddress())
		time.Sleep(time.Minute)
		ofCopy, err := saveBackup(l.ctx, operator)
		check(t, err)
		l.kill("voter-2")

		client := backup.Client{Operator: l.op, Timeout: time.Minute}
		if plan, err := client.Plan(l.ctx, ofCopy.report(t)); err != nil || plan.CopiedMS == 0 {
			t.Errorf("the plan %+v does not name the copy: %v", plan, err)
		}
		check(t, restoreFile(l.ctx, l.op, ofCopy.file, backup.Options{}))
		if l.memberCount() != members {
			t.Errorf("the cluster has %d members, want %d", l.memberCount(), members)
		}
	})
}

// A job has the same ID in every cluster, and at every submission.
func TestPlanCountsJobsThatTheBackupOnlyResembles(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		_, foreign := backedUp(t)
		l := newLife(t, 1, 1)
		acme := l.world.validator("acme")
		witness := l.witness()
		letGo := l.held()
		_, err := submit(l.ctx, acme, witness, "first")
		check(t, err)
		client := backup.Client{Operator: l.op, Timeout: time.Minute}
		report := foreign.report(t)
		var id fsm.JobID
		l.leader().machine.View(func(s *fsm.State) { id = s.LiveJobs()[0].ID })
		if _, known := report.State.Job(id); !known {
			t.Fatal("the other cluster lacks the job")
		}
		_, err = client.Plan(l.ctx, report)
		wantCode(t, "the other cluster's backup", err, fault.CodeWrongCluster)

		_, err = acme.Jobs.Cancel(l.ctx, &rppv1.CancelRequest{Id: id[:]})
		check(t, err)
		own, err := saveBackup(l.ctx, l.op)
		check(t, err)
		_, err = submit(l.ctx, acme, witness, "second")
		check(t, err)
		if plan, err := client.Plan(l.ctx, own.report(t)); err != nil || plan.Loss != (backup.Loss{Jobs: 1, Unfinished: 1}) {
			t.Errorf("the plan %+v does not count the job that was submitted again: %v", plan, err)
		}
		letGo()
	})
}

func TestAgeOfTheLastBackupSurvives(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 0)
		earlier, err := saveBackup(l.ctx, l.op) // It is never recorded, like a backup whose file was not stored.
		check(t, err)
		time.Sleep(3 * time.Minute)
		client := backup.Client{Operator: l.op, Timeout: time.Minute}
		draft, err := client.Begin(l.ctx)
		check(t, err)
		check(t, client.Record(l.ctx, draft))
		time.Sleep(time.Minute)
		client.WithoutProofs = true // Such a backup does not count.
		partial, err := client.Begin(l.ctx)
		check(t, err)
		check(t, client.Record(l.ctx, partial))
		check(t, restoreFile(l.ctx, l.op, earlier.file, backup.Options{}))
		for _, name := range l.voters() {
			l.kill(name)
		}
		l.open("voter-2")
		l.open("voter-3")
		time.Sleep(time.Minute)
		l.leader().machine.View(func(s *fsm.State) {
			last, withProofs := s.BackupAges(l.now().UnixMilli())
			if want := time.Duration(l.now().UnixMilli()-draft.TakenMS) * time.Millisecond; last != want || withProofs != want {
				t.Errorf("the ages are %s and %s, want %s", last, withProofs, want)
			}
		})
	})
}

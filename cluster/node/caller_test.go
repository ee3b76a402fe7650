package node

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// readOnlyDisk is the disk of a mounted secret.
type readOnlyDisk struct{ identity.FS }

func (readOnlyDisk) WriteAtomic(string, []byte, fs.FileMode) error { return fs.ErrPermission }

// service opens a Caller as a long-running program does. The Caller does not wait for a busy cluster.
func (l *life) service(dir string, adapt ...func(*caller.Options)) *caller.Caller {
	l.t.Helper()
	o := caller.Options{Dir: dir, Disk: identity.OS, Now: l.now, Rand: rand.Reader, Dial: l.dialer()}
	for _, a := range adapt {
		a(&o)
	}
	c, err := caller.OpenRenewed(l.ctx, o)
	check(l.t, err)
	l.t.Cleanup(c.Close)
	return c
}

func (l *life) tenantDir() string {
	dir := l.data("acme")
	l.joinAs("validator", "acme", "", dir)
	return dir
}

func listJobs(ctx context.Context, c *caller.Caller) error {
	_, err := c.Jobs.List(ctx, &rppv1.ListRequest{})
	return err
}

func TestOpenCallerOutlivesItsCertificates(t *testing.T) {
	for name, disk := range map[string]identity.FS{"writable": identity.OS, "read-only": readOnlyDisk{identity.OS}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLife(t, 1, 0)
				dir := l.tenantDir()
				first := l.credential(dir).Identity()
				c := l.service(dir, func(o *caller.Options) { o.Disk = disk })
				// These steps end before the last third of a lifetime, within it, and after the expiry.
				for i, step := range []struct {
					days     time.Duration
					renewals int
				}{{4, 0}, {1, 1}, {4, 1}, {1, 2}, {20, 3}, {30, 4}} {
					l.jump(step.days * day)
					l.settled()
					check(t, listJobs(l.ctx, c))
					time.Sleep(time.Second)
					if count := l.audited(l.leading(), "certificate.renew"); count != step.renewals {
						t.Fatalf("step %d: %d renewals, want %d", i, count, step.renewals)
					}
				}
				if stored := l.credential(dir).Identity(); (stored.Serial != first.Serial) != (disk == identity.OS) {
					t.Errorf("the stored certificate expires at %s", stored.NotAfter)
				}
				l.jump(38 * day)
				l.settled()
				if err := listJobs(l.ctx, c); !errors.Is(err, caller.ErrExpired) {
					t.Errorf("after the renewal period: %v", err)
				}
			})
		})
	}
}

func TestServiceStartsWithAnExpiredCertificateDuringAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		o := caller.Options{Dir: l.tenantDir(), Disk: readOnlyDisk{identity.OS}, Now: l.now, Rand: rand.Reader, Dial: l.dialer()}
		l.jump(10 * day)
		l.settled()
		var frozen atomic.Bool
		freezing(func(string) bool { return frozen.Load() })(&o)
		frozen.Store(true)
		began := time.Now()
		c, err := caller.OpenForService(l.ctx, o)
		check(t, err)
		defer c.Close()
		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("the start took %s", took)
		}
		frozen.Store(false)
		check(t, listJobs(l.ctx, c))
	})
}

func TestCallerRenewsWithoutCallsAndBeforeItCloses(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		dir := l.tenantDir()
		renewed := func() bool { return l.credential(dir).Identity().NotAfter.Sub(l.now()) > 6*day }
		l.jump(time.Until(l.credential(dir).RenewalTime()) - 30*time.Second)
		l.settled()
		idle := l.service(dir)
		time.Sleep(time.Minute)
		if !renewed() {
			t.Error("an idle caller has not renewed its certificate")
		}
		idle.Close()
		l.jump(5 * day)
		l.settled()
		l.setDelay(50*time.Millisecond, 50*time.Millisecond)
		command := l.service(dir)
		check(t, listJobs(l.ctx, command))
		command.Close()
		if !renewed() {
			t.Error("a short command has not renewed its certificate")
		}
	})
}

func TestCallerFollowsItsDirectory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		dir := l.tenantDir()
		c := l.service(dir)
		l.jump(5 * day)
		l.settled()
		_, err := caller.Renew(l.ctx, l.calling(dir))
		check(t, err)
		check(t, listJobs(l.ctx, c))
		time.Sleep(time.Second)
		if count := l.audited(l.leading(), "certificate.renew"); count != 1 {
			t.Errorf("%d renewals, but the other process's renewal is enough", count)
		}

		leaked := l.credential(dir).Identity().ID
		check(t, os.RemoveAll(dir))
		l.tenantDir()
		l.asOperator("removing the old identity", func(ctx context.Context, o *caller.Caller) error {
			_, err := o.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: leaked.String()})
			return err
		})
		check(t, listJobs(l.ctx, c))
	})
}

func TestCallerChecksItsIdentity(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		c := l.service(l.tenantDir())
		check(t, errors.Join(c.CheckSubmitter(), c.CheckAccepted(l.ctx)))
		auditor, _ := l.user("auditor")
		wantCode(t, "an auditor", l.service(auditor).CheckSubmitter(), fault.CodeDenied)
		_, err := l.op.Cluster.Remove(l.ctx, &rppv1.RemoveRequest{Node: c.Identity.ID.String()})
		check(t, err)
		wantCode(t, "a removed identity", c.CheckAccepted(l.ctx), fault.CodeRevoked)
		l.kill("voter-1")
		check(t, c.CheckAccepted(l.ctx))
	})
}

func TestWatchSurvivesTheExpiryOfItsCertificate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		dir := l.tenantDir()
		l.jump(3 * day)
		l.settled()
		c := l.service(dir)
		resp, err := submit(l.ctx, c, l.witness(), "")
		check(t, err)
		var watching sync.WaitGroup
		watching.Go(func() {
			if job, err := watch(l.ctx, c, resp.Job.Id); job.GetState() != rppv1.JobState_JOB_STATE_CANCELLED {
				t.Errorf("the watch ended with the state %v: %v", job.GetState(), err)
			}
		})
		time.Sleep(time.Second)
		l.jump(5 * day) // The machines have slept past the expiry.
		l.settled()
		poll.True(t, "the watch has renewed the certificate", func() bool { return !l.credential(dir).Invalid(l.now()) })
		_, err = c.Jobs.Cancel(l.ctx, &rppv1.CancelRequest{Id: resp.Job.Id})
		check(t, err)
		watching.Wait()
	})
}

// Together, the processes of one identity exceed every limit for one caller.
func TestCallersQueueBelowTheirLimits(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		const processes, callsEach = 2, 150
		l := newLife(t, 1, 0)
		dir, witness := l.tenantDir(), l.witness()
		l.setDelay(100*time.Millisecond, 100*time.Millisecond)
		var calls sync.WaitGroup
		var watching atomic.Int32
		var id atomic.Pointer[[]byte]
		var c *caller.Caller
		for range processes {
			own := l.service(dir, func(o *caller.Options) { o.StallLimit = api.StallLimit{After: 3 * time.Second} })
			c = own
			for range callsEach {
				calls.Go(func() {
					seen := sync.OnceFunc(func() { watching.Add(1) })
					defer seen()
					resp, err := submit(l.ctx, own, witness, "")
					if err != nil {
						t.Error(err)
						return
					}
					id.Store(&resp.Job.Id)
					job, err := own.Watch(l.ctx, [32]byte(resp.Job.Id), func(*rppv1.Job) error { seen(); return nil })
					if job.GetState() != rppv1.JobState_JOB_STATE_CANCELLED {
						t.Errorf("a watch ended with the state %v: %v", job.GetState(), err)
					}
				})
			}
		}
		began := time.Now()
		check(t, listJobs(l.ctx, c))
		if count := watching.Load(); count > callsEach {
			t.Errorf("a small call has waited behind %d submissions", count)
		}
		for watching.Load() < processes*callsEach {
			time.Sleep(time.Second)
		}
		if took := time.Since(began); took < 6*time.Second {
			t.Errorf("the queue was empty after %s, so it has not outlasted the limit on the time without progress", took)
		}
		_, err := c.Jobs.Cancel(l.ctx, &rppv1.CancelRequest{Id: *id.Load()})
		check(t, err)
		calls.Wait()
	})
}

// freezable is a connection that receives nothing while its node is frozen.
type freezable struct {
	net.Conn
	frozen func() bool
	closed atomic.Bool
}

func (c *freezable) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	for c.frozen() && !c.closed.Load() {
		time.Sleep(100 * time.Millisecond)
	}
	return n, err
}

func (c *freezable) Close() error {
	c.closed.Store(true)
	return c.Conn.Close()
}

// freezing makes the nodes seem frozen to a Caller while the function says so.
func freezing(frozen func(address string) bool) func(*caller.Options) {
	return func(o *caller.Options) {
		dial := o.Dial
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			c, err := dial(ctx, address)
			if err != nil {
				return nil, err
			}
			return &freezable{Conn: c, frozen: func() bool { return frozen(address) }}, nil
		}
	}
}

func TestCallerLeavesAFrozenVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 0)
		var frozen atomic.Value
		c := l.service(l.tenantDir(), freezing(func(address string) bool { return frozen.Load() == address }))
		resp, err := submit(l.ctx, c, l.witness(), "")
		check(t, err)
		var seen atomic.Bool
		var watching sync.WaitGroup
		watching.Go(func() {
			_, err := c.Watch(l.ctx, [32]byte(resp.Job.Id), func(*rppv1.Job) error { seen.Store(true); return nil })
			if err != nil {
				t.Error(err)
			}
		})
		poll.True(t, "the watch has begun", seen.Load)
		frozen.Store(c.Address())
		began := time.Now()
		_, err = c.Jobs.Cancel(l.ctx, &rppv1.CancelRequest{Id: resp.Job.Id})
		check(t, err)
		watching.Wait()
		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("the call and the watch took %s", took)
		}
	})
}

func TestQueuedCallsFailTogetherIfNoVoterAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		var frozen atomic.Bool
		c := l.service(l.tenantDir(), freezing(func(string) bool { return frozen.Load() }))
		frozen.Store(true)
		began := time.Now()
		var calls sync.WaitGroup
		for range 200 {
			calls.Go(func() {
				_, err := submit(context.Background(), c, []byte("witness"), "")
				wantCode(t, "a submission", err, fault.CodeUnreachable)
			})
		}
		calls.Wait()
		if took := time.Since(began); took > time.Minute {
			t.Errorf("the calls took %s to fail", took)
		}
	})
}

func TestReadOnlyIdentityServesAnyNumberOfProcesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		dir := l.tenantDir()
		notes := 0
		run := func(processes int) {
			for range processes {
				c := l.service(dir, func(o *caller.Options) {
					o.Disk = readOnlyDisk{identity.OS}
					o.NotStored = func(error) { notes++ }
				})
				check(t, listJobs(l.ctx, c))
				c.Close()
			}
			time.Sleep(time.Second)
		}
		l.jump(8 * day)
		l.settled()
		run(110)
		l.jump(28 * day)
		l.settled()
		run(2)
		if records := l.audited(l.leading(), "certificate.renew"); records != 2 || notes != 112 {
			t.Errorf("%d audit records, and %d processes could not store their certificate", records, notes)
		}
		// A holder that has stored the recent certificate gets a new one.
		first, err := caller.Renew(l.ctx, l.calling(dir))
		check(t, err)
		time.Sleep(time.Second)
		second, err := caller.Renew(l.ctx, l.calling(dir))
		check(t, err)
		if !second.NotAfter.After(first.NotAfter) {
			t.Errorf("the renewal of a certificate until %s lasts until %s", first.NotAfter, second.NotAfter)
		}
	})
}

func TestNewCertificatesAreRateLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		o := l.calling(l.tenantDir())
		o.WaitOnOverload = false
		var err error
		for i := 0; i < 110 && err == nil; i++ {
			_, err = caller.Renew(l.ctx, o)
		}
		if !fault.Is(err, fault.CodeOverload) {
			t.Errorf("110 new certificates: %v", err)
		}
	})
}

package node

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

func TestUnfetchedProofOutlastsAnOutage(t *testing.T) {
	testenv.Long(t)
	const retention = time.Minute
	for name, c := range map[string]struct {
		voters int
		outage func(*world)
	}{
		"a stop": {1, func(w *world) {
			w.stop("voter-1")
			time.Sleep(2 * retention)
			w.open("voter-1")
		}},
		"a stop of hours": {1, func(w *world) {
			w.kill("voter-1")
			w.ahead.Add(int64(5 * time.Hour))
			w.open("voter-1")
		}},
		"a lost majority": {3, func(w *world) {
			w.kill("voter-2")
			w.kill("voter-3")
			time.Sleep(2 * retention)
			w.open("voter-2")
		}},
		"a jump": {1, func(w *world) { w.ahead.Add(int64(5 * time.Hour)) }},
		"a jump that is set back": {1, func(w *world) {
			w.ahead.Add(int64(5 * time.Hour))
			time.Sleep(3 * expirePause)
			w.ahead.Store(0)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, w := start(t, c.voters, 1, func(c *config.Config) { c.Store.KeepProofs = config.Duration(retention) })
				tenant := w.validator("acme")
				job, _ := w.release(ctx, tenant, w.witness())
				awaited := w.releaseUnfetched(ctx)
				w.stop("worker-1")
				time.Sleep(expirePause)
				c.outage(w)
				w.leader()
				time.Sleep(retention / 2)
				_, err := tenant.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: awaited})
				check(t, err)
				time.Sleep(retention)
				for _, id := range [][]byte{job.Id, awaited} {
					_, err = tenant.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id})
					wantCode(t, "an expired proof", err, fault.CodeNoJob)
				}
			})
		})
	}
}

// releaseUnfetched returns the ID of a released job of the tenant acme.
func (w *world) releaseUnfetched(ctx context.Context) []byte {
	tenant := w.caller(w.data("acme"), true)
	resp, err := submit(ctx, tenant, w.witness(), "unfetched")
	check(w.t, err)
	job, err := watch(ctx, tenant, resp.Job.Id)
	check(w.t, err)
	return job.Id
}

func TestLateReportOfAKilledNodeDoesNotStopItsSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		killed := w.node("worker-1").services.reporter.Instance
		w.kill("worker-1")
		successor := w.open("worker-1")
		for range 10 {
			time.Sleep(2 * reporting.Interval)
			_, err := successor.peers.Leader().Peer.Report(ctx, &internalv1.ReportRequest{
				CommandVersion: fsm.CommandVersion, Instance: killed[:], LaterInstance: make([]byte, len(killed)),
			})
			check(t, err)
		}
		check(t, successor.Fault())
	})
}

func TestCloneStops(t *testing.T) {
	testenv.Long(t)
	for _, name := range []string{"voter-1", "voter-2", "worker-1"} { // voter-1 leads
		synctest.Test(t, func(t *testing.T) {
			_, w := start(t, 3, 1)
			time.Sleep(time.Minute)
			check(t, os.CopyFS(w.data("clone"), os.DirFS(w.data(name))))
			check(t, filepath.WalkDir(w.data("clone"), func(path string, _ fs.DirEntry, err error) error {
				return errors.Join(err, os.Chmod(path, 0o700))
			}))
			w.config("clone")
			w.startWith = func(c *Config) { c.Config.Node.Name = name }
			clone := w.open("clone")
			poll.True(t, "the clone of "+name+" has stopped", func() bool { return clone.Fault() != nil })
			wantCode(t, "the clone of "+name, clone.Fault(), fault.CodeTwin)
			check(t, w.node(name).Fault())
		})
	}
}

// The worker refuses the certificate of the removed voter, which says nothing about the worker's own membership.
func TestWorkerThatReachesOnlyARemovedVoterKeepsRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 2, 1)
		removed := w.node("voter-2")
		w.stop("worker-1")
		w.startWith = func(c *Config) { c.Peers = []string{removed.APIAddress()} }
		worker := w.open("worker-1")
		check(t, w.tryRemove(ctx, &rppv1.RemoveRequest{Node: "voter-2"}))
		time.Sleep(2 * reporting.Interval)
		w.kill("voter-1")
		time.Sleep(time.Minute)
		check(t, worker.Fault())
	})
}

func TestStatusNamesAWrongClock(t *testing.T) {
	testenv.Long(t)
	for _, offset := range []time.Duration{3 * day, -3 * day} {
		synctest.Test(t, func(t *testing.T) {
			_, w := start(t, 3, 1)
			var ahead atomic.Int64
			w.stop("voter-3")
			w.startWith = func(c *Config) {
				c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
			}
			w.open("voter-3")
			time.Sleep(time.Minute)
			ahead.Store(int64(offset))
			var findings []*rppv1.HealthFinding
			for seconds := range 90 {
				time.Sleep(time.Second)
				findings = w.status().Findings
				for _, f := range findings {
					if strings.Contains(f.Remedy, "MTU") {
						t.Fatalf("%s: after %d s, a finding blames the network: %v", offset, seconds, findings)
					}
				}
			}
			if !slices.ContainsFunc(findings, func(f *rppv1.HealthFinding) bool {
				return f.Subject == "voter-3" && strings.Contains(f.Remedy, "clock")
			}) {
				t.Errorf("%s: no finding names the clock: %v", offset, findings)
			}
		})
	}
}

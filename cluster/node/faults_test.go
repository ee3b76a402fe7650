package node

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

func (w *world) awaitHealthy() {
	w.t.Helper()
	poll.True(w.t, "the cluster is healthy", func() bool { return w.status().Health == health.Healthy.String() })
}

func TestFaultIsAFindingWithItsCause(t *testing.T) {
	testenv.Long(t)
	for _, name := range []string{"voter-1", "voter-3", "worker-2"} { // voter-1 leads
		synctest.Test(t, func(t *testing.T) {
			ctx, w := start(t, 3, 2)
			w.awaitHealthy()
			w.node(name).tasks.Fail(errors.New("store: write failed:\n\x1b[2Jinput/output error"))
			w.stop(name)
			time.Sleep(2 * time.Second)
			w.wantFinding(health.NodeDown, health.Degraded, name+" has stopped on a fault: store: write failed:  [2Jinput/output error")
			_, err := w.callAt(w.operatorDir(), w.leader().APIAddress()).Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{})
			check(t, err)
			time.Sleep(time.Minute)
			w.wantFinding(health.NodeDown, health.Degraded, name, "input/output error")

			w.open(name)
			w.awaitHealthy()
			w.stop(name)
			time.Sleep(10 * time.Second)
			if s := w.status(); s.Health != health.Healthy.String() {
				t.Errorf("%s has shut down cleanly, but the findings are %v", name, s.Findings)
			}
		})
	}
}

// In a rolling upgrade, a voter shuts down cleanly and then fails to start.
func TestFailedStartIsAFinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 3, 1)
		w.stop("voter-3")
		time.Sleep(10 * time.Second)
		check(t, os.RemoveAll(filepath.Join(w.data("voter-3"), "raft")))
		if w.tryOpen("voter-3") == nil {
			t.Fatal("the voter has started without its log")
		}
		time.Sleep(time.Second)
		w.wantFinding(health.NodeDown, health.Degraded, "voter-3 has stopped on a fault: it cannot start")
	})
}

func TestVoterWithoutAVoteIsAFinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 1)
		w.add("voter-2")
		poll.True(t, "the newcomer gossips", func() bool { return len(w.node("voter-2").gossip.Members()) == 3 })
		w.stop("voter-2")
		time.Sleep(10 * time.Second)
		w.wantFinding(health.NoVote, health.Degraded, "voter-2 has no vote: it has shut down")
		w.open("voter-2")
		w.awaitHealthy()
	})
}

func TestRemovedVoterThatCallsIsAFinding(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		_, err := w.op.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: "voter-3"})
		check(t, err)
		<-w.node("voter-3").Faulted()
		w.stop("voter-3")
		time.Sleep(time.Minute)
		if f := w.finding(health.RemovedVoter); f != nil {
			t.Errorf("a routine removal is a finding: %v", f)
		}
		w.open("voter-3")
		time.Sleep(5 * time.Second)
		w.stop("voter-3")
		w.wantFinding(health.RemovedVoter, health.Degraded, "the removed voter voter-3", "erase")
		time.Sleep(3 * time.Minute)
		w.wantFinding(health.RemovedVoter, health.Healthy, "voter-3", "last called")
	})
}

// The lost voters return after a recovery, and elect their own leader.
func TestSecondClusterIsAFinding(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 0)
		file, err := backup.Open(l.backup())
		check(t, err)
		for _, name := range l.members {
			l.kill(name)
		}
		l.start("voter-2", "voter-3")
		l.awaitLeader()
		time.Sleep(time.Minute)

		l.hosts["voter-4"] = &host{api: l.hosts["voter-1"].api, gossip: l.hosts["voter-1"].gossip}
		l.names = append([]string{"voter-4"}, l.names...)
		_, err = bootstrap.Recover(bootstrap.Recovery{
			Founding: bootstrap.Founding{Config: l.config("voter-4"), Disk: identity.OS, Now: l.now, Rand: rand.Reader},
			Root:     l.root, Backup: file, Log: slog.New(slog.DiscardHandler), Keep: func(config.Config) error { return nil },
		})
		check(t, err)
		l.start("voter-4")
		time.Sleep(5 * time.Minute)
		l.wantFinding(health.RemovedVoter, health.Degraded, "voter-4", "the removed voter voter-2")
	})
}

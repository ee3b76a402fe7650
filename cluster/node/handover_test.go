package node

import (
	"bytes"
	"context"
	"io"
	"os"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/test/fakedisk"
	"rpp-node/prover/platform/testenv"
)

// belowReserve is free space that a node can use, but not for jobs.
const belowReserve = 64 << 20

func (w *world) setFree(bytes uint64, names ...string) {
	for _, name := range names {
		w.hosts[name].disk.SetFree(bytes)
	}
}

func (w *world) wantLeader(name string) {
	w.t.Helper()
	if got := w.leader().Name(); got != name {
		w.t.Fatalf("%s leads, want %s", got, name)
	}
}

func (w *world) wantMayFail(want uint32) {
	w.t.Helper()
	if s := w.status(); s.Quorum.MayFail == nil || s.Quorum.GetMayFail() != want {
		w.t.Errorf("%v, want that %d may fail; findings: %v", s.Quorum, want, s.Findings)
	}
}

func (w *world) requestTransfer(ctx context.Context, req *rppv1.TransferLeadershipRequest) error {
	_, err := w.op.Cluster.TransferLeadership(ctx, req)
	return err
}

func TestLeaderThatCannotServeHandsOver(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		cause  health.Cause
		within time.Duration
		inject func(*world)
	}{
		{health.DiskFull, 6 * time.Second, func(w *world) { w.setFree(belowReserve, "voter-1") }},
		{health.DiskFull, 6 * time.Second, func(w *world) { w.setFree(0, "voter-1") }},
		{health.DataMissing, 6 * time.Second, func(w *world) { check(w.t, os.Rename(w.data("voter-1")+"/raft", w.data("moved"))) }},
		{health.VoterLink, 40 * time.Second, func(w *world) { w.hosts["voter-1"].dropsLarge.Store(true) }},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, w := start(t, 3, 1)
			w.validator("acme")
			w.awaitHealthy()
			time.Sleep(15 * time.Second)
			w.wantMayFail(1)
			c.inject(w)
			time.Sleep(c.within)
			leader := w.leader()
			if leader.Name() == "voter-1" {
				t.Fatalf("%s: voter-1 still leads: %v", c.cause, w.status().Findings)
			}
			job, proof := w.release(ctx, w.caller(w.data("acme"), true, leader.APIAddress()), w.witness())
			if c.cause == health.DiskFull { // Users still call the former leader, which cannot store the proof.
				got, err := w.callAt(w.data("acme"), w.node("voter-1").APIAddress()).Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: job.Id})
				check(t, err)
				if !bytes.Equal(got.ProofFile, proof) {
					t.Error("the full voter serves another proof")
				}
			}
			term := leader.raft.Term()
			time.Sleep(time.Minute)
			w.wantFinding(c.cause, health.Degraded, "voter-1")
			w.wantMayFail(0)
			if now := w.leader().raft.Term(); now != term {
				t.Errorf("%s: the term has moved from %d to %d", c.cause, term, now)
			}
		})
	}
}

func TestLeaderStaysIfNoVoterIsBetter(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.awaitHealthy()
		voters, term := w.names[:3], w.leader().raft.Term()
		w.setFree(belowReserve, voters...)
		time.Sleep(30 * time.Second)
		wantCode(t, "a transfer among full voters", w.requestTransfer(ctx, &rppv1.TransferLeadershipRequest{}), fault.CodeCannotLead)
		for i := range 12 { // One disk after the other has free space for a moment.
			w.setFree(fakedisk.TotalBytes, voters[i%3])
			time.Sleep(8 * time.Second)
			w.setFree(belowReserve, voters...)
		}
		w.setFree(fakedisk.TotalBytes, voters...)
		for _, name := range voters {
			w.hosts[name].dropsLarge.Store(true)
		}
		time.Sleep(4 * time.Minute)
		if now := w.leader().raft.Term(); now != term {
			t.Errorf("the term has moved from %d to %d", term, now)
		}
		w.wantFinding(health.CannotReplicate, health.Unhealthy, "the leader voter-1 cannot accept jobs")
	})
}

func TestNoHandoverChoosesAFullVoter(t *testing.T) {
	testenv.Long(t)
	for full, able := range map[string]string{"voter-2": "voter-3", "voter-3": "voter-2"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, w := start(t, 3, 1)
			w.awaitHealthy()
			w.setFree(belowReserve, full)
			time.Sleep(3 * time.Second)
			w.wantMayFail(0)
			wantCode(t, "a transfer to a full voter", w.requestTransfer(ctx, &rppv1.TransferLeadershipRequest{Node: full}), fault.CodeCannotLead)
			for _, next := range []string{able, "voter-1"} {
				check(t, w.requestTransfer(ctx, &rppv1.TransferLeadershipRequest{}))
				w.wantLeader(next)
			}
			w.stop("voter-1")
			w.wantLeader(able)
			w.open("voter-1")
			time.Sleep(5 * time.Second)

			check(t, w.requestTransfer(ctx, &rppv1.TransferLeadershipRequest{Node: full, Force: true}))
			w.wantLeader(full)
			time.Sleep(5 * time.Second)
			if w.leader().Name() == full {
				t.Error("the full voter has not handed over again")
			}
		})
	}
}

func TestVoterThatStaysAwayDegradesTheCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.awaitHealthy()
		w.stop("voter-3")
		time.Sleep(10 * time.Second)
		w.wantFinding(health.NodeDown, health.Healthy, "voter-3 has shut down")
		w.wantMayFail(0)
		check(t, w.requestTransfer(ctx, &rppv1.TransferLeadershipRequest{}))
		time.Sleep(12 * time.Second)
		w.wantFinding(health.NodeDown, health.Degraded, "voter-3 has shut down and has not returned")

		w.setFree(0, "voter-3") // It starts with the help of its ballast.
		w.open("voter-3")
		time.Sleep(5 * time.Second)
		w.wantFinding(health.DiskFull, health.Degraded, "voter-3")
		w.wantMayFail(0)
		w.setFree(fakedisk.TotalBytes, "voter-3")
		w.awaitHealthy()
		w.wantMayFail(1)
	})
}

func TestVoterWithoutItsDataStopsOnlyIfTheOthersCanGoOn(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		down, gone []string
		stops      bool
	}{
		{nil, []string{"voter-2"}, true},
		{[]string{"voter-3"}, []string{"voter-2"}, false},
		{nil, []string{"voter-1", "voter-2", "voter-3"}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, w := start(t, 3, 1)
			w.validator("acme")
			w.awaitHealthy()
			w.release(ctx, w.caller(w.data("acme"), true, w.leader().APIAddress()), w.witness())
			for _, name := range c.down {
				w.stop(name)
			}
			for _, name := range c.gone {
				check(t, os.Rename(w.data(name)+"/raft", w.data("moved-"+name)))
			}
			time.Sleep(3 * dataGoneGrace)
			for _, name := range c.gone {
				if err := w.node(name).Fault(); (err != nil) != c.stops {
					t.Errorf("%v down, %v without data: the fault of %s is %v", c.down, c.gone, name, err)
				}
			}
			draft, err := backup.Client{Operator: w.op, Timeout: time.Minute}.BeginStale(ctx, "voter-1")
			check(t, err)
			_, err = draft.Write(ctx, io.Discard, nil)
			check(t, err)
		})
	}
}

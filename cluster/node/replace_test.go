package node

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

func (w *world) votes(name string) bool {
	return slices.Contains(w.leader().commit.Voters(), w.node(name).ID())
}

// lead waits until a voter has its vote, and makes it the leader.
func (w *world) lead(ctx context.Context, name string) {
	w.t.Helper()
	poll.True(w.t, name+" has a vote", func() bool { return w.votes(name) })
	_, err := w.op.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{Node: name})
	check(w.t, err)
	poll.True(w.t, name+" leads", w.node(name).Leading)
}

func (w *world) tryRemove(ctx context.Context, req *rppv1.RemoveRequest) error {
	_, err := w.op.Cluster.Remove(ctx, req)
	return err
}

// lose deletes a file on some voters, and has them notice it.
func (w *world) lose(ctx context.Context, file []byte, voters ...string) {
	w.t.Helper()
	for _, name := range voters {
		check(w.t, w.node(name).Lose(ctx, fsm.DigestOf(file)))
	}
	for _, name := range voters {
		check(w.t, w.node(name).Check(ctx))
	}
}

func (w *world) awaitCopies(file []byte, voters ...string) {
	w.t.Helper()
	for _, name := range voters {
		poll.True(w.t, name+" has the file", func() bool { return w.node(name).replica.Has(fsm.DigestOf(file)) })
	}
}

func (w *world) awaitCause(cause health.Cause, present bool) {
	w.t.Helper()
	poll.True(w.t, fmt.Sprintf("%s is %t", cause, present), func() bool { return slices.Contains(causes(w.status()), cause) == present })
}

var founders = []string{"voter-1", "voter-2", "voter-3"}

func TestReplacingEveryVoterOverASlowLinkLosesNothing(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		v := w.validator("acme")
		job, proof := w.release(ctx, v, w.witness())
		letGo := w.held()
		waiting, err := submit(ctx, v, w.witness(), "")
		check(t, err)

		w.rate.Store(int64(len(proof)) / 15)
		for i, old := range founders {
			name := fmt.Sprintf("voter-%d", 4+i)
			n := w.add(name)
			time.Sleep(10 * time.Second)
			if w.votes(name) || len(n.services.health.Ready()) == 0 || w.status().Health == health.Healthy.String() {
				t.Fatalf("%s lacks the proof, but it has a vote, is ready, or leaves the cluster healthy", name)
			}
			w.lead(ctx, name)
			w.remove(old)
			w.kill(old)
		}
		w.rate.Store(0)
		letGo()

		v = w.caller(w.data("acme"), true, w.leader().APIAddress())
		if !bytes.Equal(w.proof(ctx, v, job.Id), proof) {
			t.Error("the released proof has changed")
		}
		w.proof(ctx, v, waiting.Job.Id)
	})
}

func TestRemovalWaitsForAVoterThatWasAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.stop("voter-3")
		_, proof := w.release(ctx, w.validator("acme"), w.witness())
		w.rate.Store(int64(len(proof)) / 25)
		w.open("voter-3")
		w.awaitCause(health.FilesMissing, true)
		wantCode(t, "a removal that does not wait", w.tryRemove(ctx, &rppv1.RemoveRequest{Node: "voter-2", NoWait: true}), fault.CodeFilesMissing)

		check(t, w.tryRemove(ctx, &rppv1.RemoveRequest{Node: "voter-2"}))
		if !w.node("voter-3").replica.Has(fsm.DigestOf(proof)) {
			t.Error("the removal has left one copy of the proof")
		}
		w.awaitCause(health.FilesMissing, false)
	})
}

func TestLostFilesAreReportedAndBlockNothing(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		v := w.validator("acme")
		first, second := w.witness(), w.witness()
		job, proof := w.release(ctx, v, first)
		letGo := w.held()
		waiting, err := submit(ctx, v, second, "")
		check(t, err)
		w.awaitCopies(proof, founders...)
		w.awaitCopies(second, founders...)
		w.kill("voter-3")
		w.lose(ctx, proof, "voter-1", "voter-2")
		w.lose(ctx, second, "voter-1", "voter-2")

		wantCode(t, "removing the only copy", w.tryRemove(ctx, &rppv1.RemoveRequest{Node: "voter-3"}), fault.CodeFilesMissing)
		if slices.Contains(causes(w.status()), health.FilesLost) {
			t.Error("the files count as lost while a member may have them")
		}
		check(t, w.tryRemove(ctx, &rppv1.RemoveRequest{Node: "voter-3", Force: true}))
		w.awaitCause(health.FilesLost, true)
		_, err = v.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: job.Id})
		wantCode(t, "fetching the proof", err, fault.CodeFileLost)
		if ended, err := watch(ctx, v, waiting.Job.Id); ended.GetCode() != string(fault.CodeLost) {
			t.Errorf("the job without a witness: %v, %v", ended, err)
		}
		poll.True(t, "the metric counts the proof", func() bool { return slices.Contains(w.metricNames(w.leader()), "rpp_cluster_files_lost 1\n") })

		// This member never starts, so it never says that it lacks the proof.
		token, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "voter"})
		check(t, join(ctx, w.joining(token, "absent")))
		w.add("voter-4")
		w.lead(ctx, "voter-4")
		w.remove("absent")
		w.remove("voter-2")

		// The remedy works.
		letGo()
		_, err = v.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}})
		check(t, err)
		w.awaitCause(health.FilesLost, false)
		w.release(ctx, v, first)
		w.release(ctx, v, second)
	})
}

// The leader that restores the state was down when the proof was sent.
func TestRestoredProofSurvivesAChangeOfLeader(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		ctx, w := l.ctx, l.world
		v := w.validator("acme")
		job, proof := w.release(ctx, v, w.witness())
		w.awaitCopies(proof, founders...)
		saved := l.backedUpState()
		_, err := v.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}})
		check(t, err)
		w.lose(ctx, proof, founders...)
		w.snapshot(ctx, "voter-3") // After its restart, this voter has no reason to fetch the proof.
		w.stop("voter-3")

		digest := fsm.DigestOf(proof)
		_, err = w.op.Cluster.RestoreProof(ctx, &rppv1.RestoreProofRequest{Digest: digest[:], ProofFile: proof})
		check(t, err)
		n := w.open("voter-3")
		poll.True(t, "voter-3 is ready", func() bool { return len(n.services.health.Ready()) == 0 })
		w.lead(ctx, "voter-3")
		w.kill("voter-1")

		stream, err := w.callAt(w.operatorDir(), n.APIAddress()).Cluster.Restore(ctx)
		check(t, err)
		digest = fsm.DigestOf(saved)
		check(t, stream.Send(&rppv1.RestoreRequest{Size: uint64(len(saved)), Digest: digest[:], Data: saved}))
		_, err = stream.CloseAndReceive()
		check(t, err)
		if !bytes.Equal(w.proof(ctx, v, job.Id), proof) {
			t.Error("the restored proof has changed")
		}
	})
}

func (w *world) snapshot(ctx context.Context, voters ...string) {
	w.t.Helper()
	for _, name := range voters {
		check(w.t, w.node(name).commit.CatchUp(ctx))
		_, _, err := w.node(name).raft.Snapshot(ctx)
		check(w.t, err)
	}
}

// Every certificate has the founder's issuer in its chain, and no snapshot has the newest voter.
func TestReplacedVotersElectALeaderAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 2, 0)
		w.lead(ctx, "voter-2")
		w.remove("voter-1")
		w.kill("voter-1")
		w.snapshot(ctx, "voter-2")
		w.add("voter-3")
		poll.True(t, "voter-3 has a vote", func() bool { return w.votes("voter-3") })
		w.kill("voter-2")
		w.kill("voter-3")
		w.open("voter-2")
		w.open("voter-3")
		w.leader()
	})
}

func TestNodesThatWereAwayFollowANewVoter(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 4, 1)
		w.lead(ctx, "voter-2")
		w.remove("voter-1")
		founder := identity.NodeID(w.node("voter-1").ID())
		w.kill("voter-1")
		poll.True(t, "the worker knows of the removal", func() bool { return w.node("worker-1").view.Revoked(founder) })
		w.snapshot(ctx, "voter-4")
		w.stop("voter-4")
		w.stop("worker-1")

		newcomer := w.add("voter-5")
		poll.True(t, "voter-5 has a vote", func() bool { return w.votes("voter-5") })
		w.lead(ctx, "voter-5")
		returned := w.open("voter-4")
		w.open("worker-1")
		poll.True(t, "the voter follows", func() bool { return returned.commit.CatchUp(ctx) == nil })
		poll.True(t, "the worker has a session", func() bool { return newcomer.Connected(ctx, "worker-1") })
	})
}

// A leader that has lost its majority keeps its role until its lease ends, and one follower can still reach it.
func TestFollowerDoesNotCatchUpWithAnUnconfirmedLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The lease is half of this time. It must outlast the pause between two heartbeats, and two kills, each of which
		// can take several seconds.
		ctx, w := start(t, 4, 0, func(c *config.Config) { c.Advanced.Election = config.Duration(40 * time.Second) })
		follower := w.node("voter-2")
		check(t, follower.commit.CatchUp(ctx))
		w.kill("voter-3")
		w.kill("voter-4")
		if !w.node("voter-1").Leading() {
			t.Fatal("the leader has already stepped down")
		}
		wantCode(t, "catching up", follower.commit.CatchUp(ctx), fault.CodeNoLeader)
	})
}

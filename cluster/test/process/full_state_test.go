//go:build linux

package process

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
)

const (
	// voterBytes is the memory that the manual asks for a voter.
	voterBytes = 2 << 30
	// These are the manual's figures for the commands. A restore holds two states.
	backupBytes, recoverBytes, restoreBytes = 1280 << 20, 1536 << 20, 1792 << 20
	// provableJobs is the number of waiting jobs that are no copies.
	provableJobs = 20
)

// TestFullStateGate operates a cluster that has the most finished and waiting jobs, on voters with the least memory.
func TestFullStateGate(t *testing.T) {
	testenv.Gate(t, "gate-full-state")
	finished, waiting := testenv.Scaled(t, fsm.MaxFinishedJobs), testenv.Scaled(t, waitingJobsMax)
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	limit := memoryLimiter(t)
	f := newFullFleet(ctx, t)
	f.onStart = limit
	for _, v := range f.voters {
		limit(v)
	}
	var ids [][]byte
	for range provableJobs {
		ids = append(ids, f.submit())
	}
	var voterPeak, commandPeak int64
	began := time.Now()
	done := func(step string, commandPeakBytes, commandBytesMax int64) {
		var peak int64
		for _, v := range f.voters {
			peak = max(peak, f.figure(v, "status", "VmHWM")<<10)
		}
		voterPeak = max(voterPeak, peak)
		commandPeak = max(commandPeak, commandPeakBytes)
		t.Logf("%.0f s, %s: the voters' peak is %d MiB, and the command's %d MiB", time.Since(began).Seconds(), step, peak>>20, commandPeakBytes>>20)
		if peak > voterBytes*9/10 || commandPeakBytes > commandBytesMax {
			t.Errorf("%s needs too much memory", step)
		}
	}

	// The second restore is the worst case, because it replaces a full state with one that has other jobs.
	var want fsm.Digest
	for _, step := range []string{"restore", "restore over a full state"} {
		var peak int64
		want, peak = f.fill(finished, waiting)
		f.awaitVoters(waiting)
		done(step, peak, restoreBytes)
	}
	saved := filepath.Join(f.dir, "saved.backup")
	backUp := func(step string, flags ...string) {
		done(step, f.operate(append([]string{"cluster", "backup", "-o", saved}, flags...)...), backupBytes)
		if f.jobsIn(saved) != want {
			t.Fatalf("%s: the jobs have changed", step)
		}
	}
	backUp("backup")

	f.restart(syscall.SIGKILL, 0, 1, 2)
	backUp("backup after a restart")

	s, data := f.newSlot("voter-4"), filepath.Join(f.dir, "voter-4")
	f.must(f.configure(s, data, adaptToFullState))
	added, err := f.launch(s, data, "start", "--join", f.token(&rppv1.CreateTokenRequest{Role: "voter"}))
	f.must(err)
	f.voters = append(f.voters, added)
	f.awaitVoters(waiting)
	backUp("backup of the new voter's copy", "--stale", "--api", added.listen.API)

	f.addWorker("worker")
	for _, id := range ids {
		f.fetch(id)
	}
	done("proofs", 0, 0)

	f.onStart = nil
	s, data = f.newSlot("recovered"), filepath.Join(f.dir, "recovered")
	f.must(f.configure(s, data, adaptToFullState))
	done("recovery", f.run("recover", "--drill", "--backup", saved, "--root", filepath.Join(f.voters[0].data, "root.sealed"), "--data", data), recoverBytes)
	fmt.Printf("full-state finished=%d waiting=%d voters=%d proved=%d voter_peak_mib=%d command_peak_mib=%d\n",
		finished, waiting, len(f.voters), len(ids), voterPeak>>20, commandPeak>>20)
}

// jobsIn returns the digest of the jobs in a backup.
func (f *fullFleet) jobsIn(name string) fsm.Digest {
	file, err := os.Open(name)
	f.must(err)
	defer file.Close()
	got, err := backup.Decode(file, fsm.Records{})
	f.must(err)
	return digestOfJobs(got.State)
}

// fetch waits for the proof of a job, and verifies it.
func (f *fullFleet) fetch(id []byte) {
	f.must(poll.Retry(f.ctx, poll.DefaultLimit, func() error {
		resp, err := f.tenant.Jobs.Get(f.ctx, &rppv1.GetRequest{Id: id})
		if err != nil {
			return err
		}
		_, err = f.tenant.FetchCircuitProof(f.ctx, f.request.Circuit, id, resp.Job)
		return err
	}))
}

// memoryLimiter returns a function that puts a process into a control group of its own, which has voterBytes.
func memoryLimiter(t *testing.T) func(*instance) {
	parent, limitFile := "/sys/fs/cgroup", "memory.max"
	own, _ := os.ReadFile("/proc/self/cgroup")
	if v1 := regexp.MustCompile(`:memory:(.*)`).FindSubmatch(own); v1 != nil {
		parent, limitFile = filepath.Join(parent, "memory", string(v1[1])), "memory.limit_in_bytes"
	}
	var groups []string
	t.Cleanup(func() { // The processes, which are started later, have ended by then.
		for _, dir := range groups {
			if err := os.Remove(dir); err != nil {
				t.Error(err)
			}
		}
	})
	return func(p *instance) {
		dir, err := os.MkdirTemp(parent, "rpp-processtest-")
		if err == nil {
			groups = append(groups, dir)
			err = os.WriteFile(filepath.Join(dir, limitFile), fmt.Append(nil, voterBytes), 0)
		}
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, "cgroup.procs"), fmt.Append(nil, p.cmd.Process.Pid), 0)
		}
		if err != nil {
			testenv.SkipMissing(t, "no control group for memory: %v", err)
		}
	}
}

// TestMeasureFullState compares the leader's CPU time in a cluster with a full state and in one with 1,000 jobs.
func TestMeasureFullState(t *testing.T) {
	paired.Only(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	full, small := newFullFleet(ctx, t), newFullFleet(ctx, t)
	full.submit()
	small.submit()
	// Only a consensus job can join so long a queue, and one tenant may not take its last place.
	fullWaiting, smallWaiting := waitingJobsMax-2, 333
	full.fill(fsm.MaxFinishedJobs, fullWaiting)
	small.fill(667, smallWaiting)
	subject := func() paired.Times { return full.timeCalls(fullWaiting) }
	base := func() paired.Times { return small.timeCalls(smallWaiting) }
	subject()
	base()
	paired.Run(t, subject, base)
	for range paired.Count(t) {
		full.restart(syscall.SIGTERM, 0, 1, 2)
		paired.Record(t, "restart", cpuTime(full.awaitVoters(fullWaiting)).Seconds())
	}
}

const callsPerSample = 25

// timeCalls returns the leader's mean CPU time for each kind of call, and for an idle second.
func (f *fullFleet) timeCalls(waiting int) paired.Times {
	leader := f.awaitVoters(waiting)
	timed := func(call func()) time.Duration {
		before := cpuTime(leader)
		call()
		return cpuTime(leader) - before
	}
	times := paired.Times{"idle": timed(func() { time.Sleep(3 * time.Second) }) / 3}
	// Each call follows a change of the state, as in a busy cluster.
	for range callsPerSample {
		witness, err := os.ReadFile(f.newConsensusWitness())
		f.must(err)
		var accepted *rppv1.SubmitResponse
		times["submission"] += timed(func() {
			accepted, err = f.tenant.Jobs.Submit(f.ctx, &rppv1.SubmitRequest{Family: "consensus", Witness: witness})
			f.must(err)
		}) / callsPerSample
		times["scrape"] += timed(func() {
			resp, err := http.Get("http://" + leader.listen.HTTP + "/metrics")
			f.must(err)
			defer resp.Body.Close()
			_, err = io.Copy(io.Discard, resp.Body)
			f.must(err)
		}) / callsPerSample
		_, err = f.tenant.Jobs.Cancel(f.ctx, &rppv1.CancelRequest{Id: accepted.Job.Id})
		f.must(err)
		times["status"] += timed(func() { f.operate("status") }) / callsPerSample
	}
	return times
}

// cpuTime returns the CPU time of a process, which has a finer resolution than cpuTicks.
func cpuTime(p *instance) time.Duration {
	const schedulerClock = 2
	var now unix.Timespec
	_ = unix.ClockGettime(int32(^p.cmd.Process.Pid<<3|schedulerClock), &now) // A process that has ended fails the test elsewhere.
	return time.Duration(now.Nano())
}

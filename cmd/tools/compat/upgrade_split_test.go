package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// A cluster is upgraded node by node while it splits proofs, and goes back to the release in the reverse order. Each
// node is stopped while a split proof runs. No job fails, and every proof verifies.
func TestUpgradeDuringSplitsGate(t *testing.T) {
	testenv.Gate(t, "gate-upgrade-splits")
	release := lastRelease(t)
	old, today := build(t, release), build(t, "")
	r := &roll{t: t, dir: t.TempDir(), group: testenv.ProcessGroup(t), nodes: map[string]*exec.Cmd{}}
	r.found(old)
	r.run(old, "circuits", "enable", "--data", "a")
	for _, name := range []string{"x", "y"} {
		r.run(old, "join", r.token(old, "worker"), "--data", name, "--name", name, "--listen", hostOf(name)+":7400")
		r.start(old, name)
	}
	ctx, stop := context.WithCancel(t.Context())
	load := &heavyLoad{roll: r, program: old}
	var client sync.WaitGroup
	client.Go(func() { load.submitInTurn(ctx) })
	defer client.Wait()
	defer stop()

	workerPrograms := map[string]string{"w": old, "x": old, "y": old}
	moves := 0
	move := func(program, name string) {
		load.duringSplit(aloneInBuild(workerPrograms), func() { r.stop(name) })
		r.start(program, name)
		r.whole(program)
		if _, isWorker := workerPrograms[name]; isWorker {
			workerPrograms[name] = program
		}
		moves++
	}
	nodes := []string{"b", "c", "a", "w", "x", "y"}
	for _, name := range nodes {
		move(today, name)
	}
	for _, name := range slices.Backward(nodes) {
		move(old, name)
	}
	load.duringSplit(aloneInBuild(workerPrograms), stop)
	client.Wait()
	if r.proved == 0 || r.lost > 0 || t.Failed() {
		t.Fatalf("%d proved, %d lost", r.proved, r.lost)
	}
	fmt.Printf("upgrade-splits release=%s moves=%d jobs=%d lost=%d drains=%d bursts=%d\n", release, moves, r.proved, r.lost, load.drains, load.bursts)
}

// aloneInBuild returns the workers whose program no other worker runs. A proof is split only within a build.
func aloneInBuild(workerPrograms map[string]string) []string {
	workers := map[string][]string{}
	for name, program := range workerPrograms {
		workers[program] = append(workers[program], name)
	}
	var alone []string
	for _, names := range workers {
		if len(names) == 1 {
			alone = append(alone, names[0])
		}
	}
	return alone
}

// heavyLoad submits jobs that are large enough to be split.
type heavyLoad struct {
	*roll
	program string // of the client

	jobs atomic.Int64 // the number of jobs so far, which is the seed of the next job
	// current is the name of the job that submitInTurn waits for, and ended counts its earlier jobs.
	current atomic.Pointer[string]
	ended   atomic.Int64

	drains, bursts int // how often duringSplit has needed each
}

// submitInTurn submits one job after another until ctx is done.
func (l *heavyLoad) submitInTurn(ctx context.Context) {
	for ctx.Err() == nil {
		name := l.writeJob()
		l.current.Store(&name)
		l.prove(name)
		l.ended.Add(1)
	}
}

// duringSplit calls act while a job is running on more than one device. alone lists the workers that can have no helper.
//
// The scheduler gives a job to the device with the best measured rate, and splits it only if the helpers promise a large
// gain. On a busy machine the rates are noisy, and a device that gets no job is not measured again, so a correct
// scheduler can keep every job whole for minutes. If a few jobs end without a split, duringSplit removes the usual causes:
//
//  1. The fastest worker may have no helper, so the workers in alone are drained until act has returned.
//  2. The helpers may seem slower than they are, so bursts of jobs have their rates measured again.
func (l *heavyLoad) duringSplit(alone []string, act func()) {
	l.t.Helper()
	const burstsMax = 10
	err := l.watchForSplit()
	if err != nil && len(alone) > 0 {
		l.t.Logf("draining %v, because no job was split: %v", alone, err)
		l.drains++
		for _, name := range alone {
			l.run(l.program, "cluster", "drain", name, "--data", "a")
			defer l.run(l.program, "cluster", "drain", name, "--undo", "--data", "a")
		}
		err = l.watchForSplit()
	}
	for i := 0; err != nil && i < burstsMax; i++ {
		l.t.Logf("submitting a burst, because no job was split: %v", err)
		l.bursts++
		l.submitBurst()
		err = l.watchForSplit()
	}
	if err != nil {
		l.t.Fatalf("no job was split after %d bursts: %v", burstsMax, err)
	}
	act()
}

// watchForSplit returns nil as soon as the current job is running on more than one device. It gives up when a few jobs
// have ended, and then returns the scheduler's decision about the last job that it saw running.
func (l *heavyLoad) watchForSplit() error {
	l.t.Helper()
	const jobsMax = 3
	decision := "no job was seen running"
	isSplit := func() bool { return strings.Contains(decision, "split over") }
	for range jobsMax {
		ended := l.ended.Load()
		poll.Until(l.t.Context(), l.t, "a job is split or ends", poll.DefaultLimit, func() error {
			job, err := l.currentStatus()
			if job.State == "running" {
				decision = job.Decision
			}
			if isSplit() || l.ended.Load() > ended {
				return nil
			}
			return cmp.Or(err, fmt.Errorf("the job is %s: %s", job.State, job.Decision))
		})
		if isSplit() {
			return nil
		}
	}
	return errors.New(decision)
}

// jobStatus is a part of what 'jobs show' prints.
type jobStatus struct {
	State    string `json:"state"`
	Decision string `json:"decision"`
}

func (l *heavyLoad) currentStatus() (jobStatus, error) {
	var job jobStatus
	name := l.current.Load()
	if name == nil {
		return job, errors.New("no job has been submitted")
	}
	b, err := l.command(l.program, "jobs", "show", "--as", "me", "--idempotency-key", *name, "--json").Output()
	if err != nil {
		return job, fmt.Errorf("%w: %s", err, b)
	}
	err = json.Unmarshal(b, &job)
	return job, err
}

// submitBurst submits several jobs at once, and waits for their proofs. The scheduler uses a slow device only if the
// fast devices have enough work queued.
func (l *heavyLoad) submitBurst() {
	const burstJobs = 6
	var names []string
	for range burstJobs {
		names = append(names, l.writeJob())
	}
	var clients sync.WaitGroup
	for _, name := range names {
		clients.Go(func() { l.prove(name) })
	}
	clients.Wait()
}

// writeJob writes the files of a new job, and returns its name. The job is the sample circuit at blow-up 16.
func (l *heavyLoad) writeJob() string {
	const logBlowupAt = 32
	seed := fmt.Sprint(l.jobs.Add(1) - 1)
	name := "heavy-" + seed
	if b, err := l.command(l.program, "circuits", "sample", name, "--log-rows", "17", "--seed", seed).CombinedOutput(); err != nil {
		l.t.Errorf("job %s: %v: %s", name, err, b)
		return name
	}
	path := filepath.Join(l.dir, name+".circuit")
	circuit, err := os.ReadFile(path)
	if err == nil {
		circuit[logBlowupAt] = 4
		err = os.WriteFile(path, circuit, 0o600)
	}
	if err != nil {
		l.t.Errorf("job %s: %v", name, err)
	}
	return name
}

// prove has the cluster prove a job, verifies the proof, and counts the job as proved or lost.
func (l *heavyLoad) prove(name string) {
	var b []byte
	var err error
	for tries := 0; tries == 0 || err != nil && tries < 3; tries++ { // A client that is cut off asks again, and the key finds the job.
		b, err = l.command(l.program, "submit", "--as", "me", "--circuit", name+".circuit", "--statement", name+".statement",
			"--traces", name+".traces", "--idempotency-key", name, "--timeout", "5m", "-o", name+".proof").CombinedOutput()
	}
	if err == nil {
		b, err = l.command(l.program, "verify", name+".proof", "--circuit", name+".circuit", "--statement", name+".statement").CombinedOutput()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.lost++
		l.t.Errorf("job %s: %v: %s", name, err, b)
		return
	}
	l.proved++
}

package main

import (
	"context"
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
	"rpp-node/prover/testenv"
)

// splitsSince is the first release that splits the proofs of users' circuits as this tree does.
const splitsSince = "eebaf464"

// A cluster is upgraded node by node while it splits proofs, and goes back to the release in the reverse order. Each
// node is stopped during a split. No job fails, and every proof verifies.
func TestUpgradeDuringSplitsGate(t *testing.T) {
	testenv.Gate(t, "gate-upgrade-splits")
	today, list := build(t, ""), releases(t)
	for _, release := range []string{splitsSince, list[len(list)-1]} {
		t.Run(release, func(t *testing.T) { upgradeDuringSplits(t, release, today) })
	}
}

func upgradeDuringSplits(t *testing.T, release, today string) {
	old := build(t, release)
	r := &roll{t: t, dir: t.TempDir(), group: testenv.ProcessGroup(t), nodes: map[string]*exec.Cmd{}}
	r.found(old)
	r.run(old, "cluster", "circuits", "enable", "--data", "a")
	for _, name := range []string{"x", "y"} {
		r.run(old, "join", r.token(old, "worker"), "--data", name, "--name", name, "--listen", hostOf(name)+":7400")
		r.start(old, name)
	}
	ctx, stop := context.WithCancel(t.Context())
	var load sync.WaitGroup
	var current atomic.Pointer[string]
	load.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			r.proveHeavy(old, fmt.Sprint("heavy-", i), i, &current)
		}
	})
	defer load.Wait()
	defer stop()

	moves := 0
	move := func(program, name string) {
		r.awaitSplit(old, &current)
		r.stop(name)
		r.start(program, name)
		r.whole(program)
		moves++
	}
	// The voters come first, because the release's leader splits no proof among workers of another build.
	nodes := []string{"b", "c", "a", "w", "x", "y"}
	for _, name := range nodes {
		move(today, name)
	}
	for _, name := range slices.Backward(nodes) {
		move(old, name)
	}
	r.awaitSplit(old, &current)
	stop()
	load.Wait()
	if r.proved == 0 || r.lost > 0 || t.Failed() {
		t.Fatalf("%d proved, %d lost", r.proved, r.lost)
	}
	fmt.Printf("upgrade-splits release=%s moves=%d jobs=%d lost=%d\n", release, moves, r.proved, r.lost)
}

// proveHeavy has the cluster prove the sample circuit at blow-up 16, which takes one thread several seconds.
func (r *roll) proveHeavy(program, name string, seed int, current *atomic.Pointer[string]) {
	const logBlowupAt = 32
	b, err := r.command(program, "circuits", "sample", name, "--log-rows", "17", "--seed", fmt.Sprint(seed)).CombinedOutput()
	if err == nil {
		path := filepath.Join(r.dir, name+".circuit")
		if b, err = os.ReadFile(path); err == nil {
			b[logBlowupAt] = 4
			err = os.WriteFile(path, b, 0o600)
		}
	}
	current.Store(&name)
	for tries := 0; tries == 0 || err != nil && tries < 3; tries++ { // A client that is cut off asks again, and the key finds the job.
		b, err = r.command(program, "validator", "proofs", "submit", "--as", "me", "--circuit", name+".circuit", "--statement", name+".statement",
			"--traces", name+".traces", "--idempotency-key", name, "--timeout", "5m", "-o", name+".proof").CombinedOutput()
	}
	if err == nil {
		b, err = r.command(program, "verify", name+".proof", "--circuit", name+".circuit", "--statement", name+".statement").CombinedOutput()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.lost++
		r.t.Errorf("job %s: %v: %s", name, err, b)
		return
	}
	r.proved++
}

// awaitSplit waits until the current job is running on more than one device.
func (r *roll) awaitSplit(program string, current *atomic.Pointer[string]) {
	r.t.Helper()
	poll.Until(r.t.Context(), r.t, "a proof is split", poll.DefaultLimit, func() error {
		name := current.Load()
		if name == nil {
			return errors.New("no job has been submitted")
		}
		b, _ := r.command(program, "validator", "proofs", "get", "--as", "me", "--idempotency-key", *name).CombinedOutput()
		if !strings.Contains(string(b), "running") || !strings.Contains(string(b), "split over") {
			return errors.New(string(b))
		}
		return nil
	})
}

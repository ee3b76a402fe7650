//go:build linux

package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// What the gate of attached traces requires.
const (
	voterGrowthLimit = 64 << 20

	// The full trace has 4 GB. The small trace has 126 MB, which is still more than a voter may grow.
	fullLogRows, smallLogRows = 22, 17
	// fullMachineBytes holds the caller's trace, the worker's copy and its extension.
	fullMachineBytes = 20 << 30
)

// attachedGate is a cluster with one worker at a time, and a user whose trace is attached.
type attachedGate struct {
	*fleet
	circuit *noiseCircuit
	user    string // the directory of the user's identity
	jobs    int
}

// route is a way from the caller to one worker.
type route struct {
	name   string
	link   *pacedLink // the traces must cross it
	api    string     // the caller's only address
	worker *instance
}

var routeNames = []string{"direct", "relayed"}

func newAttachedGate(t *testing.T) *attachedGate {
	logRows := smallLogRows
	if testenv.FullSize(t) {
		var machine unix.Sysinfo_t
		if unix.Sysinfo(&machine) != nil || uint64(machine.Totalram)*uint64(machine.Unit) < fullMachineBytes {
			testenv.SkipMissing(t, "needs %d GiB of memory", fullMachineBytes>>30)
		}
		logRows = fullLogRows
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Hour)
	t.Cleanup(cancel)
	g := &attachedGate{fleet: newFleet(ctx, t)}
	g.circuit, g.user = newNoiseCircuit(t, logRows, merkle.Keccak), filepath.Join(g.dir, "user")
	debug.FreeOSMemory() // The worker needs the memory in which the trace was made.
	g.must(g.join(g.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), g.user, "user", ""))
	_, err := g.operator.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	g.must(err)
	return g
}

// TestAttachedGate proves a large attached trace, directly and through a relay. On each route it kills the worker
// once, and a caller once.
func TestAttachedGate(t *testing.T) {
	testenv.Gate(t, "gate-attached")
	g := newAttachedGate(t)
	voters := g.watchVoters()
	for _, name := range routeNames {
		g.part(name, func() {
			r := g.newRoute(name)
			g.killWorker(r)
			g.killCaller(r)
			r.worker.end(syscall.SIGTERM)
		})
	}
	grown, written := voters()
	if grown >= voterGrowthLimit {
		t.Errorf("a voter grew by %d MiB", grown>>20)
	}
	// The search finds plain copies. The bound on writes also excludes an encrypted copy.
	if files := g.filesWith(g.circuit.marker); len(files) > 0 || written >= min(g.circuit.size/8, voterGrowthLimit) {
		t.Errorf("a voter wrote %d KiB, and these files contain rows of the trace: %v", written>>10, files)
	}
	fmt.Printf("attached trace_gb=%.2f routes=%d voter_growth_mib=%d voter_written_kib=%d\n", float64(g.circuit.size)/1e9, len(routeNames), grown>>20, written>>10)
}

// newRoute starts a worker. The direct worker is behind a paced link. The relayed worker accepts no connection, and
// the caller reaches a voter through a paced link.
func (g *attachedGate) newRoute(name string) *route {
	s, r := g.newSlot(name), &route{name: name, api: g.voters[1].listen.API}
	if name == "direct" {
		r.link = g.newLink(s.listen.API)
		s.listen.AdvertiseAPI = r.link.address
	} else {
		r.link = g.newLink(r.api)
		r.api, s.listen.AdvertiseAPI = r.link.address, g.newLink("").address
	}
	data := filepath.Join(g.dir, name)
	g.must(g.configure(s, data, func(c *config.Config) {
		c.Devices.Threads, c.Devices.Memory = 2, config.Bytes(1<<30+7*g.circuit.size/2)
	}))
	var err error
	r.worker, err = g.launch(s, data, "worker", "--join", g.token(&rppv1.CreateTokenRequest{Role: "worker"}))
	g.must(err)
	return r
}

// submit starts the command that submits a new job, feeds it, and verifies its proof.
func (g *attachedGate) submit(r *route) *instance {
	g.jobs++
	base := filepath.Join(g.dir, fmt.Sprint("job-", g.jobs))
	g.must(os.WriteFile(base+".circuit", g.circuit.definition, 0o600))
	g.must(os.WriteFile(base+".statement", g.circuit.statement(g.jobs), 0o600))
	cmd := exec.Command(program(g.t), "submit", "--as", g.user, "--api", r.api, "--retry", "--attach",
		"--circuit", base+".circuit", "--statement", base+".statement", "--traces", "/dev/fd/3", "-o", base+".proof")
	cmd.ExtraFiles = []*os.File{g.circuit.traces}
	p, err := g.start(slot{name: "the caller"}, base, cmd)
	g.must(err)
	return p
}

// until waits for a condition that needs a running caller.
func (g *attachedGate) until(what string, caller *instance, r *route, condition func() bool) {
	g.t.Helper()
	ended := func() bool { return caller.cmd.Process.Signal(syscall.Signal(0)) != nil }
	if poll.Holds(10*time.Minute, func() bool { return condition() || ended() }); !condition() {
		g.t.Fatalf("%s: waiting until %s\nthe caller: %s\nthe worker: %s", r.name, what, caller.lastWords(), r.worker.lastWords())
	}
}

// awaitProof waits until a caller has verified its proof, and the worker has freed the witness.
func (g *attachedGate) awaitProof(r *route, caller *instance) {
	select {
	case <-caller.ended:
	case <-g.ctx.Done():
		caller.end(syscall.SIGKILL)
	}
	if !caller.cmd.ProcessState.Success() {
		g.t.Fatalf("%s: the caller failed: %s", r.name, caller.lastWords())
	}
	poll.True(g.t, "the worker frees the witness of the proof", func() bool { return !r.worker.holdsWitness() })
}

// killWorker kills a worker that has been fed, starts it again, and counts the feeds that the proof has cost.
func (g *attachedGate) killWorker(r *route) {
	size, caller := g.circuit.size, g.submit(r)
	g.until("the first feed ends", caller, r, func() bool { return len(r.link.transfers(size)) > 0 })
	r.worker.end(syscall.SIGKILL)
	var err error
	r.worker, err = g.launch(r.worker.slot, r.worker.data, "worker")
	g.must(err)
	g.awaitProof(r, caller)

	feeds, sent := r.link.transfers(size), float64(r.link.carried.Load())/float64(size)
	if len(feeds) != 2 || sent > 2.05 {
		g.t.Errorf("%s: the link carried %d whole feeds, and %.2f times the trace; want 2", r.name, len(feeds), sent)
	}
}

// killCaller kills a caller during its feed. The cluster waits a minute for a caller, so the small gate only checks
// that the worker frees its memory, and cancels the job.
func (g *attachedGate) killCaller(r *route) {
	before, caller := r.link.carried.Load(), g.submit(r)
	g.until("a part of the trace is sent", caller, r, func() bool { return r.link.carried.Load()-before > g.circuit.size/8 })
	held := r.worker.holdsWitness()
	caller.end(syscall.SIGKILL)
	if !held {
		g.t.Errorf("%s: the worker has no memory file during a feed", r.name)
	}
	poll.True(g.t, "the worker frees the partial witness", func() bool { return !r.worker.holdsWitness() })

	list, err := g.operator.Jobs.List(g.ctx, &rppv1.ListRequest{Tenant: "acme"})
	g.must(err)
	i := slices.IndexFunc(list.Jobs, func(j *rppv1.Job) bool {
		return j.State != rppv1.JobState_JOB_STATE_RELEASED && j.State != rppv1.JobState_JOB_STATE_FAILED && j.State != rppv1.JobState_JOB_STATE_CANCELLED
	})
	if i < 0 {
		g.t.Fatalf("%s: the killed caller has no unfinished job", r.name)
	}
	id := list.Jobs[i].Id
	if !testenv.FullSize(g.t) {
		_, err := g.operator.Jobs.Cancel(g.ctx, &rppv1.CancelRequest{Id: id, Tenant: "acme"})
		g.must(err)
		return
	}
	failed := poll.Holds(waitTimeout, func() bool {
		resp, err := g.operator.Jobs.Get(g.ctx, &rppv1.GetRequest{Id: id})
		return err == nil && resp.Job.Code == string(fault.CodeCallerAbsent) && resp.Job.Feed == nil
	})
	if !failed {
		g.t.Errorf("%s: the job of a killed caller has not failed, or has kept its lease", r.name)
	}
}

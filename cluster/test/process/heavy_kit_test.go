//go:build linux

package process

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// heavyFleet is a cluster of processes with one-thread workers, and a user who has one job at a time.
type heavyFleet struct {
	*fleet
	user    string // the directory of the user's identity
	workers map[string]*instance
	program func() *exec.Cmd // submits a new job, and verifies its proof
	known   [][]byte         // the jobs so far
}

func newHeavyFleet(t *testing.T, bin string, changes ...func(*config.Config)) *heavyFleet {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	t.Cleanup(cancel)
	h := &heavyFleet{fleet: newFleetOf(ctx, t, bin, changes...), workers: map[string]*instance{}}
	h.user = filepath.Join(h.dir, "user")
	h.must(h.join(h.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), h.user, "user", ""))
	_, err := h.operator.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	h.must(err)
	return h
}

// useRust has the crate's example prove shape A, with RPP_AS as its only setting.
func (h *heavyFleet) useRust() { h.useRustProgram("examples/heavy", []string{"--example", "heavy"}) }

// useRustProgram builds the program that cargo's flags select.
func (h *heavyFleet) useRustProgram(name string, flags []string, args ...string) {
	if _, err := exec.LookPath("cargo"); err != nil {
		testenv.SkipMissing(h.t, "needs cargo")
	}
	target := cmp.Or(os.Getenv("CARGO_TARGET_DIR"), h.t.TempDir())
	build := exec.Command("cargo", "build", "--release", "--locked", "--manifest-path", "../../../prover/rust/Cargo.toml", "--target-dir", target)
	build.Args = append(build.Args, flags...)
	if out, err := build.CombinedOutput(); err != nil {
		h.t.Fatalf("building %s: %v\n%s", name, err, out)
	}
	h.must(os.Symlink(h.bin, filepath.Join(h.dir, "rpp-node")))
	h.program = func() *exec.Cmd {
		cmd := exec.Command(filepath.Join(target, "release", name), args...)
		cmd.Env = []string{"PATH=" + h.dir, "RPP_AS=" + h.user}
		return cmd
	}
}

// useCommand has the command line prove a design.
func (h *heavyFleet) useCommand(d shapetest.Design) { h.useFiles(d.Files(h.t)) }

// useFiles has the command line prove a job, whose files have the returned name with three suffixes.
func (h *heavyFleet) useFiles(circuit, statement, traces []byte) (stem string) {
	stem = filepath.Join(h.dir, "job")
	h.must(errors.Join(
		os.WriteFile(stem+".circuit", circuit, 0o600), os.WriteFile(stem+".statement", statement, 0o600), os.WriteFile(stem+".traces", traces, 0o600),
	))
	h.program = func() *exec.Cmd { // a hiding job has a new seed each time
		return exec.Command(h.bin, "submit", "--as", h.user, "--retry", "--circuit", stem+".circuit",
			"--statement", stem+".statement", "--traces", stem+".traces", "-o", fmt.Sprint(stem, len(h.known), ".proof"))
	}
	return stem
}

// addWorkers starts workers one after another, so that each calibrates on an idle machine.
func (h *heavyFleet) addWorkers(count int, memory config.Bytes) {
	for range count {
		s := h.newSlot(fmt.Sprint("worker-", len(h.workers)+1))
		data := filepath.Join(h.dir, s.name)
		h.must(h.configure(s, data, func(c *config.Config) { c.Devices.Memory = memory }))
		h.launchWorker(s, data, "--join", h.token(&rppv1.CreateTokenRequest{Role: "worker"}))
	}
}

func (h *heavyFleet) launchWorker(s slot, data string, args ...string) {
	h.must(os.RemoveAll(data + ".log"))
	p, err := h.launch(s, data, append([]string{"worker"}, args...)...)
	h.must(err)
	h.workers[s.name] = p
	poll.True(h.t, s.name+" has a session", func() bool {
		log, _ := os.ReadFile(data + ".log")
		return bytes.Contains(log, []byte("session with the leader"))
	})
}

func (h *heavyFleet) stopWorkers() {
	for _, p := range h.workers {
		p.end(syscall.SIGTERM)
	}
}

// heavyRun is one job.
type heavyRun struct {
	id     []byte
	sent   int64 // by the caller's processes
	leases []*rppv1.Span
	output string // of the user's program
}

// prove runs the user's program to its end. meanwhile, if it is not nil, is called once the job exists.
func (h *heavyFleet) prove(meanwhile func(id []byte)) (r heavyRun) {
	cmd, out := h.program(), new(bytes.Buffer)
	cmd.Stdout = out
	caller, err := h.start(slot{name: "the caller"}, filepath.Join(h.dir, fmt.Sprint("caller-", len(h.known))), cmd)
	h.must(err)
	for running := true; running; {
		select {
		case <-caller.ended:
			running = false
		case <-h.ctx.Done():
			h.t.Fatalf("the job does not end: %s", caller.lastWords())
		case <-time.After(100 * time.Millisecond):
		}
		if r.sent = max(r.sent, caller.writtenByChildren()); r.id == nil {
			if r.id = h.newJob(); r.id != nil && meanwhile != nil {
				meanwhile(r.id)
			}
		}
	}
	if !cmd.ProcessState.Success() || r.id == nil || strings.Contains(out.String(), "on this machine") {
		h.t.Fatalf("the cluster has made no proof: %s%s", out, caller.lastWords())
	}
	r.output = out.String()
	poll.Holds(time.Minute, func() bool { // a helper may report after the release
		r.leases = h.leases(r.id)
		return !slices.ContainsFunc(r.leases, func(l *rppv1.Span) bool { return l.Outcome == "" })
	})
	return r
}

// writtenByChildren is the bytes that the child processes have written so far, which are nearly all sent over the network.
func (p *instance) writtenByChildren() (sum int64) {
	lists, _ := filepath.Glob(p.proc("task/*/children"))
	for _, list := range lists {
		pids, _ := os.ReadFile(list)
		for pid := range strings.FieldsSeq(string(pids)) {
			n, _ := procFigure("/proc/"+pid+"/io", "wchar") // the child may have ended
			sum += n
		}
	}
	return sum
}

func (h *heavyFleet) newJob() []byte {
	list, err := h.operator.Jobs.List(h.ctx, &rppv1.ListRequest{Tenant: "acme"})
	h.must(err)
	for _, j := range list.Jobs {
		if !slices.ContainsFunc(h.known, func(id []byte) bool { return bytes.Equal(id, j.Id) }) {
			h.known = append(h.known, j.Id)
			return j.Id
		}
	}
	return nil
}

func (h *heavyFleet) leases(id []byte) []*rppv1.Span {
	resp, err := h.operator.Jobs.Get(h.ctx, &rppv1.GetRequest{Id: id, Timeline: true})
	h.must(err)
	return slices.DeleteFunc(resp.Timeline.GetSpans(), func(s *rppv1.Span) bool { return s.Kind != "lease" })
}

func named(leases []*rppv1.Span, role string) []*rppv1.Span {
	return slices.DeleteFunc(slices.Clone(leases), func(l *rppv1.Span) bool { return l.Name != role })
}

func (h *heavyFleet) workerOf(l *rppv1.Span) *instance { return h.workers[path.Dir(l.Device)] }

// peakBytes is the most that any worker has used in a run, in its device's process and in its own.
func (h *heavyFleet) peakBytes(r heavyRun) (most int64) {
	for _, l := range r.leases {
		if l.PeakBytes == 0 {
			h.t.Fatalf("a participant has not reported its memory: %v", l)
		}
		most = max(most, int64(l.PeakBytes)+h.figure(h.workerOf(l), "status", "VmHWM")<<10)
	}
	return most
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/proof"
)

// releasedLogVersion is the version of the log with which the last release founds a cluster.
const releasedLogVersion = 11

// releases returns the releases that the documentation lists.
func releases(t *testing.T) []string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("..", "..", "..", listPage))
	if err != nil {
		t.Fatal(err)
	}
	list := items(string(page), "## Releases")
	if len(list) == 0 {
		t.Fatalf("%s lists no release", listPage)
	}
	return list
}

func lastRelease(t *testing.T) string {
	t.Helper()
	list := releases(t)
	return list[len(list)-1]
}

// Every listed release has its stored data, and the last one has the record of its surface.
func TestEveryReleaseIsRecorded(t *testing.T) {
	files := []string{"cmd/rpp-node/testdata/compat/" + lastRelease(t) + ".txt"}
	for _, release := range releases(t) {
		files = append(files, "cluster/node/local/testdata/"+release+".tar.zst")
	}
	for _, file := range files {
		if _, err := os.Stat(filepath.Join("..", "..", "..", file)); err != nil {
			t.Error(err)
		}
	}
}

// A cluster of the last release is upgraded node by node while validators submit, goes back to the
// release, is upgraded again, and finalised. Nothing that was accepted is lost, and every
// proof verifies. Users' circuits are refused until they are enabled, and are proved afterwards.
// If the release has the log version of this tree, finalising changes nothing.
// Last, the Go programs of the release's guides run against this tree.
func TestUpgradeGate(t *testing.T) {
	testenv.Gate(t, "gate-upgrade")
	release := lastRelease(t)
	old, today := build(t, release), build(t, "")
	const former = releasedLogVersion
	r := &roll{t: t, dir: t.TempDir(), group: testenv.ProcessGroup(t), nodes: map[string]*exec.Cmd{}, replacesFounder: true}
	r.found(old)
	wantSettings := r.editSettings(old)
	ctx, stop := context.WithCancel(t.Context())
	var load sync.WaitGroup
	for i, program := range []string{old, today} { // old clients and new ones
		load.Go(func() { r.submit(ctx, program, i) })
	}
	r.run(today, "circuits", "sample", "mine")
	register := []string{"circuits", "register", "mine.circuit", "--as", "me"}
	submit := []string{"submit", "--circuit", "mine.circuit", "--statement", "mine.statement", "--traces", "mine.traces", "--as", "me"}
	code, remedy := "C515-circuits-off", "circuits enable"
	r.refused(today, code, remedy, register)
	r.refused(today, code, remedy, submit)
	moved := 0
	for round, program := range []string{today, old, today} {
		for _, name := range []string{"b", "c", "a", "w"} {
			// A worker of a release that reads today's log does not hold the upgrade up.
			if round == 2 && name == "w" && former < fsm.CommandVersion {
				poll.Until(r.t.Context(), r.t, "it is not finalised without the worker", poll.DefaultLimit, func() error {
					b, err := r.command(today, "cluster", "finalise", "--data", "a").CombinedOutput()
					if !strings.Contains(string(b), "C513-not-finalised: w: ") {
						return fmt.Errorf("%v: %s", err, b)
					}
					return nil
				})
			}
			r.stop(name)
			r.start(program, name)
			r.whole(program)
			wantSettings(program)
			moved++
			if round == 0 { // the leader may run either program
				r.refused(today, code, remedy, register)
			}
		}
		if round == 0 {
			r.loseRetention()
			// The release must be able to use the issuers that today's program stores.
			r.run(old, "root", "sign", "d/root.sealed", "--passphrase-file", "passphrase", "--data", "a")
		}
	}
	r.wantRetentionKept(today)
	set := []string{"cluster", "settings", "set", "limits.tenant_jobs", "77", "--data", "a"}
	poll.Until(r.t.Context(), r.t, "every voter has announced what it reads", poll.DefaultLimit, func() error {
		var s struct {
			InUse    uint32 `json:"log_version"`
			Readable uint32 `json:"log_version_readable"`
		}
		err := json.Unmarshal(r.run(today, "status", "--data", "a", "--json"), &s)
		if err == nil && (s.Readable < fsm.CommandVersion || s.InUse != former) {
			err = fmt.Errorf("version %d is readable, and version %d is in use", s.Readable, s.InUse)
		}
		return err
	})
	enable := []string{"circuits", "enable", "--data", "a"}
	r.refused(today, code, remedy, register)
	r.finalise(today)
	wantSettings(today)
	r.run(today, set...)
	r.refused(today, code, remedy, register)
	r.run(today, enable...)
	r.run(today, append(submit, "--retry", "--timeout", "2m", "-o", "mine.proof")...)
	r.run(today, "verify", "mine.proof", "--circuit", "mine.circuit", "--statement", "mine.statement")
	r.run(old, append(submit, "--retry", "--timeout", "2m", "-o", "old.proof")...) // The release's client verifies the proof too.
	r.wantOneIssuerAndHistory(today, former < fsm.CommandVersion)
	time.Sleep(2 * time.Second) // and goes on
	stop()
	load.Wait()
	if r.proved == 0 || r.lost > 0 || t.Failed() {
		t.Fatalf("%d proved, %d lost", r.proved, r.lost)
	}
	r.runGuides(today)
	fmt.Printf("upgrade release=%s moves=%d jobs=%d lost=%d\n", release, moved, r.proved, r.lost)
}

// runGuides compiles the Go programs of the release's guides against this tree, and runs them with the cluster.
func (r *roll) runGuides(today string) {
	guides := filepath.Join(r.dir, "guides")
	if b, err := exec.Command("go", "build", "-o", guides, "./testdata/guides").CombinedOutput(); err != nil {
		r.t.Fatalf("%v: %s", err, b)
	}
	r.run(today, "witness", "sample", "--family", "pruning", "--variant", "block-16", "--bundle", "2", "--seed", "1", "-o", "block.json")
	r.run(guides)
}

// build makes the program of a commit, or of this tree. It inherits GOFLAGS, and -trimpath keeps the directory
// out of the build cache's keys, so only the packages that differ from this tree are compiled.
func build(t *testing.T, commit string) string {
	t.Helper()
	out := filepath.Join(t.TempDir(), "rpp-node")
	c := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", out, "./"+program)
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	c.Dir = filepath.Join("..", "..", "..")
	if commit != "" {
		dir := t.TempDir()
		if err := checkOut(filepath.Join("..", "..", ".."), commit, dir); err != nil {
			t.Fatal(err)
		}
		c.Dir = dir
	}
	if b, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, b)
	}
	return out
}

// roll is a cluster whose nodes change their program. Each has a loopback address of its own.
type roll struct {
	t     *testing.T
	dir   string
	group int // the process group of all commands
	nodes map[string]*exec.Cmd

	replacesFounder bool     // The voter d founds the cluster, and the voter a replaces it.
	workerFlags     []string // for the workers that start from now on

	mu           sync.Mutex
	proved, lost int // guarded by mu
}

func hostOf(name string) string { return "127.62.0." + fmt.Sprint(1+strings.Index("abcwxyd", name)) }

func (r *roll) command(program string, args ...string) *exec.Cmd {
	c := exec.Command(program, args...)
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: r.group}
	c.Dir = r.dir
	return c
}

func (r *roll) run(program string, args ...string) []byte {
	r.t.Helper()
	var said strings.Builder
	c := r.command(program, args...)
	c.Stderr = &said
	out, err := c.Output()
	if err != nil {
		r.t.Fatalf("%s: %v: %s", strings.Join(args, " "), err, said.String())
	}
	return out
}

// refused checks that a command fails with a code, and names the command that helps.
func (r *roll) refused(program, code, remedy string, args []string) {
	r.t.Helper()
	b, err := r.command(program, args...).CombinedOutput()
	if err == nil || !strings.Contains(string(b), code) || !strings.Contains(string(b), remedy) {
		r.t.Errorf("%s: %v: %s, want %s and the advice to run '%s'", strings.Join(args, " "), err, b, code, remedy)
	}
}

func (r *roll) found(program string) {
	r.t.Cleanup(func() {
		for _, c := range r.nodes {
			c.Process.Kill()
			c.Wait()
		}
		if r.t.Failed() {
			for _, name := range []string{"a", "b", "c", "w", "x", "y"} {
				log, _ := os.ReadFile(filepath.Join(r.dir, name+".log"))
				r.t.Logf("%s: %s", name, log[max(0, len(log)-3000):])
			}
		}
	})
	if r.replacesFounder {
		r.replaceFounder(program)
	} else {
		r.run(program, "init", "--data", "a", "--name", "a", "--listen", hostOf("a")+":7400")
		r.start(program, "a")
	}
	for name, role := range map[string]string{"b": "voter", "c": "voter", "w": "worker"} {
		r.run(program, "join", r.token(program, role), "--data", name, "--name", name, "--listen", hostOf(name)+":7400")
		r.start(program, name)
	}
	r.run(program, "join", r.token(program, "validator", "--tenant", "acme"), "--data", "me")
	r.whole(program)
}

func (r *roll) token(program, role string, more ...string) string {
	r.t.Helper()
	return strings.TrimSpace(string(r.run(program, append([]string{"tokens", "create", role, "--data", "a"}, more...)...)))
}

// start starts a node and waits until it serves.
func (r *roll) start(program, name string) {
	r.t.Helper()
	r.editKey(name, "raft_election_timeout", "'1s'") // A busy machine must cause no unplanned election.
	verb := "start"
	args := []string{"--data", name, "--name", name, "--listen", hostOf(name) + ":7400"}
	if name >= "w" {
		verb, args = "worker", slices.Concat(args, []string{"--threads", "1"}, r.workerFlags)
	}
	c := r.command(program, append([]string{verb}, args...)...)
	log, err := os.OpenFile(filepath.Join(r.dir, name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		r.t.Fatal(err)
	}
	defer log.Close()
	c.Stderr = log
	if err := c.Start(); err != nil {
		r.t.Fatal(err)
	}
	r.nodes[name] = c
	poll.Until(r.t.Context(), r.t, name+" serves", poll.DefaultLimit, func() error {
		resp, err := http.Get("http://" + hostOf(name) + ":7402/health/ready")
		if err != nil {
			return err
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return errors.New(resp.Status)
		}
		return nil
	})
}

func (r *roll) stop(name string) {
	r.t.Helper()
	c := r.nodes[name]
	delete(r.nodes, name)
	c.Process.Signal(syscall.SIGTERM)
	if err := c.Wait(); err != nil {
		r.t.Errorf("%s ended with %v", name, err)
	}
}

// whole waits until three voters vote and the worker has its device.
func (r *roll) whole(program string) {
	r.t.Helper()
	poll.Until(r.t.Context(), r.t, "the cluster is whole", poll.DefaultLimit, func() error {
		var s struct {
			Members []struct {
				RaftState string            `json:"raft_state"`
				Liveness  string            `json:"liveness"`
				Devices   []json.RawMessage `json:"devices"`
			} `json:"members"`
		}
		b, err := r.command(program, "status", "--as", "me", "--json", "--timeout", "5s").Output()
		if err == nil {
			err = json.Unmarshal(b, &s)
		}
		voting, devices := 0, 0
		for _, m := range s.Members {
			if m.Liveness == "alive" && (m.RaftState == "leader" || m.RaftState == "follower") {
				voting++
			}
			devices += len(m.Devices)
		}
		if err == nil && (voting != 3 || devices == 0) {
			err = fmt.Errorf("%d voters, %d devices", voting, devices)
		}
		return err
	})
}

// submit has one proof after another made, until it is told to stop.
func (r *roll) submit(ctx context.Context, program string, client int) {
	for i := 0; ctx.Err() == nil; i++ {
		name := fmt.Sprintf("%d-%d", client, i)
		if b, err := r.command(program, "witness", "sample", "--family", "pruning", "--size", "1", "--seed", fmt.Sprint(client*100_000+i), "-o", name+".json").CombinedOutput(); err != nil {
			r.t.Errorf("%s: %v: %s", name, err, b)
			return
		}
		var b []byte
		var err error
		for tries, end := 0, time.Now().Add(2*time.Minute); tries < 3; { // who is cut off asks again: the key finds the job
			b, err = r.command(program, "submit", "--as", "me", "--family", "pruning", "--witness", name+".json",
				"--idempotency-key", name, "--retry", "--timeout", "60s", "-o", name+".proof").CombinedOutput()
			if err == nil {
				break
			}
			if strings.Contains(string(b), "C306") && time.Now().Before(end) { // not accepted: the only worker restarts
				time.Sleep(500 * time.Millisecond)
				continue
			}
			tries++
			r.t.Logf("job %s: %v: %s", name, err, b)
		}
		var file []byte
		if err == nil {
			file, err = os.ReadFile(filepath.Join(r.dir, name+".proof"))
		}
		if err == nil {
			_, err = proof.Verify(file, 0)
		}
		r.mu.Lock()
		if err != nil {
			r.lost++
			r.t.Errorf("job %s: %v: %s", name, err, b)
		} else {
			r.proved++
		}
		r.mu.Unlock()
	}
}

// finalise ends an upgrade, which prints what the guide shows. A second run changes nothing.
func (r *roll) finalise(today string) {
	command := []string{"cluster", "finalise", "--data", "a"}
	var printed []byte
	poll.Until(r.t.Context(), r.t, "the worker has announced what it reads", poll.DefaultLimit, func() (err error) {
		printed, err = r.command(today, command...).Output()
		return err
	})
	guide, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "operate", "upgrading.md"))
	if err != nil {
		r.t.Fatal(err)
	}
	if !strings.Contains(string(guide), "```text\n"+string(printed)+"```") {
		r.t.Errorf("docs/operate/upgrading.md does not show the output %q", printed)
	}
	var again struct {
		Version uint32 `json:"log_version"`
		Former  uint32 `json:"former"`
	}
	err = json.Unmarshal(r.run(today, append(command, "--json")...), &again)
	if err != nil || again.Former != fsm.CommandVersion || again.Version != fsm.CommandVersion {
		r.t.Errorf("a second run finalised from %d to %d: %v", again.Former, again.Version, err)
	}
}

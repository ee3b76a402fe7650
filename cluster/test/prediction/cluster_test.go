//go:build linux

package prediction

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/test/poll"
)

const (
	tenant = "acme"
	// patience bounds every wait. It is not a limit on speed.
	patience = 3 * time.Minute
)

// cluster has three voters and at most one worker. Each is a process with a loopback address of its own.
type cluster struct {
	t       *testing.T
	dir     string
	voters  []*exec.Cmd
	worker  *exec.Cmd
	started int
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, dir: t.TempDir()}
	if out, err := exec.Command("go", "build", "-o", c.dir, "rpp-node/cmd/rpp-node").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	first := c.nodeFlags("voter")
	c.run(append([]string{"init"}, first...)...)
	c.voters = append(c.voters, c.start(append([]string{"start"}, first...)...))
	for range 2 {
		c.voters = append(c.voters, c.join("start", "voter"))
	}
	c.run("join", c.operator("cluster", "token", "create", "validator", "--tenant", tenant), "--data", tenant)
	c.operator("cluster", "circuits", "enable")
	return c
}

func (c *cluster) command(args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(c.dir, "rpp-node"), args...)
	// The program runs with its own settings for the garbage collector, whatever those of the test are.
	cmd.Dir, cmd.Env = c.dir, append(os.Environ(), "RPP_PASSPHRASE=only for this test", "GOGC=")
	return cmd
}

// run returns the output of a command, and its CPU time.
func (c *cluster) run(args ...string) (string, time.Duration) {
	c.t.Helper()
	var stderr bytes.Buffer
	cmd := c.command(args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("rpp-node %s: %v\n%s%s", strings.Join(args, " "), err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

func (c *cluster) operator(args ...string) string {
	c.t.Helper()
	out, _ := c.run(append(args, "--data", "voter-1")...)
	return out
}

func (c *cluster) nodeFlags(role string) []string {
	c.started++
	name := fmt.Sprint(role, "-", c.started)
	return []string{"--data", name, "--name", name, "--listen", fmt.Sprintf("127.75.%d.%d:7400", os.Getpid()%250, c.started)}
}

// start returns when the node has printed its addresses.
func (c *cluster) start(args ...string) *exec.Cmd {
	cmd := c.command(append(args, "--threads", "1", "--json")...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { stop(cmd, syscall.SIGKILL) })
	if err := json.NewDecoder(out).Decode(new(any)); err != nil {
		stop(cmd, syscall.SIGKILL)
		c.t.Fatalf("rpp-node %s: %v\n%s", args[0], err, &stderr)
	}
	return cmd
}

func stop(cmd *exec.Cmd, signal syscall.Signal) {
	if cmd.Process.Signal(signal) == nil {
		cmd.Wait()
	}
}

func (c *cluster) join(command, role string) *exec.Cmd {
	return c.start(append([]string{command, "--join", c.operator("cluster", "token", "create", role)}, c.nodeFlags(role)...)...)
}

// replaceWorker starts a worker with an empty data directory, and waits until it has calibrated its device.
func (c *cluster) replaceWorker() {
	if c.worker != nil {
		stop(c.worker, syscall.SIGTERM)
	}
	c.worker = c.join("worker", "worker")
	device := fmt.Sprintf(`"worker-%d/0"`, c.started)
	if !poll.Holds(patience, func() bool {
		out, _ := c.command("cluster", "status", "--json", "--data", "voter-1").Output() // an unhealthy cluster has a status too
		if !bytes.Contains(out, []byte(device)) {
			time.Sleep(200 * time.Millisecond) // frequent commands would slow the calibration down
			return false
		}
		return true
	}) {
		c.t.Fatalf("the device %s has not joined", device)
	}
}

// prove submits a job, and returns the CPU time of the command, which also fetches and verifies the proof.
func (c *cluster) prove(key string, flags ...string) time.Duration {
	c.t.Helper()
	_, cpu := c.run(append([]string{"validator", "proofs", "submit", "--as", tenant, "--idempotency-key", key, "--retry", "--timeout", patience.String(), "-o", "cluster.proof"}, flags...)...)
	return cpu
}

// cpuTime is the CPU time that the nodes and their child processes have used so far.
func (c *cluster) cpuTime(nodes ...*exec.Cmd) (total time.Duration) {
	const tick = 10 * time.Millisecond
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			continue // the process has ended
		}
		// The fields after the name are the state and the parent. The four times include those of ended children.
		fields := strings.Fields(string(b[bytes.LastIndexByte(b, ')')+1:]))
		for _, node := range nodes {
			if pid := strconv.Itoa(node.Process.Pid); pid != fields[1] && pid != filepath.Base(filepath.Dir(file)) {
				continue
			}
			for _, text := range fields[11:15] {
				ticks, err := strconv.Atoi(text)
				if err != nil {
					c.t.Fatal(err)
				}
				total += time.Duration(ticks) * tick
			}
		}
	}
	return total
}

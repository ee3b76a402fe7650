//go:build linux

package prediction

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/test/nodelog"
	"rpp-node/cluster/test/poll"
)

const (
	tenant = "acme"
	// waitTimeout bounds every wait. It is not a limit on speed.
	waitTimeout = 10 * time.Minute
)

// cluster has three voters and at most one worker. Each is a process with a loopback address of its own.
type cluster struct {
	t       *testing.T
	dir     string
	voters  []*exec.Cmd
	worker  *exec.Cmd
	started int
}

// calm is a configuration in which a busy machine causes no election and ends no lease, so no transfer is repeated.
const calm = "[advanced]\nraft_election_timeout = '5s'\nlease = '2m'\n"

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, dir: t.TempDir()}
	nodelog.PrintOnFailure(t, filepath.Join(c.dir, "*.log"))
	if out, err := exec.Command("go", "build", "-o", c.dir, "rpp-node/cmd/rpp-node").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	first := c.nodeFlags("voter")
	c.run(append([]string{"init"}, first...)...)
	c.voters = append(c.voters, c.start(append([]string{"start"}, first...)...))
	for range 2 {
		c.voters = append(c.voters, c.join("start", "voter"))
	}
	c.run("join", c.operator("tokens", "create", "validator", "--tenant", tenant), "--data", tenant)
	c.operator("circuits", "enable")
	c.awaitStatus("all voters vote", func(status []byte) bool { return bytes.Count(status, []byte(`"follower"`)) >= 2 })
	return c
}

// part runs a subtest, so that its failure does not end the test. The nodes that it starts end with it.
func (c *cluster) part(name string, run func()) {
	whole := c.t
	defer func() { c.t = whole }()
	whole.Run(name, func(t *testing.T) {
		c.t = t
		run()
	})
}

func (c *cluster) command(args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(c.dir, "rpp-node"), args...)
	// The program runs with its own settings for the garbage collector, whatever those of the test are.
	cmd.Dir, cmd.Env = c.dir, append(os.Environ(), "RPP_PASSPHRASE=only for this test", "GOGC=")
	return cmd
}

// run returns the output of a command.
func (c *cluster) run(args ...string) string {
	c.t.Helper()
	var stderr bytes.Buffer
	cmd := c.command(args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("rpp-node %s: %v\n%s%s", strings.Join(args, " "), err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

func (c *cluster) operator(args ...string) string {
	c.t.Helper()
	return c.run(append(args, "--data", "voter-1")...)
}

func (c *cluster) nodeFlags(role string) []string {
	c.started++
	name := fmt.Sprint(role, "-", c.started)
	data := filepath.Join(c.dir, name)
	if err := cmp.Or(os.Mkdir(data, 0o700), os.WriteFile(filepath.Join(data, "config.toml"), []byte(calm), 0o600)); err != nil {
		c.t.Fatal(err)
	}
	return []string{"--data", name, "--name", name, "--listen", fmt.Sprintf("127.75.%d.%d:7400", os.Getpid()%250, c.started)}
}

// start returns when the node has printed its addresses.
func (c *cluster) start(args ...string) *exec.Cmd {
	cmd := c.command(append(args, "--threads", "1", "--json")...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	log, err := os.Create(filepath.Join(c.dir, fmt.Sprint("node-", c.started, ".log")))
	if err != nil {
		c.t.Fatal(err)
	}
	defer log.Close()
	cmd.Stderr = log
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { stop(cmd, syscall.SIGKILL) })
	if err := json.NewDecoder(out).Decode(new(any)); err != nil {
		c.t.Fatalf("rpp-node %s: %v", args[0], err)
	}
	return cmd
}

func stop(cmd *exec.Cmd, signal syscall.Signal) {
	if cmd.Process.Signal(signal) == nil {
		cmd.Wait()
	}
}

func (c *cluster) join(command, role string) *exec.Cmd {
	return c.start(append([]string{command, "--join", c.operator("tokens", "create", role)}, c.nodeFlags(role)...)...)
}

// startWorker starts a worker with an empty data directory, and waits until it has calibrated its device.
func (c *cluster) startWorker() {
	c.worker = c.join("worker", "worker")
	device := fmt.Sprintf(`"worker-%d/0"`, c.started)
	c.awaitStatus("the device "+device+" is calibrated", func(status []byte) bool {
		// The status lists a device during its calibration, which moves bytes too. The worker's session begins afterwards.
		log, _ := os.ReadFile(filepath.Join(c.dir, fmt.Sprint("node-", c.started, ".log")))
		return bytes.Contains(status, []byte(device)) && bytes.Contains(log, []byte("session with the leader"))
	})
}

// awaitStatus waits until the cluster's status in JSON is as wanted.
func (c *cluster) awaitStatus(what string, wanted func(status []byte) bool) {
	if !poll.Holds(waitTimeout, func() bool {
		out, _ := c.command("status", "--json", "--data", "voter-1").Output() // an unhealthy cluster has a status too
		if !wanted(out) {
			time.Sleep(200 * time.Millisecond) // frequent commands would slow a calibration down
			return false
		}
		return true
	}) {
		c.t.Fatalf("timed out waiting until %s", what)
	}
}

// prove submits a job, and fetches and verifies its proof.
func (c *cluster) prove(key string, flags ...string) {
	c.t.Helper()
	c.run(append([]string{"submit", "--as", tenant, "--idempotency-key", key, "--retry", "--timeout", waitTimeout.String(), "-o", "cluster.proof"}, flags...)...)
}

// moved returns the bytes that the nodes have read and written so far, on files, pipes and sockets together.
func (c *cluster) moved(nodes ...*exec.Cmd) (total int64) {
	for _, node := range nodes {
		var read, written int64
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", node.Process.Pid))
		if err == nil {
			_, err = fmt.Sscanf(string(text), "rchar: %d\nwchar: %d", &read, &written)
		}
		if err != nil {
			c.t.Fatal(err)
		}
		total += read + written
	}
	return total
}

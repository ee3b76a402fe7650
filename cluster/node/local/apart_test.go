package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/node"
	"rpp-node/cluster/worker"
)

// workerEnv makes the test binary a worker of the cluster in a folder: "NAME FOLDER". So the
// processor time of this process is the voters', and their clients'.
const workerEnv = "RPP_TEST_WORKER"

// serveWorker runs a worker with one device, on the core of its number, until in ends.
func serveWorker(what string, in io.Reader) error {
	name, dir, _ := strings.Cut(what, " ")
	var core int
	if _, err := fmt.Sscanf(name, "worker-%d", &core); err != nil {
		return err
	}
	c := &Cluster{nodes: map[string]*node.Node{}, opt: Options{
		Dir: dir, Version: "test", Build: "test", Now: time.Now, Dial: dialTCP,
		Log: func(string) *slog.Logger { return slog.New(slog.DiscardHandler) },
		Device: func(ctx context.Context, node string, i int) (worker.Device, error) {
			return pinnedDevice(ctx, fmt.Sprintf("%s/%d", node, i), core-1)
		},
	}}
	if err := c.Restart(context.Background(), name); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, in)
	return errors.Join(err, c.Kill(name))
}

// apart moves the workers of a cluster into processes of their own, and returns those.
func apart(ctx context.Context, t *testing.T, c *Cluster) (pids []int) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range c.Names()[c.opt.Voters:] {
		if err := c.Kill(name); err != nil {
			t.Fatal(err)
		}
		p := exec.Command(self)
		p.Env = append(os.Environ(), workerEnv+"="+name+" "+c.opt.Dir)
		p.Stderr = os.Stderr
		in, err := p.StdinPipe()
		if err == nil {
			err = p.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			in.Close()
			p.Wait()
		})
		pids = append(pids, p.Process.Pid)
	}
	if err := c.AwaitAll(ctx); err != nil {
		t.Fatal(err)
	}
	return pids
}

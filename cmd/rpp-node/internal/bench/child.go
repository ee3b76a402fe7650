package bench

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"rpp-node/cluster/worker/rusage"
	"rpp-node/cmd/rpp-node/internal/host"
)

// childTimeout ends a program that hangs; the largest proof of a benchmark circuit takes
// a small part of it.
const childTimeout = 30 * time.Minute

// run makes one proof in a new process.
func (c *contender) run(cell benchCell) (*benchRun, error) {
	ctx, cancel := context.WithTimeout(context.Background(), childTimeout)
	defer cancel()
	args, env := c.command(cell)
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, c.path, args...)
	cmd.Env = append(os.Environ(), env...) // of two values the last counts
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	host.ResetPeakMemory()
	start := time.Now()
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			err = fmt.Errorf("stopped after %v: %w", childTimeout, err)
		}
		return nil, c.failed(cell, err, stderr.Bytes())
	}
	took := time.Since(start)
	r, err := c.read(cell, stdout.Bytes())
	if err != nil {
		return nil, c.failed(cell, err, nil)
	}
	r.Seconds = took.Seconds()
	r.CPUSeconds = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	if u, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage); ok {
		if peak := rusage.PeakBytes(u); peak > host.PeakMemory() {
			r.PeakBytes = peak
		}
	}
	return r, nil
}

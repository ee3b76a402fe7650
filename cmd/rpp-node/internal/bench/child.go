package bench

import (
	"bytes"
	"os"
	"os/exec"
	"syscall"
	"time"

	"rpp-node/cluster/process/rusage"
	"rpp-node/cmd/rpp-node/internal/host"
)

// run makes one proof in a new process. It has no time limit, because the programs report no progress, and a large
// proof can take hours on a slow machine.
func (c *contender) run(cell benchCell) (*benchRun, error) {
	args, env := c.command(cell)
	var stdout, stderr bytes.Buffer
	cmd := exec.Command(c.path, args...)
	cmd.Env = append(os.Environ(), env...) // of two values the last counts
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	host.ResetPeakMemory()
	start := time.Now()
	if err := cmd.Run(); err != nil {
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

package local

import (
	"context"
	"fmt"

	"rpp-node/cluster/fault"
)

// AddWorker has a new worker join the running cluster, and starts it. It does not wait until the worker has connected to
// the leader. The name must begin with "worker-". AddWorker must not run at the same time as Names, AwaitAll or Close.
func (c *Cluster) AddWorker(ctx context.Context, name string) error {
	if err := c.join(ctx, name); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	c.mu.Lock()
	c.names = append(c.names, name)
	c.opt.Workers++
	c.mu.Unlock()
	if err := c.Restart(ctx, name); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// electionAttempts is how often despiteElections makes a call.
const electionAttempts = 5

// despiteElections repeats a call whose leader has stepped down, which happens on a busy machine. The call itself waits
// for the next leader.
func despiteElections(call func() error) (err error) {
	for range electionAttempts {
		if err = call(); !fault.Is(err, fault.CodeNoQuorum) {
			break
		}
	}
	return err
}

package api

import (
	"context"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/base/stretch"
)

// greetTimeout limits the wait for a node's first answer, and equals the limit for a session's welcome message. A
// partitioned node never answers, and another node may be the leader.
const greetTimeout = 3 * time.Second

// Greet makes a simple call to a node, so that the connection is established before a stream uses it. net/http
// fixes a stream's frame size when the stream starts, at 16 KiB if the peer has not yet announced a larger size. A
// session would then send all its proofs in such small frames.
func (c *Client) Greet(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(greetTimeout))
	defer cancel()
	_, err := c.Health.Check(ctx, &internalv1.HealthCheckRequest{})
	return err
}

package api

import (
	"context"
	"errors"
	"slices"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/base/stretch"
)

// A frozen or very slow node keeps its connections open, so a call could wait for it until the call's limit expires.
// From the outside, that looks like a call with much to do. A Client with ClientConfig.Failover tells them apart with a
// health check, which costs a node nothing. It leaves a node only for another node that answers the same check, so a slow
// link or a busy client is no reason to move.

// nodeChecks shares one health check among all calls that wait for a node.
type nodeChecks struct {
	turn chan struct{} // has an element during a check, and guards the following

	address string    // the node that was checked last
	better  string    // the node to call instead, or empty
	at      time.Time // the end of that check
}

// slowNodeError is the cause with which an attempt is cancelled in favour of another node.
type slowNodeError struct{ better string }

func (e *slowNodeError) Error() string { return "the node does not answer, but " + e.better + " does" }

// tryWithFailover makes an attempt at address. If another node should be called instead, it ends the attempt with a
// fault.CodeUnreachable.
func (c *Client) tryWithFailover(ctx context.Context, address string, try func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	checking := time.AfterFunc(checkNodeAfter, func() {
		for {
			if better := c.betterNode(ctx, address); better != "" {
				cancel(&slowNodeError{better})
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(checkNodeAfter):
			}
		}
	})
	defer checking.Stop()
	err := try(ctx)
	slow, moved := errors.AsType[*slowNodeError](context.Cause(ctx))
	if err == nil || !moved {
		return err
	}
	c.Avoid(address, slow.better)
	// Unlike a *fault.Error, this error does not claim that the request was never sent.
	return connect.Errorf(connect.CodeUnavailable, "%s: %v", address, slow).WithCause(slow)
}

// betterNode returns a node that answers while the node at address does not, or an empty string.
func (c *Client) betterNode(ctx context.Context, address string) string {
	checks := c.checks
	select {
	case checks.turn <- struct{}{}:
		defer func() { <-checks.turn }()
	case <-ctx.Done():
		return ""
	}
	if checks.address == address && time.Since(checks.at) < checkNodeInterval {
		return checks.better
	}
	better := c.compareNodes(ctx, address)
	if ctx.Err() == nil {
		checks.address, checks.better, checks.at = address, better, time.Now()
	}
	return better
}

// compareNodes gives the node at address a head start, and then checks the other nodes too. It returns the first of them
// that answers in time, unless that node has answered by then or a transfer with it advances.
func (c *Client) compareNodes(ctx context.Context, address string) string {
	c.mu.Lock()
	others := slices.DeleteFunc(slices.Clone(c.addresses), func(a string) bool { return a == address })
	c.mu.Unlock()
	if len(others) == 0 {
		return ""
	}
	began, headStart := time.Now(), stretch.Timeout(slowNodeDelay)
	ctx, cancel := context.WithTimeout(ctx, 2*headStart)
	defer cancel()
	go func() {
		_ = c.checkNode(ctx, address) // A node that fails at once fails the waiting calls too.
		cancel()
	}()
	select {
	case <-ctx.Done():
		return ""
	case <-time.After(headStart):
	}
	answered := make(chan string, len(others))
	for _, other := range others {
		go func() {
			if c.checkNode(ctx, other) == nil {
				answered <- other
			}
		}()
	}
	select {
	case <-ctx.Done():
		return ""
	case other := <-answered:
		if c.transfers.lastProgress(address).After(began) {
			return ""
		}
		return other
	}
}

// singleAttemptKey marks a context whose calls bypass the retry loop and the queues.
type singleAttemptKey struct{}

// checkNode makes one health check of the node at address.
func (c *Client) checkNode(ctx context.Context, address string) error {
	// The waiting call's values, such as its upload and its headers, do not belong to this call.
	own, cancel := context.WithCancel(context.WithValue(context.Background(), singleAttemptKey{}, true))
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	_, err := c.Health.Check(context.WithValue(own, attemptKey{}, attempt{address: address}), &internalv1.HealthCheckRequest{})
	return err
}

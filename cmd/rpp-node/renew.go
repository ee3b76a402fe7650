package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
)

// renewBefore is how long before its end a person's certificate is renewed by whatever
// command is run: a third of the seven days that it lasts.
const renewBefore = identity.PersonLifetimeDefault / 3

// renewCmd renews a person's certificate. Nodes renew their own.
type renewCmd struct{ callFlags }

func (c *renewCmd) Help() string {
	return "Commands that call a cluster do so by themselves, up to 30 days after a certificate's end. On the machine of a\n" +
		"voter, --data brings its operator back however long ago that was, and makes one if the voter has none: the\n" +
		"cluster takes the voter's word, and the audit log keeps it.\n\n" +
		"Examples:\n  rpp-node renew --as me\n  rpp-node renew --data /var/lib/rpp"
}

// renewResult is what the command prints.
type renewResult struct {
	Identity string    `json:"identity"`
	NotAfter time.Time `json:"not_after"`
}

func (c *renewCmd) Run(e *env) error {
	ctx, stop := interruptible()
	defer stop()
	i, err := c.renew(ctx)
	if err != nil {
		return answered(ctx, err)
	}
	if c.JSON {
		return writeJSON(e.out, renewResult{i.URI(), i.NotAfter})
	}
	_, err = fmt.Fprintf(e.out, "%s is good until %s\n", i.URI(), i.NotAfter.Format(time.RFC3339))
	return err
}

// renew asks as the person, and then as the voter in whose directory the person is.
func (c *renewCmd) renew(ctx context.Context) (identity.Identity, error) {
	with, err := c.with()
	if err != nil {
		return identity.Identity{}, err
	}
	try := func(do func(context.Context) (identity.Identity, error)) (identity.Identity, error) {
		ctx, cancel := context.WithTimeout(ctx, c.Timeout)
		defer cancel()
		return do(ctx)
	}
	i, err := try(func(ctx context.Context) (identity.Identity, error) { return node.Renew(ctx, with) })
	if err == nil || ctx.Err() != nil {
		return i, err
	}
	if c.As != "" {
		if errors.Is(err, node.ErrNotMember) {
			err = fmt.Errorf("--as: %s: %w", c.As, identity.ErrNotJoined)
		}
		return i, err
	}
	i, again := try(func(ctx context.Context) (identity.Identity, error) { return node.Readmit(ctx, c.data(), with) })
	switch {
	case again == nil:
		return i, nil
	case errors.Is(again, node.ErrNotMember):
		return i, c.noIdentity()
	case errors.Is(err, node.ErrNotMember), errors.Is(err, node.ErrEnded), fault.Is(again, fault.CodeRevoked):
		return i, again // the first try says nothing more
	}
	return i, errors.Join(err, again)
}

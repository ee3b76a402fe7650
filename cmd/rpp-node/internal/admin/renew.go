package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// RenewCmd is 'rpp-node renew', which renews a user's certificate. Nodes renew their certificates
// automatically.
type RenewCmd struct{ remote.Flags }

func (c *RenewCmd) Help() string {
	return "You rarely need this command: every command that calls a cluster renews your certificate automatically, " +
		"up to 30 days after it has expired.\n\nOn a voter's machine, use --data to renew the certificate of that " +
		"voter's operator, no matter how long ago it expired. If the voter has no operator, the command creates " +
		"one. The cluster trusts the voter in this case, and records the action in the audit log.\n\nIf the cluster was " +
		"recovered at new addresses, give one of them with --api. The identity then uses that cluster from now on.\n\nExamples:\n  " +
		"rpp-node renew --as me\n  rpp-node renew --as me --api 10.0.1.1:7400\n  rpp-node renew --data /var/lib/rpp"
}

// renewResult is what the command prints.
type renewResult struct {
	Identity string    `json:"identity"`
	NotAfter time.Time `json:"not_after"`
}

func (c *RenewCmd) Run(e *cli.Env) error {
	ctx, stop := cli.SignalContext()
	defer stop()
	i, err := c.renew(ctx)
	if err != nil {
		return remote.ContextError(ctx, err)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, renewResult{i.URI(), i.NotAfter})
	}
	_, err = fmt.Fprintf(e.Out, "the certificate of %s is valid until %s\n", i.URI(), i.NotAfter.Format(time.RFC3339))
	return err
}

// renew asks as the person, and then as the voter in whose directory the person is.
func (c *RenewCmd) renew(ctx context.Context) (identity.Identity, error) {
	with, err := c.Options()
	with.Retrying = remote.NoteRetry
	with.FollowRecovered = true
	if err != nil {
		return identity.Identity{}, err
	}
	i, err := caller.Renew(ctx, with)
	if err == nil || ctx.Err() != nil {
		return i, err
	}
	if c.As != "" {
		if errors.Is(err, datadir.ErrNotMember) {
			err = c.NotJoined()
		}
		return i, err
	}
	i, again := caller.Readmit(ctx, c.DataDir(), with)
	switch {
	case again == nil:
		return i, nil
	case errors.Is(again, datadir.ErrNotMember):
		return i, c.NoIdentity()
	case errors.Is(err, datadir.ErrNotMember), errors.Is(err, caller.ErrExpired), fault.Is(again, fault.CodeRevoked):
		return i, again // the first try says nothing more
	}
	return i, errors.Join(err, again)
}

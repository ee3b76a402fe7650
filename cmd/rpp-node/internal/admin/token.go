package admin

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// TokensCmd is about join tokens.
type TokensCmd struct {
	Create tokenCreateCmd `cmd:"" help:"Create a token with which one node, one user or a pool of workers can join the cluster."`
	List   tokenListCmd   `cmd:"" help:"List the join tokens. Their secrets are not stored, so they cannot be shown."`
	Revoke tokenRevokeCmd `cmd:"" help:"Revoke a join token, so that it can no longer be used."`
}

type tokenCreateCmd struct {
	remote.Flags
	Role   string        `arg:"" help:"Role of the new member: voter or worker for a node; validator, operator or auditor for a user." enum:"voter,worker,validator,operator,auditor"`
	Tenant string        `help:"Tenant (account) that owns the jobs of the new validator. Required for a validator, and not allowed for other roles."`
	TTL    time.Duration `name:"ttl" help:"How long the token is valid: at most 24h, or 366d with --pool. Default: 10m." default:"10m"`
	Pool   string        `help:"Create a reusable token for the worker pool with this name. The leader automatically removes pool workers that are gone. Default: the token works once." placeholder:"NAME"`
	Limit  uint32        `help:"Maximum number of workers in the pool at any time. Required with --pool." placeholder:"N"`
}

func (c *tokenCreateCmd) Help() string {
	return "Pass the token to 'rpp-node join', or to the --join flag of 'start' or 'worker'. Standard output contains" +
		" only the token, so a script can capture it.\n\nExamples:\n  rpp-node tokens create voter --data " +
		"a\n  rpp-node tokens create validator --tenant acme --ttl 1h --data a\n  rpp-node tokens " +
		"create worker --pool spot --limit 50 --ttl 90d --data a"
}

func (c *tokenCreateCmd) Run(e *cli.Env) error {
	ttlMax := api.TokenLifetimeMax
	if c.Pool != "" {
		ttlMax = api.PoolTokenLifetimeMax
	}
	switch {
	case c.TTL > ttlMax:
		return exit.UsageError(fmt.Errorf("--ttl: %s is too long; the maximum is %s", output.Duration(c.TTL), output.Duration(ttlMax)))
	case (c.Pool == "") != (c.Limit == 0):
		return exit.UsageError(errors.New("--pool and --limit must be used together, as in --pool spot --limit 50"))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.CreateToken(ctx, &rppv1.CreateTokenRequest{Role: c.Role, Tenant: c.Tenant, TtlMs: c.TTL.Milliseconds(), Pool: c.Pool, Limit: c.Limit})
		if err != nil {
			return err
		}
		warnOfAwkwardName(e, "tenant", c.Tenant)
		warnOfAwkwardName(e, "pool", c.Pool)
		if c.Pool != "" {
			fmt.Fprintf(e.Err, "Up to %s of pool %s can join with this token until %s. Removing your identity from the cluster revokes it.\n", output.Count(c.Limit, "worker"), c.Pool, output.Timestamp(resp.ExpiresMs))
		}
		return c.Show(e, resp, "%s", resp.Token)
	})
}

// warnOfAwkwardName warns of a valid name that commands and scripts easily misread. Such names are not
// refused, because clusters already have them.
func warnOfAwkwardName(e *cli.Env, flag, name string) {
	switch {
	case strings.HasPrefix(name, "-"):
		fmt.Fprintf(e.Err, "warning: the %[1]s name %[2]s looks like a flag, so commands need it as --%[1]s=%[2]s, or last and after --\n", flag, name)
	case name == "." || name == "..":
		fmt.Fprintf(e.Err, "warning: the %s name %s means a directory in a path, so scripts must not use it as a file name\n", flag, name)
	}
}

type tokenListCmd struct{ remote.Flags }

func (c *tokenListCmd) Help() string {
	return "Example:\n  rpp-node tokens list --data a"
}

func (c *tokenListCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.ListTokens(ctx, &rppv1.ListTokensRequest{})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		t := output.NewTable(e.Out, "TOKEN", "ROLE", "TENANT", "EXPIRES", "SPENT BY", "CREATED BY", "POOL")
		for _, k := range resp.Tokens {
			pool := ""
			if k.Pool != "" {
				pool = fmt.Sprintf("%s (%d of %s)", k.Pool, k.Workers, output.Count(k.Limit, "worker"))
			}
			t.Row(k.Id, k.Role, k.Tenant, output.Timestamp(k.ExpiresMs), fmt.Sprintf("%.16s", k.SpentBy), who(k.CreatedBy), pool)
		}
		return t.Flush()
	})
}

// who is the short form of a certificate's name: role and the beginning of the identifier.
func who(uri string) string {
	role, id := path.Split(strings.SplitN(uri, "?", 2)[0])
	return fmt.Sprintf("%s %.16s", path.Base(role), id)
}

type tokenRevokeCmd struct {
	remote.Flags
	ID string `arg:"" name:"id" help:"ID of the token, as shown by 'tokens list'." type:"id"`
}

func (c *tokenRevokeCmd) Help() string {
	return "Workers that have already joined with a pool token remain members.\n\nExample:\n  rpp-node tokens " +
		"revoke 5f0c3a0d9be24dc0b1f6f1c1f2a3b4c5 --data a"
}

func (c *tokenRevokeCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.RevokeToken(ctx, &rppv1.RevokeTokenRequest{Id: c.ID})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "token %s is revoked", c.ID)
	})
}

package validator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// Cmd is what a validator does with a cluster.
type Cmd struct {
	Proofs       jobs.ProofsCmd       `cmd:"" help:"Have the cluster aggregate or verify proofs, or preload keys."`
	Aggregations jobs.AggregationsCmd `cmd:"" help:"Follow, list, cancel and download aggregations, which turn many proofs into one proof."`
	Histories    jobs.HistoriesCmd    `cmd:"" help:"List, download and remove histories, which are named aggregates that grow."`
	VRF          vrfCmd               `cmd:"" name:"vrf" help:"Manage a validator's VRF and voting keys, and sign votes."`
	Health       healthCmd            `cmd:"" help:"Check the health of a node or of the cluster. Exit codes: 0 healthy, 20 degraded, 21 unhealthy."`
}

// healthCmd is made for probes.
type healthCmd struct {
	HTTP string   `help:"Address of the local status port of the node to check. Default: 127.0.0.1:7402." placeholder:"HOST:PORT" default:"127.0.0.1:7402" env:"RPP_HTTP"`
	As   string   `aliases:"data" help:"Directory of the identity or the node with which to check the whole cluster; --data is another name. Default: check only the node at --http." env:"RPP_IDENTITY" placeholder:"DIR" type:"path"`
	API  []string `name:"api" help:"With --as: API addresses of the nodes to call. Default: the addresses stored in the identity directory." env:"RPP_API" placeholder:"HOST:PORT,..."`
	JSON bool     `help:"Print the result as JSON."`
	remote.HealthWait
}

func (c *healthCmd) Help() string {
	return "A node that does not answer within five seconds is unhealthy. With --http, the exit code describes only " +
		"that node: a voter also prints the cluster's problems, but stays healthy if only workers are missing. " +
		"With --as, the exit code describes the whole cluster.\n\nExamples:\n  rpp-node validator health --http " +
		"127.0.0.1:7402\n  rpp-node validator health --http 127.0.0.1:7402 --wait-healthy 5m\n  rpp-node validator" +
		" health --as me --json"
}

func (c *healthCmd) Run(e *cli.Env) error {
	ctx, stop := cli.SignalContext()
	defer stop()
	ask := c.askNode
	if c.As != "" {
		ask = c.askCluster
	}
	var h health.Health
	var err error
	noted := c.WaitHealthy == 0
	c.Repeat(ctx, func() bool {
		ctx, cancel := context.WithTimeout(ctx, remote.HealthTimeout())
		defer cancel()
		h, err = ask(ctx)
		done := err == nil && h.Level == health.Healthy || exit.IsUsageError(err)
		if !done && !noted {
			noted = true
			_ = output.Line(e.Err, 0, "waiting: %s", firstProblem(h, err))
		}
		return done
	})
	switch {
	case exit.IsUsageError(err):
		return err
	case c.WaitHealthy > 0 && ctx.Err() != nil:
		return remote.ContextError(ctx, ctx.Err())
	case err != nil:
		h = health.Health{Level: health.Unhealthy, Reasons: []string{exit.Explain(err)}}
	}
	if c.JSON {
		err = output.WriteJSON(e.Out, &h)
	} else {
		err = remote.PrintHealth(e.Out, h)
	}
	if code := h.Level.ExitCode(); err == nil && code != exit.OK {
		return exit.Status(code)
	}
	return err
}

// firstProblem returns the main reason why an answer is not healthy.
func firstProblem(h health.Health, err error) string {
	switch {
	case err != nil:
		return exit.Explain(err)
	case len(h.Reasons) > 0:
		return h.Reasons[0]
	}
	return h.Level.String()
}

// askNode reads a node's own judgement from its status pages.
func (c *healthCmd) askNode(ctx context.Context) (h health.Health, err error) {
	address, err := hosts.Address(c.HTTP, false)
	if err != nil {
		return h, exit.UsageError(fmt.Errorf("--http: %w", err))
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/health", nil)
	if err != nil {
		return h, exit.UsageError(fmt.Errorf("--http: %w", err))
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return h, err
	}
	defer resp.Body.Close()
	const noLevel = health.Unhealthy + 1 // Another program's JSON must not read as the zero level, which is healthy.
	h.Level = noLevel
	err = json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&h)
	if err == nil && h.Level == noLevel {
		err = errors.New("the answer has no level")
	}
	if err != nil {
		return h, fmt.Errorf("%s did not return a valid health report (HTTP %d): %w", c.HTTP, resp.StatusCode, err)
	}
	return h, nil
}

// askCluster asks a node about the whole cluster.
func (c *healthCmd) askCluster(ctx context.Context) (h health.Health, err error) {
	f := remote.Flags{As: c.As, API: c.API}
	to, err := f.Open()
	if err != nil {
		return h, exit.UsageError(err)
	}
	defer to.Close()
	s, err := remote.ClusterStatus(ctx, to)
	if err != nil {
		return h, err
	}
	if c.WaitHealthy > 0 {
		remote.RequireWorkers(s)
	}
	return health.OfStatus(s)
}

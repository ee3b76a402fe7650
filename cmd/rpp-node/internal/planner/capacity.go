package planner

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/config"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/capacitypage"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/plaintext"
)

type Cmd struct {
	Report   capacityReportCmd   `cmd:"" help:"Show the work that each device has done, and its cost."`
	Simulate capacitySimulateCmd `cmd:"" help:"Predict how a fleet of devices would handle a load, and how much each additional device would help."`
	Plan     capacityPlanCmd     `cmd:"" help:"Find the cheapest fleet of devices that meets a latency target, or the number of workers for one proof."`
	Record   capacityRecordCmd   `cmd:"" help:"Save a cluster's record of its jobs and devices to a file."`
	Measure  capacityMeasureCmd  `cmd:"" help:"Measure this machine's proving times, to plan without a cluster."`
}

type capacityReportCmd struct {
	Load   string `help:"Load to report on: a file from 'capacity record', or 'live' for the running cluster's recording. Default: live." default:"live" placeholder:"FILE|live" type:"path"`
	Prices string `help:"TOML file that lists kinds of devices and their prices. Default: no prices, so costs are not computed." placeholder:"FILE" type:"path"`
	answerFlags
}

func (c *capacityReportCmd) Help() string {
	return "Examples:\n  rpp-node capacity report --data a\n  rpp-node capacity report --as me --since 7d --prices prices.toml --html week.html"
}

func (c *capacityReportCmd) Run(e *cli.Env, line *kong.Context) error {
	warnUnlessLive(e, line, c.Load)
	prices, err := readFleet(c.Prices)
	if err != nil {
		return err
	}
	r, err := c.read(c.Load, c.TimeRange)
	if err != nil {
		return err
	}
	ctx, stop := simulating()
	defer stop()
	_, end := showProgress(e.Err, c.JSON, "simulating the recorded load")
	report, err := capacity.Review(ctx, r, prices, c.chance())
	end()
	if err != nil {
		return remote.ContextError(ctx, err)
	}
	return c.show(e, report, capacitypage.OfReport(report))
}

// questionFlags are those of what has not happened.
type questionFlags struct {
	Load       string        `help:"Load to simulate: a file from 'capacity record', 'live' for the running cluster's recording, or job rates such as state=40/m,consensus=1/6s. Default: live." default:"live" placeholder:"FILE|live|SPEC" type:"path"`
	For        time.Duration `help:"Duration of the simulated load when --load gives job rates. Default: 1h." default:"1h"`
	Rates      string        `help:"Source of the devices' proving times: a file from 'capacity record' or 'capacity measure', or 'live'. Default: the recording in --load." placeholder:"FILE|live" type:"path"`
	Link       linkSpeed     `help:"Speed of one connection from a caller to a worker, such as 1Gbit/s. Default: the speed of the recorded transfers, or else 8Gbit/s, which is the best case." placeholder:"SPEED"`
	WorkerLink linkSpeed     `help:"Speed of one connection between two workers during a split, such as 5Gbit/s. The planner assumes at most 8Gbit/s. Default: the recorded limits.split_network_mbit, or else 1Gbit/s." placeholder:"SPEED"`
	Losses     percentage    `help:"Percentage of the devices that are taken away in an hour, as spot machines are, such as 10%. It applies to the kinds without losses_per_hour. Default: 0%." default:"0%"`
	circuitFlags
	answerFlags
}

// answerQuestion reads what the flags name and has it answered.
func answerQuestion[T any](e *cli.Env, line *kong.Context, f *questionFlags, fleet string, answer func(context.Context, capacity.Question) (*T, error)) (_ *T, err error) {
	q := capacity.Question{Chance: f.chance(), Link: f.Link.bitsPerSecond, WorkerLink: f.WorkerLink.bitsPerSecond, LossRate: f.Losses.share}
	if q.Fleet, err = readFleet(fleet); err != nil {
		return nil, err
	}
	if q.Circuit, err = f.readCircuit(line); err != nil {
		return nil, err
	}
	withLoad := q.Circuit == nil || cli.HasFlag(line, "load")
	f.warnOfUnusedFlags(e, line, withLoad)
	if q.Load, q.Rates, err = f.recordings(withLoad); err != nil {
		return nil, err
	}
	if f.Rate != "" {
		if q.Load, err = q.Circuit.AddTo(q.Load, f.Rate, f.For, f.Seed); err != nil {
			return nil, err
		}
	}
	say, end := showProgress(e.Err, f.JSON, "preparing the simulation")
	defer end()
	q.Trying = func(fleet string) { say("simulating " + fleet) }
	ctx, stop := simulating()
	defer stop()
	a, err := answer(ctx, q)
	return a, remote.ContextError(ctx, err)
}

// readFleet gives nil without a name.
func readFleet(name string) (*capacity.Fleet, error) {
	if name == "" {
		return nil, nil
	}
	b, err := fileio.Read(name, config.MaxBytes)
	if err != nil {
		return nil, err
	}
	f, err := capacity.ReadFleet(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, nil
}

const fleetHelp = `A TOML file describes the kinds of devices (docs/reference/planner.md lists all keys):

  [[kind]]
  name = "cpu"
  like = "local"      # the times of 'capacity measure', or a worker's name
  count = 4           # only for 'simulate'
  min = 0             # 'plan' chooses from min to max devices
  max = 64
  price = 0.40        # per device and hour
  losses_per_hour = 0 # 0.1 for spot machines, of which a tenth is lost in an hour

`

type capacitySimulateCmd struct {
	Fleet string `help:"TOML file that lists kinds of devices and their counts. Default: the most recently recorded fleet." placeholder:"FILE" type:"path"`
	questionFlags
}

func (c *capacitySimulateCmd) Help() string {
	return fleetHelp + "Examples:\n  rpp-node capacity simulate --data a\n  rpp-node capacity simulate --load week.jsonl --fleet fleet.toml --html fleet.html\n" +
		"  rpp-node capacity simulate --load state=40/m --rates live --as me --json\n" +
		"  rpp-node capacity measure state -o rates.jsonl && rpp-node capacity simulate --load state=40/m --rates rates.jsonl"
}

func (c *capacitySimulateCmd) Run(e *cli.Env, line *kong.Context) error {
	if c.Circuit != "" {
		if err := cli.RequireFlags(line, "rate"); err != nil {
			return err
		}
	}
	s, err := answerQuestion(e, line, &c.questionFlags, c.Fleet, capacity.Simulate)
	if err != nil {
		return err
	}
	return c.show(e, s, capacitypage.OfSimulation(s))
}

type capacityPlanCmd struct {
	Prices  string        `help:"TOML file that lists kinds of devices and their prices. Required, except for one proof, where the default is the kinds in --rates." placeholder:"FILE" type:"path"`
	P95     time.Duration `name:"p95" help:"Latency target, such as 5s: 95% of jobs must be released within this time after they are accepted. Required." required:""`
	Class   string        `help:"Class of jobs to which --p95 applies: all, consensus, state, pruning or transaction. Default: all." default:"all"`
	Refused percentage    `help:"Maximum percentage of all jobs that may be refused. Default: 0.1%." default:"0.1%"`
	questionFlags
}

func (c *capacityPlanCmd) Help() string {
	return "For your own circuit without --rate, the command computes the latency of one proof on 1 to 16 idle workers. " +
		"The exit code is 1 if no fleet meets the target. " + fleetHelp + "Examples:\n" +
		"  rpp-node capacity plan mine --rates rates.jsonl --p95 20s\n" +
		"  rpp-node capacity plan mine --rates rates.jsonl --p95 6h --losses 10%\n" +
		"  rpp-node capacity plan --data a --prices prices.toml --p95 5s\n" +
		"  rpp-node capacity plan --load week.jsonl --prices prices.toml --p95 2s --class consensus --refused 0% --json\n" +
		"  rpp-node capacity plan mine --rate 40/m --rates live --data a --prices prices.toml --p95 30s\n" +
		"  rpp-node capacity plan mine --log-rows 22 --rate 2/m --link 1Gbit/s --rates rates.jsonl --prices prices.toml --p95 2m\n" +
		"  rpp-node capacity plan --circuit mine.circuit --log-rows 20 --worker-link 10Gbit/s --rates rates.jsonl --p95 20s --html workers.html"
}

func (c *capacityPlanCmd) Run(e *cli.Env, line *kong.Context) error {
	if c.P95 < time.Millisecond {
		return exit.UsageError(fmt.Errorf("--p95: %v, but it must be 1ms or more", c.P95))
	}
	if c.Circuit != "" && !cli.HasFlag(line, "rate") {
		return c.planOneProof(e, line)
	}
	required := []string{"prices"}
	if c.Circuit != "" {
		required = append(required, "rate")
	}
	if err := cli.RequireFlags(line, required...); err != nil {
		return fmt.Errorf("%w; --help shows examples and a sample file of prices", err)
	}
	p, err := answerQuestion(e, line, &c.questionFlags, c.Prices, func(ctx context.Context, q capacity.Question) (*capacity.FleetPlan, error) {
		return capacity.Choose(ctx, q, capacity.Target{Class: c.Class, P95: float64(load.Millis(c.P95)), Refused: c.Refused.share})
	})
	if err != nil {
		return err
	}
	if err := c.show(e, p, capacitypage.OfPlan(p)); err != nil || p.Wanted != nil {
		return err
	}
	return fmt.Errorf("%w: raise the max of a kind, add a faster kind, or relax the target with a longer --p95 or a larger --refused", exit.ErrTargetMissed)
}

// planOneProof finds the number of workers for one proof of the circuit on an idle cluster.
func (c *capacityPlanCmd) planOneProof(e *cli.Env, line *kong.Context) error {
	const why = "this flag needs --rate, because without it the plan is for one proof on an idle cluster"
	if err := cli.RefuseFlags(line, why, "load", "for", "class", "refused"); err != nil {
		return err
	}
	s, err := answerQuestion(e, line, &c.questionFlags, c.Prices, func(ctx context.Context, q capacity.Question) (*capacity.Sizing, error) {
		if q.HasLosses() {
			return capacity.SizeWithLosses(ctx, q, float64(load.Millis(c.P95)))
		}
		if err := cli.RefuseFlags(line, "this flag needs --rate or --losses, because otherwise nothing is simulated", "seeds", "seed"); err != nil {
			return nil, err
		}
		return capacity.Size(q, float64(load.Millis(c.P95)))
	})
	if err != nil {
		return err
	}
	if !s.Circuit.Attached {
		e.WarnFlags(line, "because the traces are stored before the job is accepted; see --attach and --worker-link", "link")
	}
	if err := c.show(e, s, capacitypage.OfSizing(s)); err != nil || s.Wanted != nil {
		return err
	}
	remedy := "add a faster kind"
	if c.Prices == "" {
		remedy = "measure a faster device, describe a faster kind in a file for --prices"
	} else if slices.ContainsFunc(s.Kinds, func(k capacity.KindSizing) bool { return k.Obstacle == capacity.KindMax }) {
		remedy = "raise the max of a kind, " + remedy
	}
	if slices.ContainsFunc(s.Kinds, func(k capacity.KindSizing) bool { return k.Obstacle == capacity.Network }) {
		remedy = "plan for faster links with --link and --worker-link, " + remedy
	}
	if slices.ContainsFunc(s.Kinds, func(k capacity.KindSizing) bool { return k.Obstacle == capacity.LostWorkers }) {
		remedy = "use machines that are lost less often, " + remedy
	}
	return fmt.Errorf("%w: %s, or relax the target with a longer --p95", exit.ErrTargetMissed, remedy)
}

// percentage needs its sign: 0.1 alone could be a tenth, or a thousandth.
type percentage struct{ share float64 }

// UnmarshalText implements encoding.TextUnmarshaler.
func (p *percentage) UnmarshalText(b []byte) error {
	digits, sign := strings.CutSuffix(strings.TrimSpace(string(b)), "%")
	v, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	if err != nil || !(v >= 0 && v < 100) || !sign && v != 0 {
		return fmt.Errorf("%s: must be a percentage below 100 with a percent sign, such as 0.1%%", plaintext.Quote(string(b)))
	}
	p.share = v / 100
	return nil
}

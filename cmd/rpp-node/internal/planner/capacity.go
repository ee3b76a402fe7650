package planner

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/load"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/capacity/page"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/plaintext"
)

type Cmd struct {
	Report   capacityReportCmd   `cmd:"" help:"Show what each device has done, and at what cost."`
	Simulate capacitySimulateCmd `cmd:"" help:"Say what a fleet would make of a load, and what each further device gains."`
	Plan     capacityPlanCmd     `cmd:"" help:"Find the cheapest fleet that meets a target."`
	Record   capacityRecordCmd   `cmd:"" help:"Save the load that a cluster has recorded."`
	Measure  capacityMeasureCmd  `cmd:"" help:"Measure this machine's proving times, to plan without a cluster."`
}

type capacityReportCmd struct {
	Load   string `help:"A recording, or the cluster's own (live)." default:"live" placeholder:"FILE|live" type:"path"`
	Prices string `help:"Kinds of devices with their prices, as TOML." placeholder:"FILE" type:"path"`
	answerFlags
}

func (c *capacityReportCmd) Help() string {
	return "Examples:\n  rpp-node capacity report --data a\n  rpp-node capacity report --as me --since 7d --prices prices.toml --html week.html"
}

func (c *capacityReportCmd) Run(e *cli.Env) error {
	prices, err := readFleet(c.Prices)
	if err != nil {
		return err
	}
	r, err := c.read(c.Load, c.Range)
	if err != nil {
		return err
	}
	ctx, stop := simulating()
	defer stop()
	report, err := capacity.Review(ctx, r, prices, c.chance())
	if err != nil {
		return remote.ContextError(ctx, err)
	}
	return c.show(e, report, page.OfReport(report))
}

// questionFlags are those of what has not happened.
type questionFlags struct {
	Load  string        `help:"A recording, the cluster's own (live), or rates such as state=40/m,consensus=1/6s." default:"live" placeholder:"FILE|live|SPEC" type:"path"`
	For   time.Duration `help:"How long a load of rates lasts." default:"1h"`
	Rates string        `help:"The recording in which devices were measured, or a file of 'capacity measure'; without it the load." placeholder:"FILE|live" type:"path"`
	answerFlags
}

// ask reads what the flags name and has it answered.
func ask[T any](e *cli.Env, f *questionFlags, fleet string, answer func(context.Context, capacity.Question) (*T, error)) (_ *T, err error) {
	q := capacity.Question{Chance: f.chance(), Trying: func(string) {}}
	if q.Fleet, err = readFleet(fleet); err != nil {
		return nil, err
	}
	if q.Load, q.Rates, err = f.recordings(); err != nil {
		return nil, err
	}
	if notes := terminal.NewNotes(e.Err); notes.Rewritten() {
		q.Trying = func(fleet string) { notes.Say("simulating " + fleet) }
		defer notes.Clear()
	}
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

const fleetHelp = `A file of kinds (docs/capacity.md has all keys):

  [[kind]]
  name = "cpu"
  like = "worker-1"   # whose measured times it has
  count = 4           # to simulate; a plan chooses from min to max
  price = 0.40        # of one, for an hour

`

type capacitySimulateCmd struct {
	Fleet string `help:"Kinds of devices with their counts, as TOML; without it the last fleet that was recorded." placeholder:"FILE" type:"path"`
	questionFlags
}

func (c *capacitySimulateCmd) Help() string {
	return fleetHelp + "Examples:\n  rpp-node capacity simulate --data a\n  rpp-node capacity simulate --load week.jsonl --fleet fleet.toml --html fleet.html\n" +
		"  rpp-node capacity simulate --load state=40/m --rates live --as me --json\n" +
		"  rpp-node capacity measure state -o rates.jsonl && rpp-node capacity simulate --load state=40/m --rates rates.jsonl"
}

func (c *capacitySimulateCmd) Run(e *cli.Env) error {
	s, err := ask(e, &c.questionFlags, c.Fleet, capacity.Simulate)
	if err != nil {
		return err
	}
	return c.show(e, s, page.OfSimulation(s))
}

type capacityPlanCmd struct {
	Prices  string        `help:"Kinds of devices with their prices, as TOML." required:"" placeholder:"FILE" type:"path"`
	P95     time.Duration `name:"p95" help:"From acceptance to release, for 95 jobs of 100." required:""`
	Class   string        `help:"Whose p95 it is: all, consensus, state, pruning or transaction." default:"all"`
	Refused percentage    `help:"How many of all jobs may be refused." default:"0.1%"`
	questionFlags
}

func (c *capacityPlanCmd) Help() string {
	return "The exit code is 1 if no fleet meets the target. " + fleetHelp + "Examples:\n  rpp-node capacity plan --data a --prices prices.toml --p95 5s\n" +
		"  rpp-node capacity plan --load week.jsonl --prices prices.toml --p95 2s --class consensus --refused 0% --json"
}

func (c *capacityPlanCmd) Run(e *cli.Env) error {
	if c.P95 < time.Millisecond {
		return exit.UsageError(fmt.Errorf("--p95: %v, want 1ms or more", c.P95))
	}
	p, err := ask(e, &c.questionFlags, c.Prices, func(ctx context.Context, q capacity.Question) (*capacity.Plan, error) {
		return capacity.Choose(ctx, q, capacity.Target{Class: c.Class, P95: float64(load.Millis(c.P95)), Refused: c.Refused.share})
	})
	if err != nil {
		return err
	}
	if err := c.show(e, p, page.OfPlan(p)); err != nil || p.Wanted != nil {
		return err
	}
	return exit.ErrTargetMissed
}

// percentage needs its sign: 0.1 alone could be a tenth, or a thousandth.
type percentage struct{ share float64 }

// UnmarshalText implements encoding.TextUnmarshaler.
func (p *percentage) UnmarshalText(b []byte) error {
	digits, sign := strings.CutSuffix(strings.TrimSpace(string(b)), "%")
	v, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	if err != nil || !(v >= 0 && v < 100) || !sign && v != 0 {
		return fmt.Errorf("%s: want a percentage below 100 with its sign, such as 0.1%%", plaintext.Quote(string(b)))
	}
	p.share = v / 100
	return nil
}

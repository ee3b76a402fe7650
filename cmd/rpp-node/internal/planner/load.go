package planner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

const (
	// live names the cluster's own recording, liveSpan how much of it is taken without --since.
	live     = "live"
	liveSpan = 24 * time.Hour
)

// LoadSource says which cluster's load, and of which time.
type LoadSource struct {
	admin.TimeRange
	remote.Flags
}

// read takes a time of a file, or of the cluster's recording.
func (f *LoadSource) read(name string, of admin.TimeRange) (*load.Recording, error) {
	period := of.Request()
	if period.UntilMs != 0 && period.UntilMs <= period.SinceMs {
		return nil, exit.UsageError(errors.New("--until: must be later than --since"))
	}
	if isLive(name) {
		return f.Fetch(period.SinceMs, period.UntilMs)
	}
	b, err := fileio.ReadJSON(name, load.MaxBytes, load.Format, load.ErrFormat)
	if err != nil {
		return nil, err
	}
	r, err := load.Decode(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return r.Between(period.SinceMs, period.UntilMs), nil
}

func (f *LoadSource) Fetch(sinceMS, untilMS int64) (*load.Recording, error) {
	r := &load.Recording{}
	err := f.Call(func(ctx context.Context, to *caller.Caller) error {
		s, err := remote.ClusterStatus(ctx, to) // for the cluster's clock
		if err != nil {
			return err
		}
		end := min(cmp.Or(untilMS, s.NowMs), s.NowMs)
		// Only a leader records. Without a leader, the recording ends with its last line, so that the devices are not
		// credited with time in which nobody has observed them.
		if len(s.Unknown) == 0 {
			r.ToMS = end
		}
		sinceMS = cmp.Or(sinceMS, end-liveSpan.Milliseconds())
		early := max(sinceMS-(load.FleetEvery+time.Minute).Milliseconds(), 0) // for the fleet at the beginning
		req := &rppv1.ReadLoadRequest{SinceMs: early, UntilMs: untilMS, Splits: true}
		empty := *r
		err = to.Stream(ctx, rppv1connect.CapacityServiceReadLoadProcedure, func(ctx context.Context) error {
			*r = empty
			return receiveLoad(ctx, to, req, r)
		})
		if err != nil {
			return err
		}
		if len(s.Unknown) == 0 {
			labelCircuits(ctx, to, r, untilMS)
		}
		return r.Settle()
	})
	if err != nil {
		return nil, err
	}
	return r.Between(sinceMS, untilMS), nil
}

func receiveLoad(ctx context.Context, from *caller.Caller, req *rppv1.ReadLoadRequest, r *load.Recording) error {
	stream, err := from.Capacity.ReadLoad(ctx, req)
	if err != nil {
		return err
	}
	defer stream.Close()
	for m, err := range api.Messages(stream) {
		if err != nil {
			return err
		}
		if err := r.Append(m.Lines); err != nil {
			return err
		}
		if voter := m.Missing; voter != "" {
			r.Missing = append(r.Missing, voter)
		}
	}
	return nil
}

func isLive(name string) bool { return strings.EqualFold(strings.TrimSpace(name), live) }

// loadIsSpec reports whether --load gives job rates.
func (f *questionFlags) loadIsSpec() bool {
	_, absent := os.Stat(f.Load)
	return absent != nil && strings.Contains(f.Load, "=")
}

// warnUnlessLive warns of the flags that select a cluster if none of the sources is a cluster.
func warnUnlessLive(e *cli.Env, line *kong.Context, sources ...string) {
	if !slices.ContainsFunc(sources, isLive) {
		e.WarnFlags(line, "because the command reads no live recording", "as", "api", "data", "timeout")
	}
}

// warnOfUnusedFlags warns of the flags that do not apply to the sources that recordings reads.
func (f *questionFlags) warnOfUnusedFlags(e *cli.Env, line *kong.Context, withLoad bool) {
	sources := []string{f.Rates}
	switch {
	case withLoad && !f.loadIsSpec():
		if sources = append(sources, f.Load); f.Circuit == "" {
			e.WarnFlags(line, "with a recorded load; select a period with --since and --until", "for")
		}
	case f.Rates == "":
		e.WarnFlags(line, "without a recording", "since", "until")
	}
	if f.Circuit == "" && f.loadIsSpec() {
		e.WarnFlags(line, "because the jobs of built-in families have no attached traces", "link")
	}
	warnUnlessLive(e, line, sources...)
}

// recordings reads --load and --rates. --since and --until are of the first that is a recording.
// Unless withLoad is set, --load is ignored and jobs is nil.
func (f *questionFlags) recordings(withLoad bool) (jobs, rates *load.Recording, err error) {
	ofRates := f.TimeRange
	switch {
	case !withLoad:
	case f.loadIsSpec():
		jobs, err = capacity.Generate(f.Load, f.For, f.Seed)
	default:
		jobs, err = f.read(f.Load, f.TimeRange)
		ofRates = admin.TimeRange{}
	}
	if err != nil || f.Rates == "" {
		return jobs, cmp.Or(jobs, &load.Recording{}), err
	}
	rates, err = f.read(f.Rates, ofRates)
	return jobs, rates, err
}

type capacityRecordCmd struct {
	Output string `short:"o" help:"File to write the recording to, or - for standard output. Required." required:"" placeholder:"FILE" type:"output" replaces:"recording"`
	LoadSource
	overwrite.Flag
}

func (c *capacityRecordCmd) Help() string {
	return "Voters keep the recording for eight days. Without --since, the command saves the last 24 hours. The " +
		"recording contains no witnesses and no tenant names.\n\nExamples:\n  rpp-node capacity record --data a " +
		"--since 7d -o week.jsonl"
}

func (c *capacityRecordCmd) Run(e *cli.Env) error {
	r, err := c.read(live, c.TimeRange)
	if err != nil {
		return err
	}
	if err := fileio.WriteStream(c.Output, r.Write); err != nil {
		return err
	}
	if c.JSON {
		return output.WriteJSON(e.Out, map[string]any{"file": c.Output, "jobs": len(r.Jobs), "from_ms": r.FromMS, "to_ms": r.ToMS, "missing": append([]string{}, r.Missing...)})
	}
	for _, voter := range r.Missing {
		_ = output.Line(e.Out, 0, "the recording of %s could not be read: jobs that ended while it was the leader are missing", voter)
	}
	return output.Line(e.Out, 0, "wrote %s: %s from %s to %s", c.Output, output.Count(len(r.Jobs), "job"), output.Timestamp(r.FromMS), output.Timestamp(r.ToMS))
}

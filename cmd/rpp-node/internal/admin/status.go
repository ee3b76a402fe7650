package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// ClusterStatusCmd shows how a cluster stands.
type ClusterStatusCmd struct {
	remote.Flags
	Verbose   bool `help:"Show the tables of nodes, devices, capacity, waiting jobs, scheduling decisions and keys."`
	Decisions int  `help:"Number of recent scheduling decisions to show. Implies --verbose. Default: 10." default:"10"`
	remote.HealthWait
}

func (c *ClusterStatusCmd) Help() string {
	return "Any node can report the status of the whole cluster. The cluster is unhealthy if it refuses every valid " +
		"job. It is degraded if it refuses some valid jobs, or if a part of it does not work. Each problem is " +
		"shown with the time when it began and how to fix it.\n\nWith --wait-healthy, the command waits until " +
		"there is a leader, every running node is healthy and has its keys, and the workers accept work. A voter that " +
		"has shut down degrades the cluster after 20 seconds.\n\n'rpp-node status JOB' shows a job, as 'rpp-node jobs show' does.\n\n" +
		"Examples:\n  rpp-node status --data a\n  rpp-node status --wait-healthy " +
		"5m --data a\n  rpp-node status --as me --api b.example.net:7400 --json"
}

func (c *ClusterStatusCmd) Run(e *cli.Env, line *kong.Context) error {
	c.Verbose = c.Verbose || cli.HasFlag(line, "decisions")
	c.ReadOnly()
	if c.WaitHealthy > 0 {
		return c.CallUnbounded(func(ctx context.Context, to *caller.Caller) error { return c.awaitHealth(ctx, e, to) })
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		s, err := remote.ClusterStatus(ctx, to)
		if err != nil {
			return err
		}
		return c.print(e, s)
	})
}

// awaitHealth prints the first status that is healthy, or the last one when the time is over.
// It keeps asking while no node answers, because the nodes may still be starting.
func (c *ClusterStatusCmd) awaitHealth(ctx context.Context, e *cli.Env, to *caller.Caller) error {
	notes := terminal.NewNotes(e.Err)
	var s *rppv1.StatusResponse
	var err error
	said := ""
	limit := c.StallLimit()
	if wait := max(c.WaitHealthy, remote.HealthTimeout()); wait < limit.After {
		limit = api.StallLimit{After: wait, Name: "--wait-healthy"}
	}
	c.Repeat(ctx, func() bool {
		if s, err = remote.ClusterStatus(api.WithStallLimit(ctx, limit), to); err != nil {
			_, exitCode := exit.Classify(err)
			return exitCode == exit.Usage // Asking again does not help a caller who lacks the right.
		}
		remote.RequireWorkers(s)
		if len(s.Reasons) > 0 && s.Reasons[0] != said {
			said = s.Reasons[0]
			notes.Say("waiting: " + said)
		}
		return s.Health == health.Healthy.String()
	})
	notes.Clear()
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	var level health.Level
	if err := errors.Join(c.print(e, s), level.UnmarshalText([]byte(s.Health))); err != nil {
		return err
	}
	if level != health.Healthy {
		return exit.Status(level.ExitCode())
	}
	return nil
}

func (c *ClusterStatusCmd) print(e *cli.Env, s *rppv1.StatusResponse) error {
	if c.JSON {
		return output.WriteJSON(e.Out, output.ProtoJSON(s))
	}
	if !c.Verbose {
		return printSummary(e.Out, s)
	}
	return printStatus(e.Out, s, max(c.Decisions, 0))
}

// printFinalise adds a line if an upgrade can be finalised.
func printFinalise(w io.Writer, s *rppv1.StatusResponse) {
	if s.LogVersionReadable > s.LogVersion && s.LogVersion > 0 {
		_ = output.Line(w, 2, "an upgrade can be finalised: run 'rpp-node cluster finalise'")
	}
}

// printStatus prints the status with all its tables.
func printStatus(w io.Writer, s *rppv1.StatusResponse, decisions int) error {
	_ = output.Line(w, 0, "cluster %s, chain %d: %s; leader %s, term %d, applied %d of %d; reported by %s",
		s.Cluster, s.ChainId, s.Health, cmp.Or(s.Leader, "none"), s.Term, s.AppliedIndex, s.CommitIndex, s.Node)
	_ = remote.PrintFindings(w, s.Reasons, health.FromMessages(s.Findings))
	if len(s.Unknown) > 0 {
		return printWithoutLeader(w, s)
	}
	printFinalise(w, s)
	if spare := describeSpareVoters(s.Quorum); spare != "" {
		_ = output.Line(w, 2, "%s", spare)
	}
	fmt.Fprintln(w)
	if err := printMembers(w, s.Members, true); err != nil {
		return err
	}
	for _, print := range []func(io.Writer, *rppv1.StatusResponse) error{printDevices, printCapacity, printQueue} {
		fmt.Fprintln(w)
		if err := print(w, s); err != nil {
			return err
		}
	}
	if n := min(decisions, len(s.Decisions)); n > 0 {
		fmt.Fprintln(w)
		if err := printDecisions(w, s.Decisions[:n]); err != nil {
			return err
		}
	}
	if len(s.Keys) == 0 {
		return nil
	}
	fmt.Fprintln(w)
	return keycmd.PrintCoverage(w, s.Keys)
}

// incompleteMembers is the format of the note on a list of nodes that no leader has confirmed.
const incompleteMembers = "the list of nodes may be incomplete or out of date: %s"

// printWithoutLeader prints the rest of a status to which no leader has contributed.
func printWithoutLeader(w io.Writer, s *rppv1.StatusResponse) error {
	fmt.Fprintln(w)
	if s.Quorum != nil {
		_ = output.Line(w, 0, "%s", health.DescribeQuorum(s.Quorum))
	}
	_ = output.Line(w, 0, incompleteMembers, s.Unknown[health.FieldMembers])
	if err := printMembers(w, s.Members, false); err != nil {
		return err
	}
	fmt.Fprintln(w)
	return output.Line(w, 0, "devices, capacity, queue, keys and frozen families: unknown; %s", s.Unknown[health.FieldQueue])
}

// printMembers prints the table of nodes. confirmed says whether the list comes from a leader.
func printMembers(w io.Writer, members []*rppv1.Member, confirmed bool) error {
	t := output.NewTable(w, "NODE", "ROLE", "STATE", "RAFT", "HEALTH", "KEYS", "FREE DISK", "VERSION", "API")
	for _, m := range members {
		state := health.DescribeLiveness(m.Liveness)
		if m.Draining {
			state += ", drained"
		}
		if m.Quarantined {
			state += ", quarantined"
		}
		if m.OutboundOnly && present(m) {
			state += ", outbound only"
		}
		raft, level, keys, disk := m.RaftState, "", "", ""
		if present(m) { // For another node, the fields hold what it said last, or nothing.
			level, keys, disk = cmp.Or(m.Health, "unknown"), "unknown", "unknown"
			if m.Health != "" && (confirmed || m.KeysWanted > 0) {
				keys = fmt.Sprintf("%d/%d", m.KeysReady, m.KeysWanted)
			}
			if m.DiskFreeBytes > 0 {
				disk = output.Bytes(m.DiskFreeBytes)
			}
		} else if !confirmed {
			raft = ""
		}
		t.Row(m.Name, m.Role, state, raft, level, keys, disk, m.Version, m.ApiAddress)
	}
	return t.Flush()
}

// present reports whether a node is known to run, so that what it says about itself still holds.
func present(m *rppv1.Member) bool { return m.Liveness == "alive" }

func printDevices(w io.Writer, s *rppv1.StatusResponse) error {
	header := []string{"DEVICE", "KERNELS", "THREADS", "QUEUED", "RUNNING", "CELLS/S"}
	hasUUID := func(d *rppv1.Device) bool { return d.Uuid != "" }
	if slices.ContainsFunc(s.Members, func(m *rppv1.Member) bool { return slices.ContainsFunc(m.Devices, hasUUID) }) {
		header = append(header, "GPU")
	}
	t := output.NewTable(w, header...)
	for _, m := range s.Members {
		if m.Liveness == "left" {
			continue
		}
		for _, d := range m.Devices {
			running := cmp.Or(jobName(d.Running), d.Standing)
			if d.Quarantined {
				running = "quarantined"
			} else if m.Liveness == "dead" {
				running = "its worker is dead"
			}
			t.Row([]any{d.Name, d.Kind, d.Threads, d.Queued, running, rateRange(d), d.Uuid}[:len(header)]...)
		}
	}
	return t.Flush()
}

// rateRange is a device's lowest and highest rate. A GPU has one for every variant; --json lists them.
func rateRange(d *rppv1.Device) string {
	var rates []float64
	for key, rate := range d.Rates {
		rates = append(rates, cmp.Or(d.SustainedRates[key], rate))
	}
	if len(rates) == 0 {
		return ""
	}
	return strings.Join(slices.Compact([]string{shortNumber(slices.Min(rates)), shortNumber(slices.Max(rates))}), " to ")
}

// shortNumber writes three significant digits and a metric prefix, such as 3.74k or 25M.
func shortNumber(x float64) string {
	prefixes := []string{"", "k", "M", "G", "T"}
	for x >= 999.5 && len(prefixes) > 1 {
		x, prefixes = x/1000, prefixes[1:]
	}
	return fmt.Sprintf("%.3g%s", x, prefixes[0])
}

func printQueue(w io.Writer, s *rppv1.StatusResponse) error {
	q := s.Queue
	_ = output.Line(w, 0, "queue: %d waiting, %d running, %d assembled, oldest unproven job %s; released %d, failed %d, cancelled "+
		"%d; steals %d, stolen shards %d; refused by this leader %d",
		q.GetWaiting(), q.GetRunning(), q.GetAssembled(), time.Duration(q.GetOldestUnprovenMs())*time.Millisecond,
		q.GetReleased(), q.GetFailed(), q.GetCancelled(), q.GetSteals(), q.GetStolenShards(), q.GetRefused())
	if len(q.GetClasses()) == 0 {
		return nil
	}
	t := output.NewTable(w, "CLASS", "WAITING", "WAIT P50", "P95", "P99")
	for _, c := range q.GetClasses() {
		if c.WaitP99Ms == 0 { // This leader has measured no wait in the class.
			t.Row(output.ClassName(c.Class), c.Waiting, "", "", "")
			continue
		}
		t.Row(output.ClassName(c.Class), c.Waiting, output.Milliseconds(c.WaitP50Ms), output.Milliseconds(c.WaitP95Ms), output.Milliseconds(c.WaitP99Ms))
	}
	return t.Flush()
}

func printDecisions(w io.Writer, list []*rppv1.Decision) error {
	t := output.NewTable(w, "AT", "DECISION", "JOB", "DEVICE", "FROM", "REASON")
	for _, d := range list {
		t.Row(output.Timestamp(d.AtMs), d.Kind, jobName(d.Job), d.Device, d.From, d.Reason)
	}
	return t.Flush()
}

// jobName is the short form of a job's identifier, nothing for none.
func jobName(id []byte) string {
	for _, b := range id {
		if b != 0 {
			return output.ShortHex(id)
		}
	}
	return ""
}

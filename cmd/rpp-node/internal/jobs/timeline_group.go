package jobs

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cmd/rpp-node/internal/output"
)

// detailedDevices is the size of the largest proving group for which each device's steps get their own lines.
const detailedDevices = 2

// hasLargeGroup reports whether more than detailedDevices have taken part in a split.
func hasLargeGroup(spans []*rppv1.Span) bool {
	devices := map[string]bool{}
	for _, s := range spans {
		if len(s.Shards) > 0 || s.Kind == "lease" && jobplan.InGroup(s) {
			devices[s.Device] = true
		}
	}
	return len(devices) > detailedDevices
}

// groupStep is all that a group's devices did under one name.
type groupStep struct {
	row     *rppv1.Span
	spent   map[string]int64 // microseconds by device
	started map[string]int64 // the start of each device's latest span
	moved   []*rppv1.Span    // one for each device and reason
}

// addMoved adds shards that moved to their run. It returns the run if that is new.
func (g *groupStep) addMoved(s *rppv1.Span) *rppv1.Span {
	for _, run := range g.moved {
		if run.Device == s.Device && run.Reason == s.Reason {
			extendRun(run, s)
			return nil
		}
	}
	run := proto.CloneOf(s)
	g.moved = append(g.moved, run)
	return run
}

// extendRun makes a span also cover a later span.
func extendRun(run, s *rppv1.Span) {
	run.DurationUs, run.Unfinished = s.StartUs+s.DurationUs-run.StartUs, s.Unfinished
	addTransfer(run, s)
}

// summariseGroups has one span for each step of a group, with the time of its slowest device. Each lease gets the
// bytes of its device. The shards that moved to a device in a step get one further span. The pauses between steps are left out.
func summariseGroups(spans []*rppv1.Span) (rows []*rppv1.Span) {
	leases, steps := map[string]*rppv1.Span{}, map[string]*groupStep{}
	var all []*groupStep
	for _, s := range spans {
		if s.Kind != "step" || len(s.Shards) == 0 && !jobplan.InGroup(leases[s.Device]) {
			if rows = append(rows, s); s.Kind == "lease" {
				leases[s.Device] = s
			}
			if s.Name == "conduct" {
				clear(steps)
			}
			continue
		}
		if s.Name == "coordinate" || s.Name == "unreported" {
			continue
		}
		if lease := leases[s.Device]; lease != nil && s.Name != "compare" { // A comparison is no part of the proof.
			addBytes(lease, s)
		}
		g := steps[s.Name]
		if g == nil {
			g = &groupStep{row: &rppv1.Span{Kind: s.Kind, Name: s.Name, StartUs: s.StartUs}, spent: map[string]int64{}, started: map[string]int64{}}
			steps[s.Name], all, rows = g, append(all, g), append(rows, g.row)
		}
		addTransfer(g.row, s)
		g.row.Unfinished = g.row.Unfinished || s.Unfinished
		// A request whose shards have moved for different reasons has several spans with the same time.
		if start, seen := g.started[s.Device]; !seen || start != s.StartUs {
			g.spent[s.Device] += s.DurationUs
		}
		g.started[s.Device] = s.StartUs
		if g.spent[s.Device] >= g.row.DurationUs {
			g.row.Device, g.row.DurationUs = s.Device, g.spent[s.Device]
		}
		if s.Reason == "" {
			continue
		}
		if run := g.addMoved(s); run != nil {
			rows = append(rows, run)
		}
	}
	for _, g := range all {
		if len(g.spent) > 1 {
			g.row.Device, g.row.Reason = fmt.Sprintf("%d devices", len(g.spent)), "slowest: "+g.row.Device
		}
	}
	return rows
}

func addTransfer(to, s *rppv1.Span) {
	to.Shards = append(to.Shards, s.Shards...)
	to.NotShards = s.NotShards
	addBytes(to, s)
}

func addBytes(to, s *rppv1.Span) {
	to.SentBytes += s.SentBytes
	to.ReceivedBytes += s.ReceivedBytes
}

// splitGain returns the part of a scheduler's decision that states the size of a split and its predicted gain, or an
// empty string if the decision is about something else.
func splitGain(decision string) string {
	start := strings.Index(decision, "split over ")
	if start < 0 {
		return ""
	}
	gain, _, _ := strings.Cut(decision[start:], ";")
	return gain
}

// printShares prints a line for each device of a split proof. line may be nil.
func printShares(w io.Writer, line *rppv1.Timeline) error {
	if len(line.GetParticipants()) == 0 {
		return nil
	}
	gains := map[string]string{}
	for _, s := range line.Spans {
		if s.InFinalGroup {
			gains[s.Device] = cmp.Or(splitGain(s.Reason), gains[s.Device])
		}
	}
	fmt.Fprintln(w)
	t := output.NewTable(w, "DEVICE", "ROLE", "JOINED AFTER", "SHARE", "SHARDS", "STOLEN SHARDS", "PREDICTION")
	said := ""
	for _, p := range line.Participants {
		role := output.StepName(p.Role)
		if p.Left {
			role += " (left)"
		}
		gain := gains[p.Device]
		if gain == said {
			gain = ""
		}
		said = cmp.Or(gain, said)
		joined := output.Duration((time.Duration(p.JoinedAfterUs) * time.Microsecond).Round(time.Millisecond))
		t.Row(p.Device, role, joined, describeShare(p), output.Shards(p.ComputedShards), output.Shards(p.StolenShards), gain)
	}
	return t.Flush()
}

func describeShare(p *rppv1.Participant) string {
	switch {
	case p.Share != nil:
		return fmt.Sprintf("%.0f %%", math.Round(100*p.GetShare()))
	case p.PlannedShards > 0:
		return output.Count(p.PlannedShards, "shard") + " planned"
	}
	return "unknown"
}

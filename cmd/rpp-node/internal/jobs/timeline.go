package jobs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
)

// withTimeline shows a job with its timeline, or writes that to a file.
func (c *showCmd) withTimeline(ctx context.Context, e *cli.Env, from *caller.Caller, id []byte) error {
	m, err := Get(ctx, from, &rppv1.GetRequest{Id: id, Timeline: true})
	if err != nil {
		return err
	}
	if len(m.Timeline.GetSpans()) == 0 {
		fmt.Fprintln(e.Err, "no timeline:", whyNoTimeline(m))
	}
	if c.Trace != "" && m.Timeline != nil {
		b, err := ChromeTrace(m.Timeline)
		if err == nil {
			err = fileio.WritePrivate(c.Trace, b)
		}
		if err != nil {
			return err
		}
	}
	if c.JSON {
		return output.WriteJSON(e.Out, output.ProtoJSON(m))
	}
	if err := printJob(e.Out, m.Job, m.Timeline, c.Verbose); err != nil || !c.Timeline || len(m.Timeline.GetSpans()) == 0 {
		return err
	}
	fmt.Fprintln(e.Out)
	return printTimeline(e.Out, m.Timeline)
}

func whyNoTimeline(m *rppv1.GetResponse) string {
	switch {
	case m.Job.NeverRan:
		return "the job never ran"
	case m.Job.WorkersUnknown != "":
		return m.Job.WorkersUnknown
	case !api.Final(m.Job.State):
		return "the job has not been assigned to a device yet"
	}
	return "no attempt at the job is recorded"
}

// joinRuns makes one span of a device's run of like steps and the pauses between them.
func joinRuns(all []*rppv1.Span) (spans []*rppv1.Span) {
	latest, pause := map[string]*rppv1.Span{}, map[string]*rppv1.Span{}
	for _, s := range all {
		if s.Name == "coordinate" {
			spans, pause[s.Device] = append(spans, s), s
			continue
		}
		between := pause[s.Device]
		delete(pause, s.Device)
		if run := latest[s.Device]; s.Kind == "step" && run.GetName() == s.Name && run.GetReason() == s.Reason && run != nil {
			spans = slices.DeleteFunc(spans, func(x *rppv1.Span) bool { return x == between })
			extendRun(run, s)
			continue
		}
		spans, latest[s.Device] = append(spans, s), s
	}
	return spans
}

// printTimeline prints a line for each span that joinRuns leaves, or that summariseGroups leaves of a large group.
func printTimeline(w io.Writer, line *rppv1.Timeline) error {
	line = proto.CloneOf(line)
	spans := line.Spans
	for _, s := range spans {
		if len(s.Shards) > 0 { // Steps that share a name are joined.
			s.Name = output.StepName(s.Name)
		}
	}
	if hasLargeGroup(spans) {
		spans = summariseGroups(spans)
	} else {
		spans = joinRuns(spans)
	}
	ms := func(us int64) string { return fmt.Sprintf("%.1f", float64(us)/1000) }
	t := output.NewTable(w, "AT MS", "TOOK MS", "DEVICE", "WHAT", "SHARDS", "BYTES", "NOTE")
	for _, s := range spans {
		size, note := "", s.Reason
		if n := s.SentBytes + s.ReceivedBytes; n > 0 {
			size = output.Bytes(n)
		}
		if s.Kind == "lease" {
			note = fmt.Sprintf("%s (%s)", outcomeOf(s), s.Reason)
		} else if s.Unfinished || s.Kind == "pause" && s.Outcome == "" {
			note = strings.TrimSpace(note + " (unfinished)")
		}
		t.Row(ms(s.StartUs-spans[0].StartUs), ms(s.DurationUs), s.Device, cmp.Or(output.StepName(s.Name), s.Kind), output.Shards(shardsOf(s)), size, note)
	}
	if err := t.Flush(); err != nil || line.Dropped == 0 {
		return err
	}
	_, err := fmt.Fprintf(w, "the timeline is full, so %s %s missing\n", output.Count(line.Dropped, "span"), output.Agree(line.Dropped, "is", "are"))
	return err
}

func outcomeOf(lease *rppv1.Span) string {
	if why, revoked := strings.CutPrefix(lease.Outcome, "revoked: "); revoked && lease.Unneeded {
		return "no longer needed: " + why
	}
	return cmp.Or(lease.Outcome, "runs")
}

// shardsOf returns the shards that a span's line lists.
func shardsOf(s *rppv1.Span) []uint32 {
	switch {
	case s.Kind == "lease":
		return s.ComputedShards
	case s.NotShards:
		return nil
	}
	return s.Shards
}

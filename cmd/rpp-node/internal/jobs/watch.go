package jobs

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// follow follows a job to its end and shows its progress.
func (s submission) follow(ctx context.Context, n *terminal.Notes, to *caller.Caller, id []byte, verbose bool) (*rppv1.Job, error) {
	defer n.Clear()
	looking, stop := context.WithCancel(ctx)
	var looks sync.WaitGroup
	defer looks.Wait()
	defer stop()
	started := false
	show, waiting := jobNotes(ctx, n, to, "", verbose), "waiting for job "+output.ShortHex(id)
	n.Doing(waiting)
	return s.watch(ctx, [32]byte(id), func(j *rppv1.Job) error {
		show(j)
		if waits := j.State == rppv1.JobState_JOB_STATE_ACCEPTED; !waits {
			stop()
		} else if !started {
			started = true
			looks.Go(func() { lookForWorkers(looking, n, to, waiting) })
		}
		return nil
	})
}

// jobNotes returns a function that shows each change of a job's state at once, and leaves its progress to Notes.KeepAlive.
func jobNotes(ctx context.Context, n *terminal.Notes, to *caller.Caller, prefix string, verbose bool) func(*rppv1.Job) {
	said, again := "", retryNotes(ctx, to)
	return func(j *rppv1.Job) {
		if note := jobNote(j, verbose) + again(j); note != said {
			said = note
			n.Say(prefix + note)
		}
		if j.Progress != nil && j.Feed == nil { // A feed has notes of its own.
			n.Doing(prefix + progressNote(j))
		}
	}
}

// retryNotes returns a function that says why a job has a further attempt, as the end of a note. The function reads the
// job's timeline once for each such attempt. Its result is empty for a first attempt, or if the timeline is unavailable.
func retryNotes(ctx context.Context, from *caller.Caller) func(*rppv1.Job) string {
	explained, note := uint32(1), ""
	return func(j *rppv1.Job) string {
		if j.Attempts > explained {
			ctx, cancel := context.WithTimeout(ctx, remote.HealthTimeout())
			defer cancel()
			explained, note = j.Attempts, ""
			resp, err := from.Jobs.Get(ctx, &rppv1.GetRequest{Id: j.Id, Timeline: true})
			if err == nil {
				note = retryNote(resp.Timeline.GetSpans())
			}
		}
		return note
	}
}

// retryNote explains the latest attempt of a timeline by the end of the attempt before it. If that attempt is still
// running or has succeeded, the scheduler's reason is the explanation.
func retryNote(spans []*rppv1.Span) string {
	attempts := slices.DeleteFunc(slices.Clone(spans), func(s *rppv1.Span) bool { return s.Kind != "lease" || s.Name == "help" })
	if len(attempts) < 2 {
		return ""
	}
	previous, latest := attempts[len(attempts)-2], attempts[len(attempts)-1]
	switch {
	case previous.Outcome == "" || previous.StartUs+previous.DurationUs > latest.StartUs:
		return fmt.Sprintf(" (beside the attempt on %s: %s)", previous.Device, latest.Reason)
	case previous.Outcome == "proved":
		return fmt.Sprintf(" (the proof of %s is repeated as a check)", previous.Device)
	}
	return fmt.Sprintf(" (the previous attempt on %s ended: %s)", previous.Device, previous.Outcome)
}

// progressNote is the progress of a running job on one line.
func progressNote(j *rppv1.Job) string {
	return fmt.Sprintf("job %s: %s", output.ShortHex(j.Id), output.Progress(j.Progress))
}

// workerPause lies between two looks for workers.
const workerPause = 5 * time.Second

const waitsForWorker = "no worker is connected; the job waits for one"

// lookForWorkers says when no worker is connected. When a worker connects, it says so once, and the activity is waiting again.
func lookForWorkers(ctx context.Context, n *terminal.Notes, to *caller.Caller, waiting string) {
	for missing := false; ; {
		none := noWorker(ctx, to)
		switch {
		case ctx.Err() != nil:
			return
		case none && !missing:
			n.Say(waitsForWorker)
		case missing && !none:
			n.Say("a worker is connected")
			n.Doing(waiting)
		}
		missing = none
		select {
		case <-ctx.Done():
			return
		case <-time.After(workerPause):
		}
	}
}

// noWorker tells whether no node has a device. If nobody says, it is no.
func noWorker(ctx context.Context, to *caller.Caller) bool {
	s, err := remote.ClusterStatus(ctx, to)
	return err == nil && !slices.ContainsFunc(s.Members, func(m *rppv1.Member) bool { return m.Liveness == "alive" && len(m.Devices) > 0 })
}

// jobNote is a job's state on one line. Without verbose, it has the scheduler's reason only if the job waits
// or is split.
func jobNote(j *rppv1.Job, verbose bool) string {
	s := fmt.Sprintf("job %s: %s", output.ShortHex(j.Id), StateName(j.State))
	if j.Device != "" {
		s += " on " + j.Device
	}
	if j.Feed != nil {
		s += ", waiting for the traces"
	}
	if j.Attempts > 1 {
		s += fmt.Sprintf(", attempt %d", j.Attempts)
	}
	if whyWaiting(j) != "" || verbose && j.Decision != "" {
		s += ": " + j.Decision
	} else if gain := splitGain(j.Decision); gain != "" {
		s += ", " + gain
	}
	return s
}

type watchCmd struct {
	remote.Flags
	jobFlags
	watchFlags
	Verbose bool `help:"Show each of the scheduler's decisions, not only the reason why the job waits."`
}

func (c *watchCmd) Help() string {
	return "The command exits when the job ends. The exit code is 0 if the proof is released; otherwise it depends on" +
		" the job's error code. The progress of a running job goes to standard error. With --json, each change is printed as one line.\n\nExample:\n" +
		"  rpp-node jobs watch 9f2c41d7 --max-wait 10m --as me"
}

func (c *watchCmd) Run(e *cli.Env) error {
	var job *rppv1.Job
	return c.watch(&c.Flags, "job", func(ctx context.Context, to *caller.Caller) (err error) {
		job, err = c.get(ctx, to)
		return err
	}, func(ctx context.Context, to *caller.Caller) error {
		lines := json.NewEncoder(e.Out)
		notes := terminal.NewNotes(e.Err)
		defer notes.KeepAlive()()
		said, again := "", retryNotes(ctx, to)
		show := func(j *rppv1.Job) error {
			if c.JSON {
				return lines.Encode(output.ProtoJSON(j))
			}
			if j.Progress != nil {
				defer notes.Doing(progressNote(j))
			}
			note := jobNote(j, c.Verbose) + again(j)
			if note == said {
				return nil
			}
			said = note
			notes.Clear()
			return output.Line(e.Out, 0, "%s", note)
		}
		if api.Final(job.State) { // The stream would not show an operator the state for --tenant.
			return cmp.Or(show(job), JobError(job))
		}
		ended, err := to.Watch(ctx, [32]byte(job.Id), show)
		if err != nil {
			return err
		}
		return JobError(ended)
	})
}

// listInterval is the time between two updates of 'jobs --watch'.
const listInterval = time.Second

// watchList shows the list of jobs until the user interrupts the command, which is its normal end.
func (c *listCmd) watchList(ctx context.Context, w io.Writer, from *caller.Caller) error {
	rows := terminal.Height(w)
	redraws := rows > 0 && !c.JSON
	if redraws {
		const otherRows = 2 // the heading and the cursor
		c.Limit = min(c.Limit, max(rows-otherRows, 1))
	}
	var shown []*rppv1.Job
	for first := true; ; first = false {
		jobs, err := c.list(ctx, from)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		case redraws:
			terminal.EraseScreen(w)
			err = c.print(w, jobs)
		case !first && slices.EqualFunc(jobs, shown, sameState):
		case c.JSON:
			err = json.NewEncoder(w).Encode(jobsJSON(jobs))
		default:
			if !first {
				fmt.Fprintln(w)
			}
			err = c.print(w, jobs)
		}
		if err != nil {
			return err
		}
		shown = jobs
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(listInterval):
		}
	}
}

func sameState(a, b *rppv1.Job) bool { return slices.Equal(a.Id, b.Id) && a.State == b.State }

// watchFlags limit how long a command watches.
type watchFlags struct {
	MaxWait time.Duration `name:"max-wait" help:"Stop watching after this time, with exit code 4. The work in the cluster continues. Default: no limit." placeholder:"DURATION"`
}

// watch finds a subject, such as a job, and then follows it until it ends.
func (f *watchFlags) watch(flags *remote.Flags, subject string, find, follow func(context.Context, *caller.Caller) error) error {
	return flags.CallUnbounded(func(ctx context.Context, to *caller.Caller) error {
		watching, stop := context.WithCancelCause(ctx)
		defer stop(nil)
		if f.MaxWait > 0 { // With a deadline on the context, the server might end the stream first, with another error.
			defer time.AfterFunc(f.MaxWait, func() { stop(exit.ErrMaxWait) }).Stop()
		}
		err := find(watching, to)
		if err == nil {
			err = follow(watching, to)
		}
		switch {
		case err != nil && ctx.Err() != nil:
			return cli.InterruptError("interrupted; the " + subject + " continues")
		case err != nil && errors.Is(context.Cause(watching), exit.ErrMaxWait):
			return fmt.Errorf("%w; the %s continues", exit.ErrMaxWait, subject)
		}
		return err
	})
}

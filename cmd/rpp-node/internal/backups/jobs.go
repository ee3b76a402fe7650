package backups

import (
	"fmt"
	"io"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cmd/rpp-node/internal/output"
)

// Job names a job of a backup in a command's result.
type Job struct {
	ID      string   `json:"job"`
	Family  string   `json:"family"`
	Tenants []string `json:"tenants"`
	Keys    []string `json:"idempotency_keys"` // one for each entry of Tenants
}

// JobOf describes a job.
func JobOf(j *fsm.Job) Job {
	out := Job{ID: j.ID.String(), Family: j.Family}
	for _, s := range j.Subscriptions {
		out.Tenants = append(out.Tenants, s.Tenant)
		out.Keys = append(out.Keys, s.Key)
	}
	return out
}

// JobsOf describes jobs. The result is not nil.
func JobsOf(jobs []*fsm.Job) []Job {
	list := []Job{}
	for _, j := range jobs {
		list = append(list, JobOf(j))
	}
	return list
}

// Extension is the part of a result that names the proofs of a backup that are past their retention.
type Extension struct {
	Expiring []string   `json:"proofs_expiring,omitempty"` // the IDs of their jobs
	Until    *time.Time `json:"proofs_expire_at,omitempty"`
}

// ExtensionOf describes an extension.
func ExtensionOf(e fsm.RetentionExtension) Extension {
	if len(e.Jobs) == 0 {
		return Extension{}
	}
	until := time.UnixMilli(e.UntilMS).UTC()
	out := Extension{Until: &until}
	for _, id := range e.Jobs {
		out.Expiring = append(out.Expiring, id.String())
	}
	return out
}

// maxNamedJobs limits a list of jobs in a command's text. Its JSON has all jobs.
const maxNamedJobs = 10

// Print names the proofs, if there are any.
func (e Extension) Print(w io.Writer) {
	n := len(e.Expiring)
	if n == 0 {
		return
	}
	fmt.Fprintf(w, "%s %s at or past the end of the retention, and will expire at %s unless you raise store.keep_proofs:\n",
		output.Count(n, "proof"), output.Agree(n, "is", "are"), e.Until.Format(time.RFC3339))
	printJobs(w, e.Expiring)
}

func printJobs(w io.Writer, lines []string) {
	for _, line := range lines[:min(len(lines), maxNamedJobs)] {
		_ = output.Line(w, 0, "  job %s", line)
	}
	if len(lines) > maxNamedJobs {
		fmt.Fprintf(w, "  and %d more, which --json lists\n", len(lines)-maxNamedJobs)
	}
}

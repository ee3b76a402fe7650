package admin

import (
	"context"
	"encoding/hex"
	"fmt"
	"math"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type quarantineAddCmd struct {
	remote.Flags
	Kind    string `arg:"" help:"Kind of the subject to quarantine: witness, spec, device or node." enum:"witness,spec,device,node"`
	Subject string `arg:"" help:"The subject to quarantine: the digest of a witness, the ID or key of a job, the name of a device (such as worker-1/0), or the name or ID of a worker. The first 8 digits of an ID or a digest are enough." type:"id"`
	Tenant  string `help:"Tenant (account) for which to quarantine the spec. Use it only with the kind spec."`
	Reason  string `required:"" help:"Reason for the quarantine. Other operators see it in 'cluster quarantine list'." placeholder:"TEXT"`
}

func (c *quarantineAddCmd) Help() string {
	return "A quarantined device or worker gets no work. The quarantine of a GPU device covers all slots of the GPU, and " +
		"follows its UUID. A quarantined spec (the description of one job) is refused " +
		"for one tenant. A quarantined witness is refused for every tenant: its jobs end, and new jobs are " +
		"refused. Identify a witness by its digest, which 'jobs show --verbose' shows, or by the ID of a job that" +
		" uses it.\n\nA quarantine lasts until you lift it, even after restarts and leader changes. To shut out a tenant, use 'tenants suspend'.\n\nExamples:\n" +
		"  rpp-node cluster quarantine add witness 5f3a... --reason \"forged ballots\" --data a\n  rpp-node " +
		"cluster quarantine add node worker-1 --reason \"wrong proofs\" --data a"
}

func (c *quarantineAddCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		subject, err := completeSubject(ctx, to, c.Kind, c.Tenant, c.Subject, nil)
		if err != nil {
			return err
		}
		resp, err := to.Incidents.Quarantine(ctx, &rppv1.QuarantineRequest{
			Kind: c.Kind, Subject: subject, Tenant: c.Tenant, Reason: c.Reason,
		})
		if err != nil {
			return err
		}
		if resp.Warning != "" {
			fmt.Fprintf(e.Err, "warning: the entry was added, but it matches nothing yet: %s\n", resp.Warning)
		}
		if len(resp.Histories) > 0 {
			_ = output.Line(e.Err, 0, "warning: these histories already cover a proof of the witness, and their tenants should rewind them: %s", strings.Join(resp.Histories, ", "))
		}
		if resolved := resp.Subject; resolved != "" && resolved != subject {
			subject = resolved + map[string]string{"witness": " of job ", "device": " of device "}[c.Kind] + subject
		}
		return c.Show(e, resp, "%s %s is now in quarantine; this ended %s", c.Kind, subject, output.Count(resp.Ended, "job"))
	})
}

// completeSubject returns the whole digest for the first digits of a witness or a spec, the ID for a job's key, and any
// other subject as it is. The digits may also begin one of the listed digests.
func completeSubject(ctx context.Context, from *caller.Caller, kind, tenant, subject string, listed [][]byte) (string, error) {
	isWholeDigest := cli.BeginsID(subject) && len(subject) == cli.IDDigits
	if kind != "witness" && kind != "spec" || isWholeDigest {
		return subject, nil
	}
	if cli.IsShortID(subject) {
		whole, err := completeDigest(ctx, from, kind, tenant, subject, listed)
		if !fault.Is(err, fault.CodeNoJob) {
			return whole, err
		}
	}
	job, err := remote.JobWithKey(ctx, from, tenant, subject)
	return hex.EncodeToString(job.ID), err
}

// completeDigest searches the listed digests, the IDs of all jobs and, for the kind witness, their witnesses.
func completeDigest(ctx context.Context, from *caller.Caller, kind, tenant, digits string, listed [][]byte) (string, error) {
	jobs, err := remote.ListJobs(ctx, from, &rppv1.ListRequest{}, math.MaxInt)
	if err != nil {
		return "", err
	}
	what := "job"
	for _, j := range jobs {
		listed = append(listed, j.Id)
		if kind == "witness" {
			what, listed = "job or witness", append(listed, j.Spec.GetWitnessDigest())
		}
	}
	whole, err := cli.CompleteID(what, digits, listed, fault.CodeNoJob)
	if err != nil {
		return "", err
	}
	return hex.EncodeToString(whole), remote.CheckNoOtherKey(jobs, tenant, digits)
}

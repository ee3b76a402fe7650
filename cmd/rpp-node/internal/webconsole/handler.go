package webconsole

import (
	"context"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/console"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/incident"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit/family"
)

// viewer is the person for whom a console calls.
type viewer struct {
	*caller.Caller
	flags remote.Flags
	costs family.Predictor
	tails auditTails
}

// readLimit applies to what a page asks for by itself. Without a quorum it shows the error soon, and asks again.
var readLimit = api.StallLimit{After: 5 * time.Second}

// prompt gives a call readLimit.
func prompt[Req, Resp any](call func(context.Context, Req) (Resp, error)) func(context.Context, Req) (Resp, error) {
	return func(ctx context.Context, req Req) (Resp, error) {
		return call(api.WithStallLimit(ctx, readLimit), req)
	}
}

// handler has the calls that the page makes, as far as the person has the right. The cluster asks again.
func (v *viewer) handler() console.Endpoint {
	id := v.Identity
	d := console.Endpoint{
		Name: strings.TrimSpace(id.Role.String() + " " + id.Tenant), Tenant: id.Tenant, Flags: v.flags.ShellArgs(),
		Status: v.status, Calls: map[string]console.Call{},
	}
	add := func(name, right string, c console.Call) {
		if identity.ScopeOf(id.Role, identity.Action("/rpp.v1."+strings.Replace(right, "/", "Service/", 1))) != identity.None {
			d.Calls[name] = c
		}
	}
	for name, c := range map[string]console.Call{
		"Job/Submit":              console.Pass(v.submit),
		"Job/Get":                 console.Pass(prompt(v.job)),
		"Job/List":                console.Pass(prompt(v.Jobs.List)),
		"Job/GetActivity":         console.Pass(prompt(v.Jobs.GetActivity)),
		"Job/Cancel":              console.Pass(v.Jobs.Cancel),
		"Circuit/List":            console.Pass(prompt(v.Circuits.List)),
		"Circuit/Get":             console.Pass(prompt(v.Circuits.Get)),
		"Aggregate/Get":           console.Pass(prompt(v.Aggregates.Get)),
		"Aggregate/List":          console.Pass(prompt(v.Aggregates.List)),
		"Aggregate/Cancel":        console.Pass(v.Aggregates.Cancel),
		"Aggregate/ListHistories": console.Pass(prompt(v.Aggregates.ListHistories)),
		"Aggregate/GetHistory":    console.Pass(prompt(v.Aggregates.GetHistory)),
		"Aggregate/RemoveHistory": console.Pass(v.Aggregates.RemoveHistory),
		"Tenant/List":             console.Pass(prompt(v.Tenants.List)),
		"Tenant/Usage":            console.Pass(prompt(v.Tenants.Usage)),
		"Tenant/Suspend":          console.Pass(v.Tenants.Suspend),
		"Tenant/CancelJobs":       console.Pass(v.Tenants.CancelJobs),
		"Cluster/Drain":           console.Pass(v.Cluster.Drain),
		"Cluster/Remove":          console.Pass(v.Cluster.Remove),
		"Cluster/ListQuarantine":  console.Pass(prompt(v.Cluster.ListQuarantine)),
		"Cluster/LiftQuarantine":  console.Pass(v.Cluster.LiftQuarantine),
		"Key/Rotate":              console.Pass(v.Keys.Rotate),
		"Incident/ListIncidents":  console.Pass(prompt(v.Incidents.ListIncidents)),
		"Incident/Quarantine":     console.Pass(v.Incidents.Quarantine),
		"Incident/Lift":           console.Pass(v.Incidents.Lift),
		"Control/GetControl":      console.Pass(prompt(v.Control.GetControl)),
		"Control/Approve":         console.Pass(v.Control.Approve),
		"Control/Reject":          console.Pass(v.Control.Reject),
	} {
		add(name, name, c)
	}
	add("Console/Statement", "Job/Get", console.Answer(prompt(v.statement)))
	add("Console/Outline", "Circuit/Get", console.Answer(v.outline))
	add("Console/Trace", "Job/Get", console.Answer(v.trace))
	add("Console/Proof", "Job/FetchProof", console.Answer(v.proof))
	add("Console/Contain", "Incident/Contain", console.Answer(v.contain))
	add("Console/Audit", "Audit/ReadAudit", console.Answer(v.audit))
	add("Console/Forecast", "Capacity/ReadLoad", console.Answer(v.forecast))
	console.WithHistory(prompt(v.history))(&d)
	return d
}

func (v *viewer) history(ctx context.Context, q *rppv1.HistoryQuery) (*rppv1.History, error) {
	resp, err := v.Cluster.Status(ctx, &rppv1.StatusRequest{History: q})
	if err != nil {
		return nil, err
	}
	return resp.History, nil
}

// status also learns of voters that the identity's directory does not know: a console stays open while they change.
func (v *viewer) status(ctx context.Context) (*rppv1.StatusResponse, error) {
	s, err := remote.ClusterStatus(ctx, v.Caller)
	if err == nil && len(v.flags.API) == 0 {
		addresses := []string{v.Address()}
		for _, m := range s.Members {
			if m.Role == identity.Voter.String() && !slices.Contains(addresses, m.ApiAddress) {
				addresses = append(addresses, m.ApiAddress)
			}
		}
		v.SetAddresses(addresses)
	}
	return s, err
}

func (v *viewer) contain(ctx context.Context, req *rppv1.ContainRequest) (*rppv1.Incident, error) {
	ctx = context.WithoutCancel(ctx) // a page that is closed stops no half of it
	resp, err := v.Incidents.Contain(ctx, req)
	if err != nil {
		return nil, err
	}
	_, final, err := incident.Recheck(ctx, v.Caller, resp.Incident.Id)
	if err != nil {
		return nil, fault.New(fault.Of(err).Code, "%s is frozen by incident %s, but not all of its proofs were verified again: %v", req.Family, resp.Incident.Id, err)
	}
	return final, nil
}

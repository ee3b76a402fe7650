package node

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
)

// incidentService is IncidentService. Recheck is in recheck.go.
type incidentService struct{ n *Node }

// frozenPrefix begins the name of an incident that is only a frozen family: all that version 1
// of the log can say of one.
const frozenPrefix = "frozen-"

// Contain must work in the middle of an upgrade, too.
func (i incidentService) Contain(ctx context.Context, caller api.Caller, req *rppv1.ContainRequest) (*rppv1.ContainResponse, error) {
	n := i.n
	now := n.cfg.Now()
	if req.SinceMs > now.UnixMilli() {
		return nil, fault.New(fault.CodeField, "since_ms: lies %s ahead", time.Duration(req.SinceMs-now.UnixMilli())*time.Millisecond)
	}
	if strings.HasPrefix(req.Id, frozenPrefix) {
		return nil, fault.New(fault.CodeField, "id: %q is kept for families: choose another", req.Id)
	}
	id := or(req.Id, fmt.Sprintf("%s-%s", req.Family, now.UTC().Format("20060102-150405")))
	_, err := n.propose(ctx, caller, &fsm.Contain{ID: id, Family: req.Family, SinceMS: req.SinceMs, Reason: req.Reason})
	if fault.Is(err, fault.CodeNotFinalised) {
		id = frozenPrefix + req.Family
		_, err = n.propose(ctx, caller, &fsm.FreezeFamily{Family: req.Family, Reason: or(req.Reason, "contained")})
	}
	if err != nil {
		return nil, err
	}
	n.record(caller, "incident.contain", id, "family", req.Family, "since", stamp(req.SinceMs), "reason", req.Reason)
	n.log.Error("a family is frozen", "target", "plonky3", "family", req.Family, "incident", id, "by", actor(caller))
	found, err := i.find(id)
	if found != nil && found.SinceMS == 0 {
		found.SinceMS = req.SinceMs // of one that the cluster cannot remember
	}
	return &rppv1.ContainResponse{Incident: incidentMessage(found)}, err
}

func stamp(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }

// all lists the incidents that are remembered, and the families that are frozen without one.
func (i incidentService) all() (list []*fsm.Incident) {
	i.n.machine.View(func(s *fsm.State) {
		list = s.Incidents()
		open := map[string]bool{}
		for _, x := range list {
			open[x.Family] = open[x.Family] || x.LiftedMS == 0
		}
		for _, f := range s.Families() {
			if f.Frozen && !open[f.Name] {
				list = append(list, &fsm.Incident{ID: frozenPrefix + f.Name, Family: f.Name, Reason: f.Reason, AtMS: f.FrozenMS})
			}
		}
	})
	return list
}

func (i incidentService) find(id string) (*fsm.Incident, error) {
	for _, x := range i.all() {
		if x.ID == id {
			return x, nil
		}
	}
	return nil, fault.New(fault.CodeNoEntry, "no incident %q: see 'rpp-node incident list'", id)
}

func (i incidentService) ListIncidents(ctx context.Context, _ api.Caller, _ *rppv1.ListIncidentsRequest) (*rppv1.ListIncidentsResponse, error) {
	if err := i.n.linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.ListIncidentsResponse{}
	for _, x := range i.all() {
		resp.Incidents = append(resp.Incidents, incidentMessage(x))
	}
	return resp, nil
}

func (i incidentService) Lift(ctx context.Context, caller api.Caller, req *rppv1.LiftRequest) (*rppv1.LiftResponse, error) {
	n := i.n
	if err := n.linearize(ctx); err != nil {
		return nil, err
	}
	before, err := i.find(req.Id)
	if err != nil {
		return nil, err
	}
	if before.LiftedMS == 0 {
		if err := n.approved(ctx, caller, "lift incident %s of %s", before.ID, before.Family); err != nil {
			return nil, err
		}
	}
	var c fsm.Command = &fsm.LiftIncident{ID: req.Id}
	if family, frozen := strings.CutPrefix(req.Id, frozenPrefix); frozen {
		c = &fsm.UnfreezeFamily{Family: family}
	}
	if _, err := n.propose(ctx, caller, c); err != nil {
		return nil, err
	}
	n.record(caller, "incident.lift", req.Id, "family", before.Family)
	after, err := i.find(req.Id)
	if err != nil { // a frozen family is no incident any more
		after = before
		after.LiftedBy, after.LiftedMS = actor(caller), n.cfg.Now().UnixMilli()
	}
	return &rppv1.LiftResponse{Incident: incidentMessage(after)}, nil
}

func (i incidentService) Quarantine(ctx context.Context, caller api.Caller, req *rppv1.QuarantineRequest) (*rppv1.QuarantineResponse, error) {
	n := i.n
	if err := n.linearize(ctx); err != nil {
		return nil, err
	}
	c, err := i.quarantine(req)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.QuarantineResponse{Subject: req.Subject, Warning: i.unmatched(ctx, c)}
	if w, ok := c.(*fsm.QuarantineWitness); ok {
		resp.Subject = w.Witness.String()
	}
	ended := func() (total uint64) {
		n.machine.View(func(s *fsm.State) { total = s.Counters().Totals.Quarantined })
		return total
	}
	before := ended()
	if _, err := n.propose(ctx, caller, c); err != nil {
		return nil, err
	}
	n.record(caller, "quarantine.add", resp.Subject, "kind", req.Kind, "tenant", req.Tenant, "reason", req.Reason)
	resp.Ended = uint32(ended() - before)
	return resp, nil
}

// unmatched returns a warning if a quarantine command matches nothing that the cluster knows. Such
// an entry is still added, because it also applies to what comes later.
func (i incidentService) unmatched(ctx context.Context, c fsm.Command) (warning string) {
	if c, ok := c.(*fsm.QuarantineDevice); ok {
		view, _ := i.n.leader.View(ctx)
		for _, d := range view.Devices {
			if string(d.ID) == c.Device {
				return ""
			}
		}
		return fmt.Sprintf("no device %s is connected; 'rpp-node cluster status' lists the devices", c.Device)
	}
	i.n.machine.View(func(s *fsm.State) {
		switch c := c.(type) {
		case *fsm.QuarantineWitness:
			if !s.HasWitness(c.Witness) {
				warning = "no job has this witness or this ID; 'rpp-node validator proofs get' shows the digest of a job's witness"
			}
		case *fsm.QuarantineSpec:
			if j, ok := s.Job(fsm.JobID(c.Spec)); !ok || !j.Known(c.Tenant) {
				warning = fmt.Sprintf("tenant %s has no job with this ID; 'rpp-node validator proofs list' lists the jobs", c.Tenant)
			}
		case *fsm.QuarantineNode:
			if m, ok := s.Member(c.Node); ok && m.Role != fsm.RoleWorker && m.Role != fsm.RoleVoter {
				warning = fmt.Sprintf("%s is not a node and has no devices; to shut it out, run 'rpp-node cluster remove'", m.Name)
			}
		}
	})
	return warning
}

// witnessOf returns the witness of the job with that ID, or d itself if there is no such job. Job
// IDs and witness digests look alike.
func (n *Node) witnessOf(d fsm.Digest) fsm.Digest {
	n.machine.View(func(s *fsm.State) {
		if j, ok := s.Job(fsm.JobID(d)); ok {
			d = j.WitnessDigest
		}
	})
	return d
}

// quarantine is the command that a request comes to.
func (i incidentService) quarantine(req *rppv1.QuarantineRequest) (fsm.Command, error) {
	switch req.Kind {
	case "witness", "spec":
		d, err := hexDigest(req.Subject)
		if err != nil {
			return nil, err
		}
		if req.Kind == "spec" {
			return &fsm.QuarantineSpec{Tenant: req.Tenant, Spec: d, Reason: req.Reason}, nil
		}
		return &fsm.QuarantineWitness{Witness: i.n.witnessOf(d), Reason: req.Reason}, nil
	case "device":
		name, _, ok := strings.Cut(req.Subject, "/")
		if !ok {
			return nil, fault.New(fault.CodeField, "subject: %q, want a device such as worker-1/0; a whole worker is a node", req.Subject)
		}
		m, err := i.n.memberOf(name)
		if err != nil {
			return nil, err
		}
		return &fsm.QuarantineDevice{Device: req.Subject, Node: m.ID, Reason: req.Reason}, nil
	}
	m, err := i.n.memberOf(req.Subject)
	if err != nil {
		return nil, err
	}
	return &fsm.QuarantineNode{Node: m.ID, Reason: req.Reason}, nil
}

func hexDigest(s string) (d fsm.Digest, err error) {
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(d) {
		return d, fault.New(fault.CodeField, "subject: %.70q, want %d hexadecimal digits", s, 2*len(d))
	}
	return fsm.Digest(b), nil
}

func (n *Node) liftWitness(ctx context.Context, caller api.Caller, subject string) error {
	d, err := hexDigest(subject)
	if err != nil {
		return err
	}
	var listed bool
	if n.machine.View(func(s *fsm.State) { listed = s.WitnessQuarantined(d) }); !listed {
		d = n.witnessOf(d)
	}
	if _, err = n.propose(ctx, caller, &fsm.QuarantineWitness{Witness: d, Lift: true}); err == nil {
		n.record(caller, "quarantine.lift", d.String(), "kind", "witness")
	}
	return err
}

func incidentMessage(i *fsm.Incident) *rppv1.Incident {
	if i == nil {
		return nil
	}
	m := &rppv1.Incident{
		Id: i.ID, Family: i.Family, SinceMs: i.SinceMS, Reason: i.Reason, By: i.By, AtMs: i.AtMS,
		CheckedMs: i.CheckedMS, Proofs: i.Proofs, Unchecked: i.Unchecked, LiftedBy: i.LiftedBy, LiftedMs: i.LiftedMS,
	}
	for _, id := range i.Suspects {
		m.Suspects = append(m.Suspects, id[:])
	}
	return m
}

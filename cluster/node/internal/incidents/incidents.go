package incidents

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Service implements IncidentService and the quarantine calls of ClusterService.
type Service struct {
	Self      *self.Self
	Machine   *fsm.Machine
	Leader    *leader.Leader
	Telemetry *telemetry.Telemetry
	Access    self.Approver
	Commit    self.Committer
	Receipts  Receipts
	Recorder  self.Recorder
	Replica   Replica
	View      *view.View
}

// frozenPrefix starts the ID of an incident that is stored only as a frozen family. Log version 1 cannot store
// more about an incident.
const frozenPrefix = "frozen-"

// Contain opens an incident and freezes its family.
func (svc *Service) Contain(ctx context.Context, caller api.Caller, req *rppv1.ContainRequest) (*rppv1.ContainResponse, error) {
	now := svc.Self.Now()
	if req.SinceMs > now.UnixMilli() {
		return nil, fault.New(fault.CodeField, "since_ms: the time is %s in the future", time.Duration(req.SinceMs-now.UnixMilli())*time.Millisecond)
	}
	if strings.HasPrefix(req.Id, frozenPrefix) {
		return nil, fault.New(fault.CodeField, "id: %q is reserved for frozen families; choose another ID", req.Id)
	}
	id := cmp.Or(req.Id, fmt.Sprintf("%s-%s", req.Family, now.UTC().Format("20060102-150405")))
	note := fsm.NewAuditNote("incident.contain", id, "family", req.Family, "since", stamp(req.SinceMs), "reason", req.Reason)
	contain := &fsm.Contain{ID: id, Family: req.Family, SinceMS: req.SinceMs, Reason: req.Reason}
	if _, err := svc.Commit.Finish(ctx, caller, contain, note, nil); err != nil {
		return nil, err
	}
	id = cmp.Or(svc.Commit.Outcome(caller).Subject, id) // An earlier attempt may have named the incident.
	svc.Self.Log.Error("a family is frozen", "target", "plonky3", "family", req.Family, "incident", id, "by", commit.Actor(caller))
	found, err := svc.find(id)
	return &rppv1.ContainResponse{Incident: svc.message(found)}, err
}

func stamp(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }

// all returns the stored incidents, plus one entry for each family that is frozen without an open incident.
func (svc *Service) all() (list []*fsm.Incident) {
	svc.Machine.View(func(s *fsm.State) {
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

func (svc *Service) find(id string) (*fsm.Incident, error) {
	for _, x := range svc.all() {
		if x.ID == id {
			return x, nil
		}
	}
	return nil, fault.New(fault.CodeNoEntry, "incident %q not found; see 'rpp-node incident list'", id)
}

// ListIncidents lists the incidents, including families that are frozen without an incident.
func (svc *Service) ListIncidents(ctx context.Context, _ api.Caller, _ *rppv1.ListIncidentsRequest) (*rppv1.ListIncidentsResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.ListIncidentsResponse{}
	for _, x := range svc.all() {
		resp.Incidents = append(resp.Incidents, svc.message(x))
	}
	return resp, nil
}

// storedSuspects keeps the answer for later attempts within fsm.MaxAnswerBytes.
const storedSuspects = 256

// Lift lifts an incident. Under dual control, lifting an open incident needs approval.
func (svc *Service) Lift(ctx context.Context, caller api.Caller, req *rppv1.LiftRequest) (*rppv1.LiftResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	before, err := svc.find(req.Id)
	if err != nil {
		return nil, err
	}
	if before.LiftedMS == 0 {
		if err := svc.Access.RequireApproval(ctx, caller, "lift incident %s of %s", before.ID, before.Family); err != nil {
			return nil, err
		}
	}
	var c fsm.Command = &fsm.LiftIncident{ID: req.Id}
	if family, frozen := strings.CutPrefix(req.Id, frozenPrefix); frozen {
		c = &fsm.UnfreezeFamily{Family: family}
	}
	after := *before
	if after.LiftedMS == 0 {
		after.LiftedBy = commit.Actor(caller)
		after.LiftedMS = svc.Self.Now().UnixMilli()
	}
	after.RecheckResult.Suspects = after.RecheckResult.Suspects[:min(len(after.RecheckResult.Suspects), storedSuspects)]
	resp := &rppv1.LiftResponse{Incident: svc.message(&after)}
	if _, err := svc.Commit.Finish(ctx, caller, c, fsm.NewAuditNote("incident.lift", req.Id, "family", before.Family), resp); err != nil {
		return nil, err
	}
	if stored, err := svc.find(req.Id); err == nil { // An incident that was only a frozen family disappears when it is lifted.
		resp.Incident = svc.message(stored)
	}
	return resp, nil
}

func (svc *Service) message(i *fsm.Incident) *rppv1.Incident {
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
	if i.LiftedMS == 0 {
		svc.Machine.View(func(s *fsm.State) { m.Aggregates = aggregatesInDoubt(s, i) })
	}
	return m
}

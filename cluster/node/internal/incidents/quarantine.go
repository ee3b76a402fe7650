package incidents

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// ListQuarantine lists the quarantine entries.
func (svc *Service) ListQuarantine(ctx context.Context, _ api.Caller, _ *rppv1.ListQuarantineRequest) (*rppv1.ListQuarantineResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.ListQuarantineResponse{}
	svc.Machine.View(func(s *fsm.State) {
		for _, q := range s.Quarantine() {
			resp.Entries = append(resp.Entries, &rppv1.QuarantineEntry{
				Kind: q.Kind.String(), Subject: q.Subject, Tenant: q.Tenant, Reason: q.Reason, By: q.By, AtMs: q.AtMS, UntilMs: q.UntilMS,
			})
		}
	})
	return resp, nil
}

// LiftQuarantine removes a quarantine entry. Under dual control, it needs approval.
func (svc *Service) LiftQuarantine(ctx context.Context, caller api.Caller, req *rppv1.LiftQuarantineRequest) (*rppv1.LiftQuarantineResponse, error) {
	whose := ""
	if req.Tenant != "" {
		whose = " of tenant " + req.Tenant
	}
	if err := svc.Access.RequireApproval(ctx, caller, "lift the quarantine of %s %s%s", req.Kind, req.Subject, whose); err != nil {
		return nil, err
	}
	if req.Kind == fsm.QuarantinedWitness.String() {
		return &rppv1.LiftQuarantineResponse{}, svc.liftWitness(ctx, caller, req.Subject)
	}
	if m, err := svc.View.Member(req.Subject); err == nil && req.Kind == fsm.QuarantinedNode.String() {
		req.Subject = m.ID.String() // the subject may be the node's name
	}
	if req.Kind == fsm.QuarantinedDevice.String() {
		req.Subject = svc.deviceEntry(ctx, req.Subject)
	}
	for _, k := range []fsm.QuarantineKind{fsm.QuarantinedSpec, fsm.QuarantinedDevice, fsm.QuarantinedNode, fsm.ClosedTenant} {
		if k.String() == req.Kind {
			resp := &rppv1.LiftQuarantineResponse{}
			note := fsm.NewAuditNote("quarantine.lift", req.Subject, "kind", req.Kind)
			_, err := svc.Commit.Finish(ctx, caller, &fsm.LiftQuarantine{Kind: k, Subject: req.Subject, Tenant: req.Tenant}, note, resp)
			return resp, err
		}
	}
	return nil, fault.New(fault.CodeField, "kind: %q is not one of witness, spec, device, node or tenant", req.Kind)
}

// Quarantine quarantines a witness, a spec, a device or a node. The response counts the jobs that this ended.
func (svc *Service) Quarantine(ctx context.Context, caller api.Caller, req *rppv1.QuarantineRequest) (*rppv1.QuarantineResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	c, err := svc.quarantineCommand(req)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.QuarantineResponse{Subject: req.Subject, Warning: svc.unmatched(ctx, c)}
	if w, ok := c.(*fsm.QuarantineWitness); ok {
		resp.Subject = w.Witness.String()
	}
	if q, ok := c.(*fsm.QuarantineDevice); ok {
		gpuID := svc.device(ctx, q.Device).GPUID
		svc.Machine.View(func(s *fsm.State) { q.Device = s.DeviceSubject(q.Device, string(gpuID)) })
		resp.Subject = q.Device
	}
	ended := func() (total uint64) {
		svc.Machine.View(func(s *fsm.State) { total = s.Counters().Totals.Quarantined })
		return total
	}
	before := ended()
	note := fsm.NewAuditNote("quarantine.add", resp.Subject, "kind", req.Kind, "tenant", req.Tenant, "reason", req.Reason)
	if _, err := svc.Commit.Finish(ctx, caller, c, note, nil); err != nil {
		return nil, err
	}
	svc.Self.Log.Warn("an operator has added a quarantine", "kind", req.Kind, "subject", resp.Subject, "by", commit.Actor(caller))
	resp.Ended = max(uint32(ended()-before), svc.Commit.Outcome(caller).Count)
	if w, ok := c.(*fsm.QuarantineWitness); ok {
		svc.Machine.View(func(s *fsm.State) {
			for _, h := range s.HistoriesCovering(w.Witness) {
				resp.Histories = append(resp.Histories, h.Tenant+"/"+h.Name)
			}
		})
	}
	return resp, nil
}

// deviceEntry returns the subject of the entry that a lift of this name removes. That is the name itself if the list
// has it. Otherwise the entry may name the device's GPU, or another slot of that GPU.
func (svc *Service) deviceEntry(ctx context.Context, name string) string {
	var listed bool
	svc.Machine.View(func(s *fsm.State) {
		listed = slices.ContainsFunc(s.Quarantine(), func(q fsm.Quarantine) bool { return q.Kind == fsm.QuarantinedDevice && q.Subject == name })
	})
	if listed {
		return name
	}
	return cmp.Or(string(svc.device(ctx, name).QuarantinedAs), name)
}

// device finds a connected device by its name or by the name of its GPU. It returns zeros if there is none.
func (svc *Service) device(ctx context.Context, name string) scheduler.DeviceView {
	view, _ := svc.Leader.View(ctx)
	for _, d := range view.Devices {
		if string(d.ID) == name || d.GPUID != "" && string(d.GPUID) == name {
			return d
		}
	}
	return scheduler.DeviceView{}
}

// unmatched returns a warning if a quarantine command matches nothing that the cluster knows. The entry is still
// added, because it also applies to future jobs and devices.
func (svc *Service) unmatched(ctx context.Context, c fsm.Command) (warning string) {
	if c, ok := c.(*fsm.QuarantineDevice); ok {
		if svc.device(ctx, c.Device).ID != "" {
			return ""
		}
		return fmt.Sprintf("no device %s is connected; 'rpp-node status --verbose' lists the devices", c.Device)
	}
	svc.Machine.View(func(s *fsm.State) {
		switch c := c.(type) {
		case *fsm.QuarantineWitness:
			if !s.HasWitness(c.Witness) {
				warning = "no job has this witness or this ID; 'rpp-node jobs show --verbose' shows the digest of a job's witness"
			}
		case *fsm.QuarantineSpec:
			if j, ok := s.Job(fsm.JobID(c.Spec)); !ok || !j.IsKnownTo(c.Tenant) {
				warning = fmt.Sprintf("tenant %s has no job with this ID; 'rpp-node jobs list' lists the jobs", c.Tenant)
			}
		case *fsm.QuarantineNode:
			if m, ok := s.Member(c.Node); ok && m.Role != fsm.RoleWorker && m.Role != fsm.RoleVoter {
				warning = fmt.Sprintf("%s is not a node and has no devices; to revoke its access, run 'rpp-node cluster remove'", m.Name)
			}
		}
	})
	return warning
}

// witnessOf returns the witness of the job with that ID, or d itself if there is no such job. Job
// IDs and witness digests look alike.
func (svc *Service) witnessOf(d fsm.Digest) fsm.Digest {
	svc.Machine.View(func(s *fsm.State) {
		if j, ok := s.Job(fsm.JobID(d)); ok {
			d = j.WitnessDigest
		}
	})
	return d
}

// quarantineCommand converts a quarantine request to a command.
func (svc *Service) quarantineCommand(req *rppv1.QuarantineRequest) (fsm.Command, error) {
	switch req.Kind {
	case "witness", "spec":
		d, err := hexDigest(req.Subject)
		if err != nil {
			return nil, err
		}
		if req.Kind == "spec" {
			return &fsm.QuarantineSpec{Tenant: req.Tenant, Spec: d, Reason: req.Reason}, nil
		}
		return &fsm.QuarantineWitness{Witness: svc.witnessOf(d), Reason: req.Reason}, nil
	case "device":
		name, _, ok := strings.Cut(req.Subject, "/")
		if !ok {
			return nil, fault.New(fault.CodeField, "subject: %q is not a device name such as worker-1/0; to quarantine a whole worker, use the kind node", req.Subject)
		}
		m, err := svc.View.Member(name)
		if err != nil {
			return nil, err
		}
		return &fsm.QuarantineDevice{Device: req.Subject, Node: m.ID, Reason: req.Reason}, nil
	}
	m, err := svc.View.Member(req.Subject)
	if err != nil {
		return nil, err
	}
	return &fsm.QuarantineNode{Node: m.ID, Reason: req.Reason}, nil
}

func hexDigest(s string) (d fsm.Digest, err error) {
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(d) {
		return d, fault.New(fault.CodeField, "subject: %.70q must be %d hexadecimal digits", s, 2*len(d))
	}
	return fsm.Digest(b), nil
}

func (svc *Service) liftWitness(ctx context.Context, caller api.Caller, subject string) error {
	d, err := hexDigest(subject)
	if err != nil {
		return err
	}
	var listed bool
	if svc.Machine.View(func(s *fsm.State) { listed = s.WitnessQuarantined(d) }); !listed {
		d = svc.witnessOf(d)
	}
	note := fsm.NewAuditNote("quarantine.lift", d.String(), "kind", "witness")
	_, err = svc.Commit.Finish(ctx, caller, &fsm.QuarantineWitness{Witness: d, Lift: true}, note, &rppv1.LiftQuarantineResponse{})
	return err
}

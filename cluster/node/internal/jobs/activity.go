package jobs

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

// activityWindow is the default period of GetActivity.
const activityWindow = 5 * time.Minute

// shortFingerprintBytes is the part of its fingerprint that stands for a circuit without a name.
const shortFingerprintBytes = 6

// GetActivity returns what each device has done during a period, for one tenant or for all.
func (js *Service) GetActivity(ctx context.Context, _ api.Caller, req *rppv1.GetActivityRequest) (*rppv1.GetActivityResponse, error) {
	recent, err := js.Leader.Recent(ctx)
	if err != nil {
		return nil, err
	}
	if req.Tenant != "" {
		js.Machine.View(func(s *fsm.State) {
			recent = recent.Only(func(job [32]byte) bool { return s.HasJobOf(req.Tenant, job) })
		})
	}
	until := recent.Now
	if req.UntilMs != 0 && req.UntilMs < until.UnixMilli() {
		until = time.UnixMilli(req.UntilMs)
	}
	resp := recent.Lanes(until, cmp.Or(time.Duration(req.WindowMs)*time.Millisecond, activityWindow), req.Devices)
	for _, lane := range resp.Lanes {
		js.Machine.View(func(s *fsm.State) {
			for _, run := range lane.Runs {
				labelRun(s, run, req.Tenant)
			}
		})
	}
	return resp, nil
}

// labelRun names the circuit and the tenants of a run's job. If a tenant is given, it names nothing of another tenant.
func labelRun(s *fsm.State, run *rppv1.ActivityRun, tenant string) {
	j, ok := s.Job(fsm.JobID(run.Job))
	if !ok {
		return
	}
	mayName := func(owner string) bool { return tenant == "" || owner == tenant }
	run.Circuit = j.Family
	if c, registered := s.CircuitOf(j); registered && mayName(c.Tenant) {
		run.Circuit = cmp.Or(c.Name, hex.EncodeToString(c.Fingerprint[:shortFingerprintBytes]))
	}
	for _, subscription := range j.Subscriptions {
		if mayName(subscription.Tenant) && !slices.Contains(run.Tenants, subscription.Tenant) {
			run.Tenants = append(run.Tenants, subscription.Tenant)
		}
	}
}

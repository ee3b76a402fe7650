package jobs

import (
	"cmp"
	"context"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
)

// activityWindow is the default period of GetActivity.
const activityWindow = 5 * time.Minute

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
	return recent.Lanes(until, cmp.Or(time.Duration(req.WindowMs)*time.Millisecond, activityWindow), req.Devices), nil
}

package keyservice

import (
	"bytes"
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
)

// requestPreload asks all devices to load the keys of the families, and returns the time of the request. That time
// is later than every request that a node has reported, even if an earlier leader's clock was ahead.
func (ks *Service) requestPreload(families []string) (ms int64) {
	known, _ := ks.View.Preloads()
	now := ks.Self.Now()
	ms = max(now.UnixMilli(), known.Latest()+1)
	for _, r := range ks.Reports.Fresh(now) {
		ms = max(ms, min(r.Devices.GetPreloadedMs(), now.Add(skewMax).UnixMilli())+1)
	}
	requests := view.Preloads{}
	for _, family := range families {
		requests[family] = ms
	}
	ks.View.RequestPreloads(requests)
	ks.syncPreloads()
	return ms
}

// skewMax limits how far one node's report can move the time of a request.
const skewMax = 24 * time.Hour

// prover is a node with devices, as this leader knows it.
type prover struct {
	name    string
	report  *internalv1.DevicesReport
	unknown string // why there is no report
}

// provers lists the members that have devices.
func (ks *Service) provers(members []*fsm.Member) (list []prover) {
	reports := ks.Reports.Fresh(ks.Self.Now())
	for _, m := range members {
		r, fresh := reports[m.ID]
		p := prover{name: m.Name, report: r.Devices}
		switch {
		case m.ID == ks.Self.ID:
			p.report = ks.Devices.DevicesReport()
		case !fresh:
			p.unknown = "the node has not reported to this leader recently"
		}
		if p.report.GetProver() != nil || p.unknown != "" && ks.hasDevices(m) {
			list = append(list, p)
		}
	}
	return list
}

func (ks *Service) hasDevices(m *fsm.Member) bool {
	g, _ := ks.Gossip.Member(gossip.ID(m.ID))
	return m.Role == fsm.RoleWorker || g.Meta.Devices > 0
}

// loads returns the states of a key in the node's devices. requestedMS is the latest request to preload the key.
func (p prover) loads(fingerprint fsm.Digest, requestedMS int64) (list []*rppv1.KeyLoad) {
	if p.unknown != "" {
		return []*rppv1.KeyLoad{{Node: p.name, State: keys.LoadUnknown, Reason: p.unknown}}
	}
	if p.report.GetPreloadedMs() < requestedMS { // The report is older than the request.
		return []*rppv1.KeyLoad{{Node: p.name, State: keys.Loading}}
	}
	i := slices.IndexFunc(p.report.Keys, func(k *internalv1.KeyInDevices) bool { return bytes.Equal(k.Fingerprint, fingerprint[:]) })
	if i < 0 {
		return []*rppv1.KeyLoad{{Node: p.name, State: keys.NotLoaded}}
	}
	for _, l := range p.report.Keys[i].Loads {
		list = append(list, &rppv1.KeyLoad{Node: p.name, State: l.State, Devices: l.Devices, Reason: l.Reason})
	}
	return list
}

// loading reports whether a device is still loading a key of the families.
func loading(list []*rppv1.KeyCoverage, families []string) bool {
	return slices.ContainsFunc(list, func(k *rppv1.KeyCoverage) bool {
		return slices.Contains(families, k.Family) && slices.ContainsFunc(k.Loads, func(l *rppv1.KeyLoad) bool { return l.State == keys.Loading })
	})
}

// almostOver reports whether a call must answer now to meet its deadline.
func almostOver(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ok && time.Until(deadline) < answerMargin
}

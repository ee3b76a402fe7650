package jobplan

import (
	"math"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Split is the work of several devices on one proof. A takeover continues a split under a new coordinator, so a split
// can have several groups:
//
//	a/0   conduct--lost
//	b/0   help--------orphaned   conduct (took over)--proved
//	c/0   help--------orphaned   help-----------------helped
//
// All five leases belong to the split, and it has three devices.
type Split struct {
	// Leases begins with the lease of the last coordinator. The other leases follow by their start.
	Leases []*rppv1.Span
	// Steps are the requests of the coordinators, by their start. A device may have steps but no lease, if it was lost
	// before the leader was elected.
	Steps []*rppv1.Span
	// Partial is set if the split has taken over from a coordinator that only an earlier leader has recorded.
	Partial bool
}

// InGroup reports whether a lease, which may be nil, belongs to a split proof.
func InGroup(lease *rppv1.Span) bool {
	return lease.GetName() == "conduct" || lease.GetName() == "help"
}

// SplitOf returns the split to which the lease that Attempt returns belongs, or nil. spans are sorted by their start.
func SplitOf(spans []*rppv1.Span) *Split {
	last := Attempt(spans)
	if !InGroup(last) {
		return nil
	}
	coordinators := withPredecessors(last, spans)
	first := coordinators[len(coordinators)-1]
	sp := &Split{Leases: []*rppv1.Span{last}, Partial: tookOver(first)}
	whole := period{first.StartUs, periodOf(last).untilUs}
	if sp.Partial { // The helpers' earlier leases may be known.
		whole.fromUs = math.MinInt64
	}
	foreign := map[string]*rppv1.Span{} // each device's latest lease, if that belongs to another attempt
	for _, s := range spans {
		isLease := s.Kind == "lease"
		switch {
		case isLease && (slices.Contains(coordinators, s) || s.Name == "help" && whole.overlaps(s)):
			delete(foreign, s.Device)
			if s != last {
				sp.Leases = append(sp.Leases, s)
			}
		case isLease:
			foreign[s.Device] = s
		case len(s.Shards) > 0 && whole.overlaps(s):
			if other := foreign[s.Device]; other == nil || !periodOf(other).overlaps(s) {
				sp.Steps = append(sp.Steps, s)
			}
		}
	}
	return sp
}

// tookOver reports whether a coordinator's lease continues the work of a lost coordinator. In the timelines that 0.9.0
// has stored, only the lease's reason says so.
func tookOver(lease *rppv1.Span) bool {
	return lease.TookOver || strings.HasPrefix(lease.Reason, "the coordinator is lost:")
}

// withPredecessors returns a coordinator's lease, the lease from which it has taken over, and so on.
func withPredecessors(last *rppv1.Span, spans []*rppv1.Span) []*rppv1.Span {
	leases := []*rppv1.Span{last}
	for _, s := range slices.Backward(spans[:slices.Index(spans, last)]) {
		if s.Kind == "lease" && s.Name == "conduct" && tookOver(leases[len(leases)-1]) {
			leases = append(leases, s)
		}
	}
	return leases
}

// Devices names each device of the split once, starting with the last coordinator.
func (sp *Split) Devices() (devices []string) {
	for _, s := range slices.Concat(sp.Leases, sp.Steps) {
		if !slices.Contains(devices, s.Device) {
			devices = append(devices, s.Device)
		}
	}
	return devices
}

type period struct{ fromUs, untilUs int64 }

// periodOf returns the time of a lease. An active lease has no end.
func periodOf(lease *rppv1.Span) period {
	if lease.Outcome == "" {
		return period{lease.StartUs, math.MaxInt64}
	}
	return period{lease.StartUs, lease.StartUs + lease.DurationUs}
}

// overlaps reports whether a span has any time within the period.
func (p period) overlaps(s *rppv1.Span) bool {
	before := s.StartUs < p.fromUs && s.StartUs+s.DurationUs <= p.fromUs
	return !before && s.StartUs <= p.untilUs
}

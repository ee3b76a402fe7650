package console

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/keys"
)

const (
	// movesShown is how many steals and their like an update has.
	movesShown = 6
	alive      = "alive"
)

// moveKinds are the decisions that the page lists.
var moveKinds = []string{"steal", "steal-shards", "hedge", "hedge-shards", "split", "join"}

// updateOf cuts a status down to what the page shows, so that a node differs only if it looks different.
func updateOf(s *rppv1.StatusResponse, families []string) *consolev1.Update {
	u := &consolev1.Update{Status: s, Findings: findings(s)}
	slices.SortFunc(s.Members, func(a, b *rppv1.Member) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), len(a.Name)-len(b.Name), cmp.Compare(a.Name, b.Name))
	})
	var keyStates []map[string]string
	for _, family := range families {
		keyStates = append(keyStates, familyKeys(s, family))
	}
	for _, m := range s.Members {
		u.Nodes = append(u.Nodes, m.Name)
		u.Changed = append(u.Changed, nodeOf(s, m, keyStates))
	}
	var moves []*rppv1.Decision // without jobs, and without reasons, which may name tenants
	for _, d := range s.Decisions {
		if len(moves) < movesShown && slices.Contains(moveKinds, d.Kind) {
			moves = append(moves, &rppv1.Decision{AtMs: d.AtMs, Kind: d.Kind, Device: d.Device, From: d.From})
		}
	}
	s.Findings, s.Admission = nil, nil
	s.Members, s.Keys, s.Reasons = nil, nil, nil
	s.Decisions = moves
	if s.Capacity != nil {
		s.Capacity.Workers = nil
	}
	return u
}

// findings are those of the assessment, the worst first. What operators have done on purpose, and may
// have forgotten, has a mark of its own.
func findings(s *rppv1.StatusResponse) (list []*consolev1.Finding) {
	for _, f := range s.Findings {
		level, node := f.Level, nodeNamed(s, f.Subject)
		switch cause := health.Cause(f.Cause); {
		case cause == health.FamilyFrozen && level != health.Unhealthy.String():
			level = "frozen"
		case cause == health.NodeDrained:
			level = "drained"
		case cause == health.TenantSuspended:
			level, node = "suspended", "" // A node may have the tenant's name.
		}
		list = append(list, &consolev1.Finding{Level: level, Reason: f.Reason, Remedy: f.Remedy, SinceMs: f.SinceMs, Node: node})
	}
	return append(list, absentNodes(s)...)
}

// nodeNamed returns the name of the node that a finding's subject names, as the node itself or as one of its devices.
func nodeNamed(s *rppv1.StatusResponse, subject string) string {
	name, _, _ := strings.Cut(subject, "/")
	if slices.ContainsFunc(s.Members, func(m *rppv1.Member) bool { return m.Name == name }) {
		return name
	}
	return ""
}

// absentNodes names each node that is not alive and has no finding, such as a worker that was stopped on purpose.
func absentNodes(s *rppv1.StatusResponse) (list []*consolev1.Finding) {
	if !fromLeader(s) { // The state of other nodes is then unknown.
		return nil
	}
	for _, m := range s.Members {
		named := slices.ContainsFunc(s.Findings, func(f *rppv1.HealthFinding) bool { return f.Subject == m.Name })
		if m.Liveness == alive || named {
			continue
		}
		reason := "the leader has no recent contact with " + m.Name
		if m.Liveness == "left" {
			reason = m.Name + " has shut down"
		}
		list = append(list, &consolev1.Finding{
			Level: health.Healthy.String(), Reason: reason, SinceMs: m.SeenMs, Node: m.Name,
			Remedy: "start the node if it should be running; if it will not return, run 'rpp-node cluster remove " + m.Name + "'",
		})
	}
	return list
}

// fromLeader tells whether a status has the scheduler's figures.
func fromLeader(s *rppv1.StatusResponse) bool { return len(s.Queue.GetClasses()) > 0 }

func nodeOf(s *rppv1.StatusResponse, m *rppv1.Member, keyStates []map[string]string) *consolev1.NodeUpdate {
	n := &consolev1.NodeUpdate{
		Name: m.Name, Role: cmp.Or(m.RaftState, m.Role), Liveness: health.DescribeLiveness(m.Liveness), State: cmp.Or(m.Health, "unknown"), Draining: m.Draining,
		CertificateEndMs: m.CertificateEndMs,
		Address:          m.ApiAddress, Version: m.Version, DiskFreeBytes: threeDigits(m.DiskFreeBytes),
		Pool: m.Pool, OutboundOnly: m.OutboundOnly, Gpus: m.Prover.GetGpus(), GpuReason: m.Prover.GetGpuReason(),
	}
	for _, mask := range m.Machine.GetCores() {
		n.Cores += uint32(bits.OnesCount8(mask))
	}
	if m.Liveness == alive {
		n.ResidentBytes = threeDigits(m.Prover.GetResidentBytes())
	} else {
		n.SeenMs = m.SeenMs
	}
	hasUsableDevice := slices.ContainsFunc(m.Devices, func(d *rppv1.Device) bool { return !d.Quarantined })
	// A voter has other work than proving, so it keeps its own state.
	if m.Quarantined || m.Role == identity.Worker.String() && len(m.Devices) > 0 && !hasUsableDevice {
		n.State = "quarantined"
	} else if m.Draining {
		n.State = "drained"
	}
	for _, states := range keyStates {
		n.Keys = append(n.Keys, states[m.Name])
	}
	for _, d := range m.Devices {
		n.Devices = append(n.Devices, &consolev1.DeviceUpdate{
			Name: d.Name, Kind: d.Kind, State: deviceState(s, m, d), Job: d.Running, LeftMs: float64(d.LeftMs),
			Threads: d.Threads, MemoryBytes: float64(d.MemoryBytes), Queued: d.Queued,
		})
	}
	for _, w := range s.Capacity.GetWorkers() {
		if w.Name == m.Name && m.Liveness == alive {
			n.Measured = true
			n.BusyPercent, n.ProofsPerHour, n.AnotherPerHour = uint32(100*w.Utilisation+0.5), uint32(w.ProofsPerHour+0.5), uint32(w.AnotherPerHour+0.5)
			n.Gain = health.DescribeGain(s.Capacity, w)
		}
	}
	return n
}

// familyKeys returns the state of a family's worst key for each member, or nothing if the family has no key.
func familyKeys(s *rppv1.StatusResponse, family string) map[string]string {
	worst := map[string]string{}
	for _, k := range s.Keys {
		if k.Family != family {
			continue
		}
		states := keys.NodeStates(k)
		for _, m := range s.Members {
			worst[m.Name] = worseKey(worst[m.Name], cmp.Or(states[m.Name], "unknown"))
		}
	}
	return worst
}

// worseKey returns the state that needs more attention. The empty state needs none.
func worseKey(a, b string) string {
	if a == "" || a == keys.Ready || a == keys.Stored && b != keys.Ready {
		return b
	}
	return a
}

// deviceState calls a device idle only if it could take a job now.
func deviceState(s *rppv1.StatusResponse, m *rppv1.Member, d *rppv1.Device) string {
	switch {
	case d.Quarantined || m.Quarantined:
		return "quarantined"
	case m.Liveness == "dead" || m.Liveness == "left":
		return "offline"
	case !fromLeader(s):
		return "unknown"
	case d.Load > 0:
		return "running"
	case m.Draining:
		return "drained"
	case d.Standing == "" && m.Liveness != alive:
		return "unknown"
	}
	return cmp.Or(d.Standing, "idle")
}

// threeDigits rounds down, so that a node does not change with every write to its disk.
func threeDigits(n uint64) float64 {
	unit := uint64(1)
	for n/unit >= 1000 {
		unit *= 10
	}
	return float64(n / unit * unit)
}

package health

import (
	"fmt"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Assess judges a cluster by what one node knows of it: it marks the members whose last
// report is old as stale, and writes level and reasons into the answer. Doing it twice
// changes nothing.
func Assess(s *rppv1.StatusResponse, now time.Time) {
	var findings []Finding
	for _, a := range Advise(s, now) {
		findings = append(findings, a.Finding)
	}
	level, reasons := worst(findings)
	s.Health, s.Reasons = level.String(), reasons
}

// Advice is a finding, and what to do about it.
type Advice struct {
	Finding
	Remedy string
}

// The remedies; NAME stands for a node or a device.
const (
	noLeader    = "an election takes a second or two; if this lasts, bring a majority of the voters back, or let them reach each other"
	noMajority  = "start the voters that are down: nothing accepted is lost meanwhile. If all their disks are lost: 'rpp-node recover --help'"
	noDevice    = "all jobs are refused until you start a worker, lift a quarantine, or take a drain back with 'rpp-node cluster drain NODE --undo'"
	notAlive    = "start NAME again, or mend its network"
	gone        = "; only if it is gone for good: 'rpp-node cluster remove NAME'"
	notHealthy  = "read the log of NAME, and run 'rpp-node preflight' on its machine"
	lacksKeys   = "it fetches them by itself; if this lasts: 'rpp-node validator proofs preload --wait'"
	quarantined = "see why with 'rpp-node cluster quarantine list', mend that, then 'rpp-node cluster quarantine lift "
)

// Advise is what Assess judges by. It marks stale members too.
func Advise(s *rppv1.StatusResponse, now time.Time) (all []Advice) {
	add := func(level Level, remedy, format string, args ...any) {
		if len(args) > 0 {
			remedy = strings.ReplaceAll(remedy, "NAME", fmt.Sprint(args[0]))
		}
		all = append(all, Advice{Finding{level, fmt.Sprintf(format, args...)}, remedy})
	}
	if s.Leader == "" {
		add(Unhealthy, noLeader, "no leader")
	}
	voters, votersAlive, devices := 0, 0, 0
	for _, m := range s.Members {
		if m.Liveness == livenessLeft {
			continue
		}
		if m.Liveness == livenessAlive && now.Sub(time.UnixMilli(m.SeenMs)) > staleAfter {
			m.Liveness = livenessStale
		}
		alive := m.Liveness == livenessAlive
		if m.Role == roleVoter {
			voters++
			if alive {
				votersAlive++
			}
		}
		if !alive {
			remedy := notAlive
			if m.Liveness == "dead" && s.Leader != "" {
				remedy += gone
			}
			add(Degraded, remedy, "%s is %s", m.Name, m.Liveness)
			continue
		}
		if m.Health != "" && m.Health != Healthy.String() {
			add(Degraded, notHealthy, "%s is %s: %s", m.Name, m.Health, firstOf(m.Reasons))
		}
		if m.KeysReady < m.KeysWanted {
			add(Degraded, lacksKeys, "%s holds %d of %d keys", m.Name, m.KeysReady, m.KeysWanted)
		}
		if m.Quarantined {
			add(Degraded, quarantined+"node NAME'", "%s is quarantined", m.Name)
			continue
		}
		for _, d := range m.Devices {
			if d.Quarantined {
				add(Degraded, quarantined+"device NAME'", "%s is quarantined", d.Name)
			} else if !m.Draining {
				devices++
			}
		}
	}
	if voters > 0 && votersAlive <= voters/2 {
		add(Unhealthy, noMajority, "%d of %d voters are alive: no majority", votersAlive, voters)
	}
	if devices == 0 {
		add(Degraded, noDevice, "no device takes work")
	}
	return all
}

// Words of Member.
const (
	livenessAlive = "alive"
	livenessLeft  = "left"
	livenessStale = "stale"
	roleVoter     = "voter"
)

func firstOf(reasons []string) string {
	if len(reasons) == 0 {
		return "no reason given"
	}
	return reasons[0]
}

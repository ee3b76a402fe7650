package succession

import (
	"strings"
	"time"

	"rpp-node/cluster/monitor/health"
)

// Link is what a voter's probes have shown about its link to another voter. Heartbeats and gossip are small, so
// they still pass a link that drops the full-sized packets of a witness.
type Link struct {
	Name string
	// Alive means that gossip reaches the other voter.
	Alive bool
	// Refused means that the latest probe has failed because one of the two voters has refused the other's certificate.
	Refused bool

	firstFailure, lastFailure time.Time // of the probes that have failed in a row
}

// Probed records the outcome of a probe that has ended at that time.
func (l *Link) Probed(passed bool, now time.Time) {
	if passed {
		l.firstFailure, l.lastFailure = time.Time{}, time.Time{}
		return
	}
	if !l.Failing() {
		l.firstFailure = now
	}
	l.lastFailure = now
}

// Failing reports whether the latest probe has failed.
func (l Link) Failing() bool { return !l.firstFailure.IsZero() }

// Blocked reports whether probes keep failing although the other voter is alive.
func (l Link) Blocked() bool { return l.Alive && l.lastFailure.Sub(l.firstFailure) >= blockedAfter }

// LinkFindings judges a voter by its links to all other voters.
func LinkFindings(links []Link) []health.Finding {
	var refused, blocked []string
	reached, voters := 1, len(links)+1
	for _, l := range links {
		switch {
		case l.Blocked() && l.Refused:
			refused = append(refused, l.Name)
		case l.Blocked():
			blocked = append(blocked, l.Name)
		case l.Alive && !l.Failing():
			reached++
		}
	}
	var findings []health.Finding
	add := func(problem string, names []string) {
		if len(names) == 0 {
			return
		}
		f := health.Finding{Level: health.Degraded, Cause: health.VoterLink, Reason: problem + " between it and " + strings.Join(names, ", ")}
		if reached <= voters/2 {
			f.Level, f.Cause = health.Unhealthy, health.CannotReplicate
			f.Reason += ", so it cannot replicate a job"
		}
		findings = append(findings, f)
	}
	add(health.RefusedLink, refused)
	add("large messages do not pass", blocked)
	return findings
}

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
	var blocked []string
	reached, voters := 1, len(links)+1
	for _, l := range links {
		if l.Blocked() {
			blocked = append(blocked, l.Name)
		} else if l.Alive && !l.Failing() {
			reached++
		}
	}
	if len(blocked) == 0 {
		return nil
	}
	reason := "large messages do not pass between it and " + strings.Join(blocked, ", ")
	if reached <= voters/2 {
		return []health.Finding{{Level: health.Unhealthy, Cause: health.CannotReplicate, Reason: reason + ", so it cannot replicate a job"}}
	}
	return []health.Finding{{Level: health.Degraded, Cause: health.VoterLink, Reason: reason}}
}

package output

import (
	"fmt"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Progress describes a running proof, as in "42% done, about 3m20s left, stage quotient". It is empty if p is nil.
func Progress(p *rppv1.Progress) string {
	if p == nil {
		return ""
	}
	text := fmt.Sprintf("%d%% done, about %s left, stage %s", p.Percent, timeLeft(time.Duration(p.LeftMs)*time.Millisecond), p.Stage)
	switch {
	case p.Paused:
		return text + " (paused for an urgent job)"
	case p.Late:
		return text + " (slower than expected)"
	}
	return text
}

// timeLeft rounds an estimate, but never to zero.
func timeLeft(d time.Duration) string {
	unit := time.Second
	switch {
	case d >= 10*time.Minute:
		unit = time.Minute
	case d >= time.Minute:
		unit = 10 * time.Second
	}
	return Duration(max(d.Round(unit), unit))
}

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
	text := fmt.Sprintf("%s, about %s left, stage %s", share(p), timeLeft(time.Duration(p.LeftMs)*time.Millisecond), StepName(p.Stage))
	switch {
	case p.Paused:
		return text + " (paused for an urgent job)"
	case p.Queued:
		return text + " (waiting for a busy device)"
	case p.Late:
		return text + " (slower than expected)"
	}
	return text
}

// share says how much is done. The stages before the proof have their own shares.
func share(p *rppv1.Progress) string {
	switch p.Stage {
	case "receive":
		return fmt.Sprintf("%d%% of the traces received", p.StagePercent)
	case "key":
		return fmt.Sprintf("%d%% of the key made", p.StagePercent)
	}
	return fmt.Sprintf("%d%% done", p.Percent)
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

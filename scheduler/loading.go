package scheduler

import (
	"slices"
	"time"
)

// Before its prover begins, a part receives its witness, and its device may have to make the key. Either can take longer
// than the proof, so workers report how far they have come.

// StageReceive and StageKey replace StageLoad while the witness arrives, and while the device makes the key.
const StageReceive, StageKey = "receive", "key"

// loadingGainMin is the fraction of a stage from which its pace is known.
const loadingGainMin = 0.01

// loadingState is the state of a part in one of these stages. It is zero at any other time.
type loadingState struct {
	stage string
	// done counts half of the work that is under way. firstDone is the work that was done at the time since.
	done, firstDone float64
	steps           uint64 // show the progress of a key more finely than done
	since, lastSeen time.Time
	advancedAt      time.Time
}

// loadingOf returns the stage before the proof that a heartbeat reports for a part, or the zero value.
func loadingOf(l *lease, state DeviceState) Work {
	takesOver := state.Running == Fence{} && l.group != nil && l.group.resumed
	if (l.fence == state.Running || takesOver) && state.Key.Stage != "" && state.Key.Done < 1 {
		return state.Key
	}
	if at := slices.IndexFunc(state.Receiving, func(r Receiving) bool { return r.Fence == l.fence }); at >= 0 {
		return Work{Stage: StageReceive, Done: state.Receiving[at].Done}
	}
	return Work{}
}

// updateLoading reads a heartbeat of the part's device.
func (l *lease) updateLoading(state DeviceState, now time.Time) {
	w, g := loadingOf(l, state), &l.loading
	if w.Stage == "" {
		*g = loadingState{}
		return
	}
	if w.Stage != g.stage {
		*g = loadingState{stage: w.Stage, firstDone: w.Done, since: now, advancedAt: now}
	}
	done := min((w.Done+max(w.Begun, w.Done))/2, shownMax)
	if done > g.done || w.Stage == StageKey && state.Steps != g.steps {
		g.advancedAt = now
	}
	g.done, g.steps, g.lastSeen = max(g.done, done), state.Steps, now
}

// advancedWithin reports whether the part is in such a stage, and has recently advanced in it.
func (g *loadingState) advancedWithin(d time.Duration, now time.Time) bool {
	return g.stage != "" && now.Sub(g.advancedAt) <= d
}

// timeLeft predicts the rest of the stage from its pace so far. Until that is known, the stage is expected to last as long again.
func (g *loadingState) timeLeft() time.Duration {
	elapsed, gained := g.lastSeen.Sub(g.since), g.done-g.firstDone
	if gained < loadingGainMin {
		return elapsed
	}
	return clampDuration(float64(elapsed) * (1 - g.done) / gained)
}

// addTo puts the stage before the progress of a proof that has not begun.
func (g *loadingState) addTo(p Progress) Progress {
	if g.stage == "" {
		return p
	}
	p.Stage, p.StageDone = g.stage, g.done
	p.Left += g.timeLeft()
	p.Late = g.lastSeen.Sub(g.advancedAt) > overrunMin
	return p
}

package scheduler

import (
	"slices"
	"time"
)

// Before a device can begin a part (its work on a job), it must receive the witness, and may have to compute the
// proving key. Either stage can take longer than the proof, so workers report their progress in heartbeats. This file
// tracks that progress, to detect stalls and to show users the remaining time.

// StageReceive is the stage that is shown while the witness arrives, and StageKey while the device makes the key. At
// other times, a proof that has not begun shows StageLoad.
const StageReceive, StageKey = "receive", "key"

// loadingGainMin is the fraction of a stage that must have been observed before its pace is extrapolated.
const loadingGainMin = 0.01

// loadingState is the state of a part in one of these stages. It is zero at any other time.
type loadingState struct {
	stage string
	// done is the completed fraction of the stage, counting work that is under way as half done. It never decreases.
	// firstDone is the fraction that was complete when the stage was first reported.
	done, firstDone float64
	steps           uint64    // DeviceState.Steps, which shows the progress of a key more finely than done
	since, lastSeen time.Time // the first and the latest heartbeat that reported the stage
	advancedAt      time.Time // the latest heartbeat that showed progress
}

// loadingOf returns the loading stage and progress that a heartbeat reports for the lease, or the zero value.
func loadingOf(l *lease, state DeviceState) Work {
	// state.Key does not name a lease, and normally belongs to the running part. But if the lease resumes a split proof
	// whose coordinator was lost, the device may work on its key while it lists no part as running.
	takesOver := state.Running == Fence{} && l.group != nil && l.group.resumed
	ownsKeyWork := l.fence == state.Running || takesOver
	keyInProgress := state.Key.Stage != "" && state.Key.Done < 1
	if ownsKeyWork && keyInProgress {
		return state.Key
	}
	if at := slices.IndexFunc(state.Receiving, func(r Receiving) bool { return r.Fence == l.fence }); at >= 0 {
		return Work{Stage: StageReceive, Done: state.Receiving[at].Done}
	}
	return Work{}
}

// updateLoading updates l.loading from a heartbeat of the lease's device.
func (l *lease) updateLoading(state DeviceState, now time.Time) {
	work, loading := loadingOf(l, state), &l.loading
	if work.Stage == "" {
		*loading = loadingState{}
		return
	}
	if work.Stage != loading.stage {
		*loading = loadingState{stage: work.Stage, firstDone: work.Done, since: now, advancedAt: now}
	}
	// Work between Done and Begun is under way, and counts half. An unfinished stage never shows more than shownMax.
	done := min((work.Done+max(work.Begun, work.Done))/2, shownMax)
	if done > loading.done || work.Stage == StageKey && state.Steps != loading.steps {
		loading.advancedAt = now
	}
	loading.done = max(loading.done, done)
	loading.steps = state.Steps
	loading.lastSeen = now
}

// advancedWithin reports whether the part is in a loading stage, and has advanced in it within the last d.
func (loading *loadingState) advancedWithin(d time.Duration, now time.Time) bool {
	return loading.stage != "" && now.Sub(loading.advancedAt) <= d
}

// timeLeft predicts the rest of the stage from its pace so far. Until that pace is known, it assumes that the stage is
// half done.
func (loading *loadingState) timeLeft() time.Duration {
	elapsed, gained := loading.lastSeen.Sub(loading.since), loading.done-loading.firstDone
	if gained < loadingGainMin {
		return elapsed
	}
	return clampDuration(float64(elapsed) * (1 - loading.done) / gained)
}

// addTo returns p, the progress of a proof that has not begun, with the loading stage and its remaining time added.
func (loading *loadingState) addTo(p Progress) Progress {
	if loading.stage == "" {
		return p
	}
	p.Stage, p.StageDone = loading.stage, loading.done
	p.Left += loading.timeLeft()
	p.Late = loading.lastSeen.Sub(loading.advancedAt) > overrunMin
	return p
}

package scheduler

import (
	"slices"
	"time"
)

// Before a device can begin a part (its work on a job), it must receive the witness, and may have to compute the
// proving key. These two stages are called loading. Either can take longer than the proof, during which the proof itself
// shows no progress. Workers therefore report the progress of loading in their heartbeats, and updateLoading records it
// in the lease. It has two uses:
//
//   - stall.go asks advancedWithin, so that it does not mistake a participant that is still loading for a stalled one.
//   - progress.go calls addTo, to show users the stage and the remaining time.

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
	// A heartbeat reports the progress of a key without saying which lease the key is for. Normally it is for the running
	// part. The exception is a lease that resumes a split proof after its coordinator was lost: the device may make that
	// lease's key while it lists no part as running.
	resumesWhileIdle := state.Running == Fence{} && l.group != nil && l.group.resumed
	keyIsForLease := l.fence == state.Running || resumesWhileIdle
	keyInProgress := state.Key.Stage != "" && state.Key.Done < 1
	if keyIsForLease && keyInProgress {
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
	// Work that is under way counts half, so Done 0.4 and Begun 0.6 give 0.5. Begun is zero if it is not reported. The
	// cap keeps an unfinished stage from showing 100%.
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

// timeLeft predicts the rest of the stage from its pace so far. For example, a stage that went from 0.1 to 0.3 in 10 s
// needs another 10 s * 0.7/0.2 = 35 s. Until the pace is known, it predicts as much time as has already passed.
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

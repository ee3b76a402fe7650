package device

import (
	"syscall"
	"time"

	"rpp-node/prover/engine/stark"
)

// meter measures the wall time, the CPU time, the peak memory and the stages of one task.
type meter struct {
	now               func() time.Time
	start, stageStart time.Time
	cpuAtStart        time.Duration // the CPU time of the process when the task began
	earlier           Usage         // the work for the task before it began
	stage             stark.Stage   // the current stage; empty before the first
	stages            []StageUsage  // the stages that have ended
}

func newMeter(now func() time.Time) *meter {
	resetPeak()
	m := &meter{now: now, start: now(), cpuAtStart: cpuTime()}
	return m
}

// include adds the times of a preparation, which may be nil. The leader learns the device's speed from the wall time.
func (m *meter) include(preparation *Usage) {
	if preparation != nil {
		m.earlier = *preparation
	}
}

// beginStage records the duration of the current stage, if any, and begins the stage s.
func (m *meter) beginStage(s stark.Stage) {
	at := m.now()
	if m.stage != "" {
		m.stages = append(m.stages, StageUsage{string(m.stage), max(at.Sub(m.stageStart), 0)})
	}
	m.stage, m.stageStart = s, at
}

// end returns the usage so far. It omits the current stage, which is stark.StageDone after a complete proof.
func (m *meter) end() Usage {
	return Usage{
		Wall: m.earlier.Wall + max(m.now().Sub(m.start), 0), CPU: m.earlier.CPU + max(cpuTime()-m.cpuAtStart, 0),
		PeakBytes: peakBytes(), Stages: m.stages,
	}
}

// cpuTime returns the user and system CPU time of this process, or 0 if it is unknown.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

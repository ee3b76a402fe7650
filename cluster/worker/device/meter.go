package device

import (
	"syscall"
	"time"

	"rpp-node/prover/stark"
)

// meter measures one task.
type meter struct {
	now               func() time.Time
	start, stageStart time.Time
	cpuAtStart        time.Duration // of the process when the task began
	stage             stark.Stage
	stages            []StageUsage
}

func newMeter(now func() time.Time) *meter {
	resetPeak()
	m := &meter{now: now, start: now(), cpuAtStart: cpuTime()}
	return m
}

// beginStage is told when a stage begins.
func (m *meter) beginStage(s stark.Stage) {
	at := m.now()
	if m.stage != "" {
		m.stages = append(m.stages, StageUsage{string(m.stage), max(at.Sub(m.stageStart), 0)})
	}
	m.stage, m.stageStart = s, at
}

func (m *meter) end() Usage {
	return Usage{
		Wall: max(m.now().Sub(m.start), 0), CPU: max(cpuTime()-m.cpuAtStart, 0), PeakBytes: peakBytes(), Stages: m.stages,
	}
}

// cpuTime is what this process has used of the processor.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

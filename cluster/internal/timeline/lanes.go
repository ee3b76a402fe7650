package timeline

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// The number of parts of a period that a lane tells apart. They bound the size of a lane, however many jobs it has.
const (
	coarseParts = 200 // for busy times and marks
	fineParts   = 400 // for runs and steps
)

// lane collects the work of one device.
type lane struct {
	detailed     bool
	runs         []jobRun
	steps, marks []interval
}

type jobRun struct {
	*run
	job *[32]byte
}

// period is the time that lanes show.
type period struct{ fromUs, untilUs int64 }

func (p period) touches(fromUs, untilUs int64) bool {
	return untilUs >= p.fromUs && fromUs <= p.untilUs
}

// offset returns the milliseconds since the start of the period.
func (p period) offset(us int64) int32 {
	return int32(min(max((us-p.fromUs)/1000, math.MinInt32/2), math.MaxInt32/2))
}

// part returns the milliseconds of one of so many parts.
func (p period) part(parts int32) int32 { return p.offset(p.untilUs) / parts }

// Lanes arranges the work of a period by device. Only the listed devices get runs and steps.
func (r Recent) Lanes(until time.Time, window time.Duration, detailed []string) *rppv1.GetActivityResponse {
	until = until.Truncate(time.Millisecond)
	p := period{until.Add(-window).UnixMicro(), until.UnixMicro()}
	lanes := map[string]*lane{}
	laneOf := func(device string) *lane {
		if lanes[device] == nil {
			lanes[device] = &lane{detailed: slices.Contains(detailed, device)}
		}
		return lanes[device]
	}
	addStep := func(s interval) {
		if l := lanes[s.device]; l != nil && l.detailed && p.touches(s.startUs, s.endUs) {
			l.steps = append(l.steps, s)
		}
	}
	addMark := func(m interval) {
		if p.touches(m.startUs, m.endUs) {
			l := laneOf(m.device)
			l.marks = append(l.marks, m)
		}
	}
	for _, w := range slices.Concat(r.ended, r.live) {
		if w.atUs < p.fromUs {
			continue
		}
		for i := range w.runs {
			run := &w.runs[i]
			if p.touches(run.grantedUs, run.endUs) {
				l := laneOf(run.device)
				l.runs = append(l.runs, jobRun{run, &w.Job})
			}
		}
		for _, s := range w.steps {
			addStep(s)
		}
		for _, m := range w.marks {
			addMark(m)
		}
		for _, steps := range w.heard {
			for s := range steps {
				s.draw(addStep, addMark)
			}
		}
	}
	resp := &rppv1.GetActivityResponse{FromMs: p.fromUs / 1000, UntilMs: p.untilUs / 1000, KnownSinceMs: r.sinceUs / 1000}
	for _, device := range slices.Sorted(maps.Keys(lanes)) {
		resp.Lanes = append(resp.Lanes, lanes[device].message(device, p))
	}
	return resp
}

func byStart(a, b interval) int { return cmp.Compare(a.startUs, b.startUs) }

func (l *lane) message(device string, p period) *rppv1.ActivityLane {
	slices.SortStableFunc(l.runs, func(a, b jobRun) int { return byStart(a.interval, b.interval) })
	slices.SortStableFunc(l.steps, byStart)
	slices.SortStableFunc(l.marks, byStart)
	m := &rppv1.ActivityLane{Device: device, BusyMs: l.busyTimes(p), Marks: l.joinMarks(p)}
	if l.detailed {
		m.Runs, m.Steps = l.joinRuns(p), l.joinSteps(p)
	}
	return m
}

func (l *lane) busyTimes(p period) (times []int32) {
	for _, r := range l.runs {
		start, end, last := p.offset(r.startUs), p.offset(r.endUs), len(times)-1
		switch {
		case r.startUs == r.endUs: // The device has not begun.
		case last > 0 && start <= times[last]+p.part(coarseParts):
			times[last] = max(times[last], end)
		default:
			times = append(times, start, end)
		}
	}
	return times
}

func (l *lane) joinMarks(p period) (marks []*rppv1.ActivityMark) {
	latest := map[string]int32{}
	for _, m := range l.marks {
		at := p.offset(m.startUs)
		if before, seen := latest[m.name]; !seen || at > before+p.part(coarseParts) {
			marks = append(marks, &rppv1.ActivityMark{Kind: m.name, AtMs: at})
			latest[m.name] = at
		}
	}
	return marks
}

// joins reports whether something that ends at one time is too near to the start of the previous item to be told apart.
func (p period) joins(previousStart, end int32) bool { return end-previousStart <= p.part(fineParts) }

func (l *lane) joinRuns(p period) (runs []*rppv1.ActivityRun) {
	var last *rppv1.ActivityRun
	for _, r := range l.runs {
		end := p.offset(r.endUs)
		if last == nil || !p.joins(last.StartMs, end) || end < last.EndMs {
			last = &rppv1.ActivityRun{GrantedMs: p.offset(r.grantedUs), StartMs: p.offset(r.startUs)}
			runs = append(runs, last)
		}
		last.Job = r.job[:]
		last.Role = r.name
		last.EndMs = end
		last.Leases++
	}
	return runs
}

func (l *lane) joinSteps(p period) (steps []*rppv1.ActivityStep) {
	var last *rppv1.ActivityStep
	var longest int32
	for _, s := range l.steps {
		start, end := p.offset(s.startUs), p.offset(s.endUs)
		continues := last != nil && s.name == last.Name && start >= last.EndMs && p.joins(last.EndMs, start)
		if last == nil || !continues && !p.joins(last.StartMs, end) {
			last = &rppv1.ActivityStep{StartMs: start, EndMs: end}
			longest = -1
			steps = append(steps, last)
		}
		if end-start > longest {
			last.Name = s.name
			longest = end - start
		}
		last.EndMs = max(last.EndMs, end)
	}
	return steps
}

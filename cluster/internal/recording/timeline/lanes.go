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
	fineParts   = 400 // for runs, steps and transfers
)

// lane collects the work of one device.
type lane struct {
	detailed     bool
	runs         []jobRun
	steps, marks []interval
	transfers    []transfer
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

// chart collects the work of a period by device.
type chart struct {
	period
	lanes    map[string]*lane
	detailed []string
}

func (c *chart) laneOf(device string) *lane {
	if c.lanes[device] == nil {
		c.lanes[device] = &lane{detailed: slices.Contains(c.detailed, device)}
	}
	return c.lanes[device]
}

// detailedLane returns the lane that shows an interval in detail, or nil.
func (c *chart) detailedLane(of interval) *lane {
	if l := c.lanes[of.device]; l != nil && l.detailed && c.touches(of.startUs, of.endUs) {
		return l
	}
	return nil
}

func (c *chart) addStep(s interval) {
	if l := c.detailedLane(s); l != nil {
		l.steps = append(l.steps, s)
	}
}

func (c *chart) addTransfer(t transfer) {
	if l := c.detailedLane(t.interval); l != nil {
		l.transfers = append(l.transfers, t)
	}
}

func (c *chart) addMark(m interval) {
	if c.touches(m.startUs, m.endUs) {
		l := c.laneOf(m.device)
		l.marks = append(l.marks, m)
	}
}

func (c *chart) addWork(w *Work) {
	for i := range w.runs {
		run := &w.runs[i]
		if c.touches(run.grantedUs, run.endUs) {
			l := c.laneOf(run.device)
			l.runs = append(l.runs, jobRun{run, &w.Job})
		}
	}
	for _, s := range w.steps {
		c.addStep(s)
	}
	for _, m := range w.marks {
		c.addMark(m)
	}
	for _, t := range w.transfers {
		c.addTransfer(t)
	}
	for _, steps := range w.heard {
		for s := range steps {
			s.draw(c)
		}
	}
}

// Lanes arranges the work of a period by device. Only the listed devices get runs, steps and transfers.
func (r Recent) Lanes(until time.Time, window time.Duration, detailed []string) *rppv1.GetActivityResponse {
	until = until.Truncate(time.Millisecond)
	p := period{until.Add(-window).UnixMicro(), until.UnixMicro()}
	c := &chart{period: p, lanes: map[string]*lane{}, detailed: detailed}
	for _, w := range slices.Concat(r.ended, r.live) {
		if w.atUs >= p.fromUs {
			c.addWork(w)
		}
	}
	resp := &rppv1.GetActivityResponse{FromMs: p.fromUs / 1000, UntilMs: p.untilUs / 1000, KnownSinceMs: r.sinceUs / 1000}
	for _, device := range slices.Sorted(maps.Keys(c.lanes)) {
		resp.Lanes = append(resp.Lanes, c.lanes[device].message(device, p))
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
		m.Transfers = l.joinTransfers(p)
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

func (l *lane) joinTransfers(p period) (transfers []*rppv1.ActivityTransfer) {
	slices.SortStableFunc(l.transfers, func(a, b transfer) int { return byStart(a.interval, b.interval) })
	var last *rppv1.ActivityTransfer
	for _, t := range l.transfers {
		start, end := p.offset(t.startUs), p.offset(t.endUs)
		if last == nil || !p.joins(last.StartMs, start) {
			last = &rppv1.ActivityTransfer{StartMs: start, EndMs: end}
			transfers = append(transfers, last)
		}
		last.EndMs = max(last.EndMs, end)
		last.Bytes += t.bytes
	}
	return transfers
}

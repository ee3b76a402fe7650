package capacity

const (
	// CurveSeeds is the number of runs for each point. A few runs suffice, because a job draws the same random numbers
	// at every point, so chance hardly affects the differences between points.
	CurveSeeds = 5
	pointsMax  = 24
	// KneeGain is the share by which a step along a curve must lower the p95 to be worth its devices.
	KneeGain = 0.1
	// kneeBusy is the utilisation above which a point cannot be the knee. The p95 of such busy devices is flat only
	// because admission control limits the queue.
	kneeBusy = 0.9
)

// Curve shows how the results change with the number of devices of one kind, while the other kinds keep their counts.
type Curve struct {
	Kind   string  `json:"kind"`
	Class  string  `json:"class"`
	Points []Point `json:"points"`
	// Knee is the count beyond which no step lowers the p95 by KneeGain or avoids a refusal. It is nil if the curve
	// ends before that count.
	Knee *int `json:"knee"`
}

// Point holds the median results for one count of a curve's kind.
type Point struct {
	Count   int     `json:"count"`
	Assumed bool    `json:"assumed"`
	P95     float64 `json:"p95_ms"`
	// Gain is the decrease of the p95 for each device that was added since the previous point.
	Gain        float64 `json:"gain_ms"`
	Refused     float64 `json:"refused"`
	Busy        float64 `json:"busy"`
	CostPerHour float64 `json:"cost_per_hour"`
	// Verdict is nil outside a plan, because only a plan has a target.
	Verdict *Verdict `json:"verdict,omitempty"`
}

// Verdict holds the intervals by which a plan judges a fleet, and the parts of the target that their upper ends miss.
type Verdict struct {
	P95     Interval `json:"p95_ms"`
	Refused Interval `json:"refused"`
	Misses  []Miss   `json:"misses"`
}

// curve varies the count of one kind. It ends two steps beyond both the fleet's own count and the knee, so that the
// reader sees the curve flatten, but it never exceeds the kind's ceiling.
func (s *study) curve(counts []int, kind, class int) Curve {
	c := Curve{Kind: s.Fleet.Kinds[kind].Name, Class: className(class)}
	step, others, knee := max(counts[kind]/8, 1), total(counts)-counts[kind], 0
	for n := counts[kind] % step; len(c.Points) < pointsMax && others+n <= devicesMax; n += step {
		if s.ceilings != nil && n > s.ceilings[kind] {
			break
		}
		if others+n == 0 {
			continue
		}
		fleet := withCount(counts, kind, n)
		runs := s.runs(fleet, ofService, CurveSeeds)
		p := Point{
			Count: n, Assumed: s.assumed(fleet), CostPerHour: s.cost(fleet),
			P95: p95(class).median(runs), Refused: refused(all).median(runs), Busy: gauge(busy).median(runs),
		}
		if i := len(c.Points); i > 0 {
			before := c.Points[i-1]
			if before.P95 > 0 {
				p.Gain = (before.P95 - p.P95) / float64(step)
			}
			if p.P95 <= (1-KneeGain)*before.P95 || p.Refused < before.Refused || before.Busy > kneeBusy {
				knee = i
			}
		}
		if c.Points = append(c.Points, p); n >= max(counts[kind], c.Points[knee].Count)+2*step {
			break
		}
	}
	if knee < len(c.Points)-1 {
		c.Knee = &c.Points[knee].Count
	}
	return c
}

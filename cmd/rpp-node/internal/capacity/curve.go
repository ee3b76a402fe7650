package capacity

const (
	// CurveSeeds can be few, because jobs draw the same random numbers at every point, which keeps differences steady.
	CurveSeeds = 5
	pointsMax  = 24
	// KneeGain is the share of p95 below which a step gains little.
	KneeGain = 0.1
	// kneeBusy is where devices are so full that a flat p95 is the limit of admission, and no knee.
	kneeBusy = 0.9
)

// Curve is what more or fewer of one kind would bring, beside the others as they are.
type Curve struct {
	Kind   string  `json:"kind"`
	Class  string  `json:"class"`
	Points []Point `json:"points"`
	// Knee is the count from which no step gains KneeGain or spares a refusal; nil if it is not in sight.
	Knee *int `json:"knee"`
}

// Point is one count.
type Point struct {
	Count       int     `json:"count"`
	Assumed     bool    `json:"assumed"`
	P95         float64 `json:"p95_ms"`
	Gain        float64 `json:"gain_ms"` // of p95, for each device since the point before
	Refused     float64 `json:"refused"`
	Busy        float64 `json:"busy"`
	CostPerHour float64 `json:"cost_per_hour"`
	// Verdict is set in a plan only.
	Verdict *Verdict `json:"verdict,omitempty"`
}

// Verdict is what a plan decides a fleet by: the intervals, and the parts of the target that their upper ends miss.
type Verdict struct {
	P95     Interval `json:"p95_ms"`
	Refused Interval `json:"refused"`
	Misses  []Miss   `json:"misses"`
}

// curve goes on for two steps beyond the fleet and the knee, but not beyond the kind's ceiling.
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
		fleet := with(counts, kind, n)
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

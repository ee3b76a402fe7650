package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"rpp-node/cluster/load"
	"rpp-node/prover/plaintext"
	"rpp-node/scheduler"
)

// timing is what a device takes for one shape of job.
type timing struct {
	mean    float64   // seconds
	scatter []float64 // of single proofs, as multiples of their mean, ascending; none if it is not known
	doubt   float64   // standard error of the mean, as a share of it
	assumed bool
	source  string
	feed    float64 // seconds for which the device waits for attached traces before each proof
}

// total is the mean time of the feed and the proof.
func (t *timing) total() float64 { return t.feed + t.mean }

// timed is the timing of proofs.
func timed(took []float64) timing {
	t, squares := timing{mean: mean(took), source: fmt.Sprintf("proofs: %d", len(took))}, 0.0
	for _, s := range slices.Sorted(slices.Values(took)) {
		t.scatter = append(t.scatter, s/t.mean)
		squares += (s/t.mean - 1) * (s/t.mean - 1)
	}
	t.doubt = math.Sqrt(squares / float64(max(len(took)-1, 1)*len(took)))
	return t
}

// draw is a proof's time by its luck, from 0 to 1, if the mean is off by so many standard errors.
func (t *timing) draw(luck, off float64) float64 {
	if len(t.scatter) == 0 {
		return t.mean
	}
	return t.mean * t.scatter[int(luck*float64(len(t.scatter)))] * math.Exp(off*t.doubt)
}

// timing is the best that is known: proofs of the shape, of other sizes of its family, calibration.
func (d recorded) timing(s shape) (timing, bool) {
	same := d.matching(s)
	if took := d.proofs[same].best(); len(took) > 0 {
		t := timed(took)
		if split := len(took) - len(d.proofs[same].whole); split > 0 {
			t.source += fmt.Sprintf(", split proofs: %d", split)
		}
		if same != s {
			t.source += ", recorded as " + same.key
		}
		return t, true
	}
	// A variant's calibration knows what part of the time is fixed; proofs of one other size do not.
	s.key = d.calibrated(s)
	p, name := s.parts(), load.Nearest(d.Rates, s.key)
	if t, ok := d.fitted(s); ok && name != p[0]+"/"+p[1] {
		return t, true
	}
	return timing{mean: float64(s.cells) / d.Rates[name], assumed: true, source: "calibration of " + name}, d.Rates[name] > 0
}

// fitted lays a + b·cells through the other sizes of a family, with the same profile and hash.
func (d recorded) fitted(s shape) (timing, bool) {
	var cells, took, scatter []float64
	for _, other := range slices.SortedFunc(maps.Keys(d.proofs), compareShapes) {
		if p, q := s.parts(), other.parts(); p[0] == q[0] && p[2] == q[2] && p[3] == q[3] {
			t := timed(d.proofs[other].best())
			cells, took, scatter = append(cells, float64(other.cells)), append(took, t.mean), append(scatter, t.scatter...)
		}
	}
	if len(cells) == 0 {
		return timing{}, false
	}
	a, b := line(cells, took)
	t := timed(scatter)
	t.mean, t.assumed, t.source = a+b*float64(s.cells), true, fmt.Sprintf("other sizes: %.3g s + %.3g ns per cell", a, b*1e9)
	return t, true
}

func compareShapes(a, b shape) int {
	return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.cells, b.cells))
}

// model is a device as runs have it.
type model struct {
	memory      uint64
	kernels     string
	threads     int
	splits      bool
	sharesCores bool
	times       []timing // by shape
}

// offer is the device as its worker announces it.
func (m *model) offer(id scheduler.DeviceID, shapes []shape) scheduler.Device {
	d := scheduler.Device{ID: id, Kind: m.kernels, Threads: max(m.threads, 1), MemoryBytes: m.memory, Rates: map[string]float64{}}
	for i, s := range shapes {
		d.Rates[s.key] = float64(s.cells) / m.times[i].mean
	}
	return d
}

// feedTo is the time in seconds until all of so many devices have the attached traces of a job. They pass the traces on while
// they receive them, so the slower of the caller's link and their own links decides.
func (t *timing) feedTo(devices int, j *scheduler.Job, bandwidth float64) float64 {
	switch {
	case j.AttachedBytes == 0:
		return 0
	case devices > 1:
		return max(t.feed, float64(j.AttachedBytes)/bandwidth)
	}
	return t.feed
}

// model settles the times of a kind.
func (m *measured) model(k *Kind, shapes []shape) (*model, error) {
	name := cmp.Or(k.Like, k.Name)
	like, found := m.named(name)
	if !found && (k.Like != "" || len(k.Time) == 0) {
		if len(m.kinds) == 0 {
			return nil, refuse("kind %s: no proving times are known for any device: %s, or enter a time instead of like", plaintext.Quote(k.Name), waysToRates)
		}
		return nil, refuse("kind %s: no kind, worker or device %s was recorded (kinds: %s): set like to a recorded name, pass a "+
			"recording that contains it with --rates, or enter an assumed time",
			plaintext.Quote(k.Name), plaintext.Quote(name), m.kindNames())
	}
	like.Splits = like.Splits || !found
	return like.model(k, shapes)
}

func (d recorded) model(k *Kind, shapes []shape) (*model, error) {
	o := &model{
		memory: cmp.Or(uint64(k.Memory), d.MemoryBytes, math.MaxInt64), kernels: d.Kernels, threads: given(k.Threads, d.Threads),
		splits: given(k.Splits, d.Splits), sharesCores: d.SharesCores,
	}
	for _, s := range shapes {
		t, known := d.timing(s)
		if factor := given(k.Factor, 1); factor != 1 {
			t.mean, t.assumed, t.source = t.mean/factor, true, fmt.Sprintf("%g times as fast as %s; %s", factor, cmp.Or(k.Like, k.Name), t.source)
		}
		if typed, ok := k.Time[s.parts()[0]]; ok {
			if t, known = (timing{mean: seconds(typed.Fixed), assumed: true, source: "typed"}), true; typed.Rate > 0 {
				t.mean += float64(s.cells) / typed.Rate
			}
		}
		switch {
		case !known:
			return nil, refuse("kind %s has no time for %s: set like to a recorded kind, or enter an assumed time for the family", plaintext.Quote(k.Name), plaintext.Quote(s.key))
		case t.mean > proofMax.Seconds():
			return nil, refuse("kind %s would take more than a day for one %s", plaintext.Quote(k.Name), plaintext.Quote(s.key))
		}
		o.times = append(o.times, t)
	}
	return o, nil
}

func duration(seconds float64) time.Duration {
	return max(time.Duration(min(seconds, proofMax.Seconds())*1e9), time.Microsecond)
}

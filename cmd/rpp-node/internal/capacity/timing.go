package capacity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"rpp-node/cluster/monitor/quantile"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/scheduler"
)

// timing is what a device takes for one shape of job.
type timing struct {
	mean    float64   // seconds
	scatter []float64 // of single proofs, as multiples of their mean, ascending; none if it is not known
	doubt   float64   // standard error of the mean, as a share of it
	fixed   float64   // seconds of the mean that do not grow with the trace; 0 if the time is not divided
	proofs  int       // from which the time comes
	basis   Basis
	source  string
	feed    float64 // seconds for which the device waits for the traces before each proof
}

func (t *timing) assumed() bool { return t.basis != Measured }

// total is the mean time of the feed and the proof.
func (t *timing) total() float64 { return t.feed + t.mean }

// timed is the timing of proofs.
func timed(took []float64) timing {
	t, squares := timing{mean: mean(took), proofs: len(took), basis: Measured, source: fmt.Sprintf("proofs: %d", len(took))}, 0.0
	for _, s := range slices.Sorted(slices.Values(took)) {
		t.scatter = append(t.scatter, s/t.mean)
		squares += (s/t.mean - 1) * (s/t.mean - 1)
	}
	t.doubt = math.Sqrt(squares / float64(max(len(took)-1, 1)*len(took)))
	return t
}

// draw returns a proof's time at a quantile from 0 to 1, if the mean is wrong by off standard errors.
func (t *timing) draw(quantile, off float64) float64 {
	if len(t.scatter) == 0 {
		return t.mean
	}
	return t.mean * t.scatter[int(quantile*float64(len(t.scatter)))] * math.Exp(off*t.doubt)
}

func compareJobKinds(a, b jobKind) int {
	return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.cells, b.cells))
}

// model is a device as runs have it.
type model struct {
	memory      uint64
	kernels     string
	threads     int
	splits      bool
	sharesCores bool
	relayTime   float64  // as in scheduler.Host; a kind's factor does not change it, because a faster prover relays no faster
	times       []timing // by shape
}

// host is the CPU of the device's worker, which needs so many seconds for so many cells.
func (m *model) host(cells uint64, seconds float64) scheduler.Host {
	host := scheduler.Host{Threads: m.threads, RelayTime: m.relayTime}
	if !scheduler.IsGPU(m.kernels) {
		host.CellTime = 1e9 * seconds / float64(max(cells, 1))
	}
	return host
}

// offer is the device as its worker announces it.
func (m *model) offer(id scheduler.DeviceID, jobKinds []jobKind) scheduler.Device {
	d := scheduler.Device{ID: id, Kind: m.kernels, Threads: max(m.threads, 1), MemoryBytes: m.memory, Pauses: !scheduler.IsGPU(m.kernels), Rates: map[string]float64{}}
	for i, s := range jobKinds {
		d.Rates[s.key] = float64(s.cells) / m.times[i].mean
	}
	return d
}

// feedTo is the time in seconds until all of so many devices have the traces of a job. They pass attached traces on while
// they receive them, so the slower of the caller's link and their own links decides.
func (t *timing) feedTo(devices int, j *scheduler.Job, bandwidth float64) float64 {
	if devices > 1 {
		return max(t.feed, float64(j.AttachedBytes)/bandwidth)
	}
	return t.feed
}

// model settles the times of a kind.
func (m *measured) model(k *Kind, jobKinds []jobKind) (*model, error) {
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
	return like.model(k, jobKinds, m.devices)
}

func (d recorded) model(k *Kind, jobKinds []jobKind, others []recorded) (*model, error) {
	o := &model{
		memory: cmp.Or(uint64(k.Memory), d.MemoryBytes, math.MaxInt64), kernels: d.Kernels, threads: given(k.Threads, d.Threads),
		splits: given(k.Splits, d.Splits), sharesCores: d.SharesCores,
	}
	if len(d.relayTimes) > 0 {
		o.relayTime = quantile.Of(d.relayTimes, 0.5)
	}
	for _, s := range jobKinds {
		t, known := d.timing(s, others)
		if factor := given(k.Factor, 1); factor != 1 {
			t.mean, t.fixed = t.mean/factor, t.fixed/factor
			t.source = fmt.Sprintf("%g times as fast as %s; %s", factor, cmp.Or(k.Like, k.Name), t.source)
			if t.basis == Measured || t.basis == FromSplits || t.basis == Calibrated { // A weaker basis stays visible.
				t.basis = Entered
			}
		}
		if typed, ok := k.Time[s.parts()[0]]; ok {
			if t, known = (timing{mean: seconds(typed.Fixed), fixed: seconds(typed.Fixed), basis: Entered, source: "typed"}), true; typed.Rate > 0 {
				t.mean += float64(s.cells) / typed.Rate
			}
		}
		switch {
		case !known:
			return nil, refuse("kind %s has no measurement that gives a time for %s: set like to a recorded kind, or enter an assumed time for the family", plaintext.Quote(k.Name), plaintext.Quote(s.key))
		case t.mean > proofMax.Seconds():
			return nil, refuse("kind %s would take more than two weeks for one %s", plaintext.Quote(k.Name), plaintext.Quote(s.key))
		}
		o.times = append(o.times, t)
	}
	return o, nil
}

func duration(seconds float64) time.Duration {
	return max(time.Duration(min(seconds, proofMax.Seconds())*1e9), time.Microsecond)
}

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
	"rpp-node/scheduler/costmodel"
)

// timing is the distribution of the time that one device needs for one job kind. Its times are in seconds.
type timing struct {
	mean float64 // The mean excludes the feed.
	// scatter holds the times of single proofs as multiples of the mean, in ascending order. It is empty if the
	// variation is not known.
	scatter []float64
	doubt   float64 // This is the standard error of the mean, as a share of the mean.
	fixed   float64 // This part of the mean does not grow with the trace. It is 0 if it is not known.
	proofs  int     // The time comes from this many proofs.
	basis   Basis
	source  string
	feed    float64 // The device waits this long for the traces before each proof.
}

func (t *timing) assumed() bool { return t.basis != Measured }

// total returns the mean time of the feed and the proof together.
func (t *timing) total() float64 { return t.feed + t.mean }

// timed returns the timing that a sample of measured proofs gives.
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

// model describes the devices of one kind to the runs, which share it and only read it.
type model struct {
	memory      uint64
	kernels     string
	threads     int
	splits      bool
	sharesCores bool
	// relayTime is costmodel.Host.RelayTime. A kind's factor does not change it, because a faster prover relays no
	// faster.
	relayTime float64
	times     []timing // There is one timing for each job kind.
}

// host describes the CPU of the device's worker, given that the device proves the cells in the stated seconds. The time
// of a GPU says nothing about its CPU, so it is then left out.
func (m *model) host(cells uint64, seconds float64) costmodel.Host {
	host := costmodel.Host{Threads: m.threads, RelayTime: m.relayTime}
	if !scheduler.IsGPU(m.kernels) {
		host.CellTime = 1e9 * seconds / float64(max(cells, 1))
	}
	return host
}

// offer returns the device as its worker would announce it to the scheduler.
func (m *model) offer(id scheduler.DeviceID, jobKinds []jobKind) scheduler.Device {
	d := scheduler.Device{ID: id, Kind: m.kernels, Threads: max(m.threads, 1), MemoryBytes: m.memory, Pauses: !scheduler.IsGPU(m.kernels), Rates: map[string]float64{}}
	for i, s := range jobKinds {
		d.Rates[s.key] = float64(s.cells) / m.times[i].mean
	}
	return d
}

// feedTo returns the seconds until all devices of a group have the traces of a job. The devices relay attached traces
// while they receive them, so the slower of the caller's link and their own links decides.
func (t *timing) feedTo(devices int, j *scheduler.Job, bandwidth float64) float64 {
	if devices > 1 {
		return max(t.feed, float64(j.AttachedBytes)/bandwidth)
	}
	return t.feed
}

// model builds the model of a kind from the recorded devices that it names. A kind that names no recorded device must
// have manually entered times.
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
		memory: cmp.Or(uint64(k.Memory), d.MemoryBytes, math.MaxInt64), kernels: d.Kernels, threads: valueOr(k.Threads, d.Threads),
		splits: valueOr(k.Splits, d.Splits), sharesCores: d.SharesCores,
	}
	if len(d.relayTimes) > 0 {
		o.relayTime = quantile.Of(d.relayTimes, 0.5)
	}
	for _, s := range jobKinds {
		t, known := d.timing(s, others)
		if factor := valueOr(k.Factor, 1); factor != 1 {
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

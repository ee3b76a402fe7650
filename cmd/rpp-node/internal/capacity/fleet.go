package capacity

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/monitor/load"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/scheduler"
)

// Fleet is the content of a file of kinds. For a simulation it describes the devices that exist, and for a plan the
// devices that are available and their prices.
type Fleet struct {
	Kinds  []Kind `toml:"kind"`
	Limits struct {
		QueueJobs  *int             `toml:"queue_jobs"`
		TenantJobs *int             `toml:"tenant_jobs"`
		QueueWait  *config.Duration `toml:"queue_wait"`
		SplitMax   *int             `toml:"split_max"`
	} `toml:"limits"`
}

// Kind describes devices that have the same speed, memory and price.
type Kind struct {
	Name       string          `toml:"name"`
	Count      int             `toml:"count"`
	Min        int             `toml:"min"`
	Max        *int            `toml:"max"`
	Price      float64         `toml:"price"` // The price is for one device and one hour.
	Memory     DeviceMemory    `toml:"memory"`
	Threads    *int            `toml:"threads"` // The threads affect the memory of a participant.
	Splits     *bool           `toml:"splits"`  // It says whether the devices take part in splits.
	ReadyAfter config.Duration `toml:"ready_after"`
	// LossRate is the share of the devices that are taken away in an hour. A replacement is ready after ReplaceAfter.
	LossRate     *float64         `toml:"losses_per_hour"`
	ReplaceAfter *config.Duration `toml:"replace_after"`
	// Like names the recorded kind, worker or device whose times this kind uses. The default is Name.
	Like string `toml:"like"`
	// Factor says how many times faster this kind is than the recorded devices.
	Factor *float64 `toml:"factor"`
	// Time holds manually entered times by family, which replace the recorded times.
	Time map[string]Typed `toml:"time"`
}

// DeviceMemory is the size of a device's memory.
type DeviceMemory config.Bytes

// UnmarshalTOML refuses a number without a unit that is too small to mean bytes.
func (m *DeviceMemory) UnmarshalTOML(value []byte) error {
	const plausibleBytes = 64 << 20
	if err := (*config.Bytes)(m).UnmarshalTOML(value); err != nil {
		return err
	}
	if hasUnit := bytes.ContainsAny(value, "BbKkMmGgTt"); !hasUnit && *m > 0 && *m < plausibleBytes {
		return config.ValueError(value, fmt.Errorf("%d has no unit, so it means %d bytes: add the unit, as in \"24GiB\" or \"512MiB\"", *m, *m))
	}
	return nil
}

// Typed is a manually entered time. A proof takes Fixed + cells / Rate.
type Typed struct {
	Fixed config.Duration `toml:"fixed"`
	Rate  float64         `toml:"cells_per_second"`
}

// most returns the largest number of devices of this kind that a plan may choose.
func (k *Kind) most() int {
	const unlessTold = 64
	return valueOr(k.Max, max(k.Min, unlessTold))
}

// cost returns the price of count devices for one hour. It rounds the price to a millionth, as study.cost does.
func (k *Kind) cost(count int) float64 { return math.Round(k.Price*1e6) * float64(count) / 1e6 }

// valueOr returns the value of an optional setting, or its default.
func valueOr[T any](p *T, otherwise T) T {
	if p == nil {
		return otherwise
	}
	return *p
}

func folded(name string) string { return strings.ToLower(strings.TrimSpace(name)) }

// ReadFleet decodes and validates a file of kinds. Every error that it returns is a *config.Error.
func ReadFleet(b []byte) (*Fleet, error) {
	f := &Fleet{}
	if err := config.Decode(b, f, "docs/reference/planner.md describes the keys"); err != nil {
		return nil, err
	}
	l := f.Limits
	if err := firstWrong("",
		bound{"the number of [[kind]] tables", float64(len(f.Kinds)), 1, kindsMax},
		bound{"limits.queue_jobs", float64(valueOr(l.QueueJobs, 1)), 1, 1e6},
		bound{"limits.tenant_jobs", float64(valueOr(l.TenantJobs, 1)), 1, 1e6},
		bound{"limits.queue_wait in seconds", seconds(valueOr(l.QueueWait, config.Duration(time.Second))), 0.001, proofMax.Seconds()},
		bound{"limits.split_max", float64(valueOr(l.SplitMax, 1)), 1, scheduler.ParticipantsMax},
	); err != nil {
		return nil, err
	}
	for i := range f.Kinds {
		k := &f.Kinds[i]
		k.Name = strings.TrimSpace(k.Name)
		if k.Name == "" {
			return nil, &config.Error{Why: fmt.Sprintf("kind number %d has no name", i+1)}
		}
		at := fmt.Sprintf("kind %s: ", plaintext.Quote(k.Name))
		if slices.ContainsFunc(f.Kinds[:i], func(x Kind) bool { return folded(x.Name) == folded(k.Name) }) {
			return nil, &config.Error{Why: at + "two kinds have the same name"}
		}
		if err := k.check(at); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// check validates the kind. It also converts the families in Time to lower case, because they are looked up by the
// family in a job's key.
func (k *Kind) check(at string) error {
	bounds := []bound{
		{"length of name in bytes", float64(len(k.Name)), 1, 128},
		{"count", float64(k.Count), 0, devicesMax},
		{"min", float64(k.Min), 0, devicesMax},
		{"max", float64(k.most()), float64(k.Min), devicesMax},
		{"threads", float64(valueOr(k.Threads, 1)), 1, 4096},
		{"price", k.Price, 0, 1e9},
		{"factor", valueOr(k.Factor, 1), 0.001, 1e6},
		{"ready_after in seconds", seconds(k.ReadyAfter), 0, load.MaxSpan.Seconds()},
		{"losses_per_hour", valueOr(k.LossRate, 0), 0, 1},
		{"replace_after in seconds", seconds(valueOr(k.ReplaceAfter, 0)), 0, proofMax.Seconds()},
	}
	times := map[string]Typed{}
	for _, name := range slices.Sorted(maps.Keys(k.Time)) {
		t, family := k.Time[name], folded(name)
		if _, err := circuit.ByName(family); err != nil && family != spec.Registered && family != spec.Aggregate {
			return &config.Error{Key: at + "time", Why: plaintext.Cut(err.Error())}
		}
		if _, twice := times[family]; twice || t == (Typed{}) {
			return &config.Error{Key: at + "time." + family, Why: "must be given once, with fixed, cells_per_second or both"}
		}
		times[family], bounds = t, append(bounds, bound{"time." + family + ".cells_per_second", t.Rate, 0, 1e15})
	}
	k.Time = times
	return firstWrong(at, bounds...)
}

func seconds(d config.Duration) float64 { return time.Duration(d).Seconds() }

type bound struct {
	key                string
	value, least, most float64
}

func firstWrong(at string, bounds ...bound) error {
	for _, b := range bounds {
		if !(b.value >= b.least && b.value <= b.most) {
			return &config.Error{Key: at + b.key, Why: fmt.Sprintf("%.10g, but it must be from %.10g to %.10g", b.value, b.least, b.most)}
		}
	}
	return nil
}

// over returns the recorded limits l, with each limit that the file states replaced by the file's value.
func (f *Fleet) over(l load.Limits) load.Limits {
	l.QueueJobs = valueOr(f.Limits.QueueJobs, l.QueueJobs)
	l.TenantJobs = valueOr(f.Limits.TenantJobs, l.TenantJobs)
	l.SplitMax = valueOr(f.Limits.SplitMax, l.SplitMax)
	if f.Limits.QueueWait != nil {
		l.QueueWait = load.Millis(time.Duration(*f.Limits.QueueWait))
	}
	return l
}

// hypothetical reports whether the kind changes the times that it borrows from a recorded device. It then describes
// another machine, so its price does not apply to the recorded device.
func (k *Kind) hypothetical() bool {
	return k.Like != "" && (valueOr(k.Factor, 1) != 1 || len(k.Time) > 0)
}

// price returns the hourly price of a recorded device, or 0 if no kind names it. If several kinds name the device, the
// most specific name wins.
func (f *Fleet) price(d load.Device) (price float64) {
	closest := 0
	for _, k := range f.Kinds {
		if c := closeness(cmp.Or(k.Like, k.Name), d); c > closest && !k.hypothetical() {
			closest, price = c, k.Price
		}
	}
	return price
}

// mismatches explains which recorded devices have no price, and which kinds of the file price no device.
func (f *Fleet) mismatches(m *measured) (notes []string) {
	var unpriced []string
	for _, d := range m.devices {
		if kind := KindOf(d.Device); f.price(d.Device) == 0 && !slices.Contains(unpriced, kind) {
			unpriced = append(unpriced, kind)
		}
	}
	if len(unpriced) > 0 {
		notes = append(notes, fmt.Sprintf("The price file has no price for devices of kind %s, so their cost is left out. Add a [[kind]] with like = %s and a price.",
			strings.Join(unpriced, ", "), plaintext.Quote(unpriced[0])))
	}
	for _, k := range f.Kinds {
		name := cmp.Or(k.Like, k.Name)
		if _, found := m.named(name); !found {
			notes = append(notes, fmt.Sprintf("Kind %s of the price file matches no device: no kind, worker or device %s was recorded (kinds: %s).",
				plaintext.Quote(k.Name), plaintext.Quote(name), m.kindNames()))
		} else if k.hypothetical() && len(unpriced) > 0 {
			notes = append(notes, fmt.Sprintf("Kind %s of the price file has a factor or a manually entered time. It therefore describes another "+
				"machine, and its price applies to no recorded device.", plaintext.Quote(k.Name)))
		}
	}
	return notes
}

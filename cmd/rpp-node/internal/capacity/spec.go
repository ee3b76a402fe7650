package capacity

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/scheduler/costmodel"
)

// costs is shared by all questions, because it caches its analysis of each built-in circuit.
var costs jobplan.BuiltInPlanner

// Generate returns a synthetic load for a text such as "state=40/m, pruning/block-16=1/3s". Each entry gives the rate
// of one key, whose jobs arrive at random moments.
func Generate(text string, span time.Duration, seed uint64) (*load.Recording, error) {
	r, err := emptyLoad(span)
	if err != nil {
		return nil, err
	}
	random := rand.New(rand.NewPCG(seed, 0))
	for stream := range strings.FieldsFuncSeq(strings.Join(strings.Fields(folded(text)), ""), func(c rune) bool { return c == ',' || c == ';' }) {
		key, rate, _ := strings.Cut(stream, "=")
		job, unknown := jobOf(key)
		perSecond, wrong := rateOf(rate)
		if err := cmp.Or(wrong, unknown); err != nil {
			return nil, refuse("%s: %s", plaintext.Quote(stream), plaintext.Cut(err.Error()))
		}
		if err := scatter(r, job, stream, perSecond, random); err != nil {
			return nil, err
		}
	}
	return r, r.Settle()
}

func emptyLoad(span time.Duration) (*load.Recording, error) {
	if span < time.Second || span > load.MaxSpan {
		return nil, refuse("the load lasts %v, but it must last from one second to one year", span)
	}
	return &load.Recording{FromMS: 1, ToMS: 1 + span.Milliseconds()}, nil
}

// scatter adds copies of a job to a load, at random moments. An error quotes the stream, which is the user's text for them.
func scatter(r *load.Recording, job load.Job, stream string, perSecond float64, random *rand.Rand) error {
	span := r.Span()
	count := math.Round(perSecond * span.Seconds())
	if count < 1 || count > float64(load.MaxLines-len(r.Jobs)) {
		return refuse("%s generates %.6g jobs in %v, but the total must be from 1 to %d: change --for", plaintext.Quote(stream), count, span, load.MaxLines)
	}
	for range int(count) {
		job.AtMS = r.FromMS + random.Int64N(max(span.Milliseconds(), 1))
		r.Jobs = append(r.Jobs, job)
	}
	return nil
}

func rateOf(text string) (perSecond float64, err error) {
	count, per, _ := strings.Cut(text, "/")
	n, err := strconv.ParseFloat(count, 64)
	every, wrong := config.ParseDuration(cmp.Or(map[string]string{"s": "1s", "m": "1m", "min": "1m", "h": "1h", "d": "24h"}[per], per))
	if err != nil || wrong != nil || !(n > 0) || every == 0 {
		return 0, errors.New("expected a family and a rate, such as state=40/m or consensus=0.5/s, with a decimal point for fractions")
	}
	return n / every.Seconds(), nil
}

// jobOf returns the job that a leader would create for a submission with this key. The key may end after any of its
// parts, and the missing parts get their defaults.
func jobOf(key string) (load.Job, error) {
	p := jobKind{key: key}.parts()
	f, err := circuit.ByName(p[0])
	if err != nil {
		return load.Job{}, err
	}
	name, version := splitVersion(cmp.Or(p[1], f.Default))
	v, err := f.Variant(name)
	if err == nil && version > 0 && version != int(v.Version) {
		err = fmt.Errorf("this software proves version %d of %s/%s: omit the version", v.Version, f.Name, name)
	}
	if err != nil {
		return load.Job{}, err
	}
	s := &spec.Spec{Family: f.Name, Variant: v.Name, Profile: cmp.Or(p[2], keys.DefaultProfile), Hash: cmp.Or(p[3], keys.DefaultHash)}
	cost, err := costs.Cost(s, 1)
	return load.Job{
		Key: strings.Join([]string{f.Name, v.KeyName(), s.Profile, s.Hash}, "/"), Class: keys.ClassOf(f.Name).String(),
		Cells: cost.Cells, MemoryBytes: uint64(cost.PeakBytes),
	}, err
}

// familySpec names the circuit of a built-in family, without its version.
func (s jobKind) familySpec() *spec.Spec {
	p := s.parts()
	variant, _ := splitVersion(p[1])
	return &spec.Spec{Family: p[0], Variant: variant, Profile: p[2], Hash: p[3]}
}

// familyPlans returns the plans that a leader has for a job of a built-in family. It is nil for any other key.
func familyPlans(s jobKind) costmodel.Plans {
	sp := s.familySpec()
	if jobspec.KindOf(sp).Key != jobspec.DerivedKey {
		return nil
	}
	plans, _ := costs.Plans(sp) // A family that this release does not know keeps its recorded memory.
	return plans
}

// familySplitProfile says how this software splits a job of a built-in family, whichever version of the circuit the key names. It
// is zero for any other key.
func familySplitProfile(s jobKind) load.RecordedSplitProfile {
	split, err := costs.Split(s.familySpec())
	if err != nil {
		return load.RecordedSplitProfile{}
	}
	return SplitProfileOf(split)
}

// SplitProfileOf returns the split profile that a leader would give to the scheduler, in the form of a recording.
func SplitProfileOf(split engine.Split) load.RecordedSplitProfile {
	return load.SplitProfileOf(jobplan.SchedulerSplitProfile(jobplan.SplitProfileOf(split)))
}

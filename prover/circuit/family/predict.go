package family

import (
	"fmt"
	"slices"
	"sync"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

// Predictor says what specs cost, without keys. It keeps a small system for each variant,
// profile and hash that it was asked about, which are few: names that this release does
// not know are not kept. Safe for concurrent use.
type Predictor struct {
	mu    sync.Mutex
	known map[modelName]*model // guarded by mu
}

type modelName struct{ family, variant, profile, hash string }

type model struct {
	sys     *system.System
	variant *circuit.Variant
	bits    float64
}

// Dimensions describes the largest proof of the spec on a device with that many workers. Its Plans are those from which that
// device chooses. The errors wrap circuit.ErrUnknown for names that this release does not know.
func (p *Predictor) Dimensions(s *spec.Spec, workers int) (engine.Dimensions, error) {
	m, err := p.model(s)
	if err != nil {
		return engine.Dimensions{}, err
	}
	return m.dimensions(workers), nil
}

// Cost predicts the most that a proof of the spec takes in normal mode.
func (p *Predictor) Cost(s *spec.Spec, workers int) (engine.Cost, error) {
	m, err := p.model(s)
	if err != nil {
		return engine.Cost{}, err
	}
	c := engine.Cost{Bits: m.bits, PeakBytes: m.dimensions(workers).Footprint(engine.Mode{}).Peak}
	for i, h := range tallest(m.variant.Heights) {
		c.Cells += uint64(m.sys.Circuit.Tables[i].Width) << h
	}
	return c, nil
}

// Split models the split of a proof of the spec.
func (p *Predictor) Split(s *spec.Spec) (engine.Split, error) {
	m, err := p.model(s)
	if err != nil {
		return engine.Split{}, err
	}
	return engine.SplitOf(m.sys, tallest(m.variant.Heights), func(workers, logShards int) engine.ParticipantMemory {
		return m.dimensions(workers).ParticipantMemory(logShards)
	}), nil
}

func (m *model) dimensions(workers int) engine.Dimensions {
	return DimensionsOf(m.sys, m.variant, workers)
}

// DimensionsOf is Predictor.Dimensions for a caller that has the system of a variant.
func DimensionsOf(s *system.System, v *circuit.Variant, workers int) engine.Dimensions {
	return engine.BuiltInDimensions(s, tallest(v.Heights), workers)
}

// tallest returns each table's greatest log height among those that a variant may have.
func tallest(heights [][]int) []int {
	most := slices.Clone(heights[0])
	for _, h := range heights[1:] {
		for i := range most {
			most[i] = max(most[i], h[i])
		}
	}
	return most
}

func (p *Predictor) model(s *spec.Spec) (*model, error) {
	n := modelName{s.Family, s.Variant, s.Profile, s.Hash}
	p.mu.Lock()
	m := p.known[n]
	p.mu.Unlock()
	if m != nil {
		return m, nil
	}
	m, err := newModel(n)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known == nil {
		p.known = map[modelName]*model{}
	}
	p.known[n] = m
	return m, nil
}

func newModel(n modelName) (*model, error) {
	fam, err := circuit.ByName(n.family)
	if err != nil {
		return nil, err
	}
	v, err := fam.Variant(n.variant)
	if err != nil {
		return nil, err
	}
	profile, err := soundness.ProfileByName(n.profile)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", circuit.ErrUnknown, err)
	}
	hash, ok := merkle.KindByName(n.hash)
	if !ok {
		return nil, fmt.Errorf("%w: hash %q", circuit.ErrUnknown, n.hash)
	}
	sys, err := derive.Check(v, profile, hash)
	if err != nil {
		return nil, err
	}
	m := &model{sys: sys, variant: v}
	for i, h := range v.Heights {
		r, err := key.Analyse(sys, h)
		if err != nil {
			return nil, err
		}
		if bits := r.Proven().Bits(); i == 0 || bits < m.bits {
			m.bits = bits
		}
	}
	return m, nil
}

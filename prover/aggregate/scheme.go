package aggregate

import (
	"fmt"
	"sync"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

// The names under which the machine's seeds are derived.
const (
	machineFamily  = "aggregate"
	machineVariant = "machine"
	machineVersion = 1
)

// released is the scheme of all aggregates. It must never change, because adopt verifies the nodes
// of earlier releases with it.
var released = &scheme{
	leafProfile: soundness.Profile{Name: "production", Degree: 5, LogBlowup: 2, NumQueries: 92, QueryPoWBits: 20, MaxLogArity: 3},
	// The profile of the leaves, with a final polynomial that saves two folds. A join then fits the
	// table that it verifies.
	inner: newLayer(soundness.Profile{Name: "recursion", Degree: 5, LogBlowup: 2, NumQueries: 92, QueryPoWBits: 20, MaxLogArity: 3, LogFinalPolyLen: 5}, merkle.Poseidon2, 14),
	sealed: map[merkle.Kind]*layer{
		merkle.Poseidon2: newLayer(soundness.Profile{Name: "sealed", Degree: 5, LogBlowup: 4, NumQueries: 45, QueryPoWBits: 20, MaxLogArity: 3, LogFinalPolyLen: 7}, merkle.Poseidon2, 13),
		// Keccak digests have a longer encoding. With 45 queries, half of these seals would exceed 270 KB.
		merkle.Keccak: newLayer(soundness.Profile{Name: "sealed-keccak", Degree: 5, LogBlowup: 4, NumQueries: 43, QueryPoWBits: 24, MaxLogArity: 3, LogFinalPolyLen: 7}, merkle.Keccak, 13),
	},
}

// scheme holds the parameters of the leaves and of the machine. Tests have a smaller scheme.
type scheme struct {
	leafProfile soundness.Profile
	inner       *layer // of lifts, joins and adopts
	sealed      map[merkle.Kind]*layer
	leafKeys    memo[*leafKey] // by the name of the lift
}

// layer is the machine with one choice of parameters.
type layer struct {
	logRows int
	// system has preprocessed columns of zeros and no commitment. A program supplies both.
	system func() *system.System
}

func newLayer(p soundness.Profile, hash merkle.Kind, logRows int) *layer {
	return &layer{logRows, sync.OnceValue(func() *system.System {
		s, err := system.New(machine.Circuit(make([]field.Elem, machine.PrepWidth<<logRows)), machine.Ext, hash, key.Params(p), nil)
		if err != nil {
			panic(err) // the machine and its parameters are constants
		}
		// The seed is that of a key without a program, or else a join would have to contain its own
		// digest. The transcript absorbs the program's commitment anyway.
		bare := key.Describe(machineFamily, machineVariant, machineVersion, withColumns(s, nil), p, [][]int{{logRows}})
		s.Seed = key.Seed(base, machineFamily, bare.Fingerprint(), p, hash, circuit.AnyChain)
		return s
	})}
}

// withColumns returns a copy of the machine's system that has other preprocessed columns.
func withColumns(s *system.System, columns []field.Elem) *system.System {
	own, c := *s, *s.Circuit
	c.Tables = []air.Table{c.Tables[0]}
	c.Tables[0].Prep, own.Circuit = columns, &c
	return &own
}

// load returns the layer's system with a program, but without its commitment.
func (l *layer) load(p *program.Program) (*system.System, error) {
	columns, err := p.Code.Columns(l.logRows)
	if err != nil {
		return nil, err
	}
	return withColumns(l.system(), columns), nil
}

// layerOf returns the layer on which a program runs.
func (s *scheme) layerOf(l *listing) *layer {
	for hash, sealed := range s.sealed {
		if l.Name == sealName(hash) {
			return sealed
		}
	}
	return s.inner
}

// compile records a program.
func (s *scheme) compile(l *listing) (*program.Program, error) {
	c := compiler{program.NewBuilder()}
	switch {
	case l.Leaf != nil:
		k, err := s.leafKey(l)
		if err != nil {
			return nil, err
		}
		return c.lift(k)
	case l.Name == Join.String():
		return c.join(s.inner)
	case l.Name == Adopt.String():
		return c.adopt(s.inner)
	}
	return c.seal(s.inner)
}

// leafKey is the verifying key of the leaves that one lift takes.
type leafKey struct {
	variant     *circuit.Variant
	heights     []int
	system      *system.System // with the preprocessed commitment, but without a seed
	fingerprint key.Digest
}

// leafKey derives the key of a lift's leaves.
func (s *scheme) leafKey(l *listing) (*leafKey, error) {
	return s.leafKeys.get(l.Name, func() (*leafKey, error) {
		v, err := l.Leaf.find()
		if err != nil {
			return nil, err
		}
		if len(v.Heights) != 1 {
			return nil, fmt.Errorf("%s allows %d lists of heights, but a lift has one", l.Name, len(v.Heights))
		}
		sys, err := derive.Check(v, s.leafProfile, merkle.Poseidon2)
		if err != nil {
			return nil, err
		}
		vk := key.Own(v.Family, v.Name, v.Version, sys, s.leafProfile, v.Heights, device.NewCPU(1))
		return &leafKey{v, v.Heights[0], sys, vk.Fingerprint()}, nil
	})
}

// memo computes the value for each name once, however many goroutines ask for it.
type memo[T any] struct {
	mu    sync.Mutex
	known map[string]func() (T, error)
}

func (m *memo[T]) get(name string, compute func() (T, error)) (T, error) {
	m.mu.Lock()
	if m.known == nil {
		m.known = map[string]func() (T, error){}
	}
	if m.known[name] == nil {
		m.known[name] = sync.OnceValues(compute)
	}
	once := m.known[name]
	m.mu.Unlock()
	return once()
}

// forget lets the next call of get compute the value again.
func (m *memo[T]) forget(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.known, name)
}

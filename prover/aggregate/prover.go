package aggregate

import (
	"fmt"
	"slices"
	"sync"

	"rpp-node/prover/aggregate/internal/check"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// Kind is a kind of node.
type Kind uint8

// The kinds. A lift has one proof file of a family as its child, a join has two nodes, and the
// others have one node.
const (
	Lift Kind = iota + 1
	Join
	Adopt
	Seal
)

func (k Kind) String() string {
	if k < Lift || k > Seal {
		return fmt.Sprintf("kind %d", uint8(k))
	}
	return [...]string{Lift: "lift", Join: "join", Adopt: "adopt", Seal: "seal"}[k]
}

// Witness is all that decides a node, beside its set and its children.
type Witness struct {
	Kind Kind
	// Loose makes a lift leave its leaf out of the chain of its family.
	Loose bool
	// Hash is the hash of a seal's Merkle trees: merkle.Poseidon2 or merkle.Keccak.
	Hash merkle.Kind
}

// Prover makes the nodes of one set. It compiles each program when it is first needed, and keeps its
// proving key, which takes about 50 MiB, or 70 MiB for a seal.
type Prover struct {
	// MemoryLimit keeps the process below this many bytes, or is 0 for no limit. A prover with a limit makes one node at a time.
	// If a node does not fit, the prover releases the keys of other programs, and then switches to frugal mode. If that
	// does not suffice, the error is a *engine.MemoryError. Set the limit before the first node.
	MemoryLimit int64
	// OtherBytes is the part of MemoryLimit that the caller needs, for example for the inputs.
	OtherBytes int64

	set      *Set
	programs memo[*loaded] // by name
	limited  sync.Mutex    // held while a node is made under a limit

	mu   sync.Mutex
	held map[string]*loaded // guarded by mu; the programs whose keys must be released
}

// loaded is a program with its proving key.
type loaded struct {
	*program.Program
	key     *stark.Key
	logRows int
}

// NewProver returns a prover for a set. The caller calls Release after the last node.
func NewProver(s *Set) *Prover { return &Prover{set: s, held: map[string]*loaded{}} }

// Release gives back what the keys hold outside the Go heap. The prover must not be used again.
func (p *Prover) Release() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.held {
		l.key.Release()
	}
	clear(p.held)
}

// Prove makes one node from the files of its children. It verifies the children first, and an error
// that a child causes wraps a *bundle.ChildError. The options do not change the result. Of them,
// Prove reads Device, Accelerator, Plan, Frugal, Begin and Stop.
func (p *Prover) Prove(w Witness, children [][]byte, o stark.Options) (*File, error) {
	if o.Device == nil {
		o.Device = new(device.CPU)
	}
	t, err := p.set.prepare(w, children)
	if err != nil {
		return nil, err
	}
	want := engine.Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil}
	if p.MemoryLimit != 0 {
		p.limited.Lock()
		defer p.limited.Unlock()
		if err := p.freeMemoryFor(t.program, o.Device.Workers(), want); err != nil {
			return nil, err
		}
	}
	l, err := p.load(t.program, o.Device)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrProgram, t.program.Name, err)
	}
	run, err := l.run(t)
	if err != nil {
		return nil, err
	}
	job := l.job(run, o.Device)
	job.OtherBytes += p.OtherBytes
	if p.MemoryLimit == 0 { // Nodes may then be made concurrently, so none may change the process's memory settings.
		job.Plan = &engine.ProvingPlan{Mode: want}
	}
	proof, err := job.Prove(engine.Options{
		Device: o.Device, Accelerator: o.Accelerator, Plan: o.Plan, Frugal: o.Frugal, Begin: o.Begin, Stop: o.Stop, MemoryLimit: p.MemoryLimit,
	})
	if err != nil {
		return nil, err
	}
	return &File{ChainID: p.set.chainID, Program: t.program.Name, Record: t.record, Proof: proof}, nil
}

func (p *Prover) load(l *listing, dev device.Device) (*loaded, error) {
	return p.programs.get(l.Name, func() (*loaded, error) {
		code, err := p.set.scheme.compile(l)
		if err != nil {
			return nil, err
		}
		made, err := p.set.scheme.layerOf(l).commit(code, dev)
		if err != nil {
			return nil, err
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.held[l.Name] = made
		if !slices.Equal(made.key.Sys.PrepCap, l.cap()) {
			return nil, fmt.Errorf("the program does not have the commitment that the catalog lists")
		}
		return made, nil
	})
}

// commit makes the proving key of a program.
func (l *layer) commit(p *program.Program, dev device.Device) (*loaded, error) {
	s, err := l.load(p)
	if err != nil {
		return nil, err
	}
	return &loaded{p, stark.NewKey(s, dev), l.logRows}, nil
}

// run runs the program on a task. The native verifier has accepted the task's children, so an error is a defect.
func (l *loaded) run(t *task) (*program.Run, error) {
	run, err := l.Run(&t.input)
	if err != nil {
		return nil, fmt.Errorf("%w: %s refuses children that the verifier accepts: %v", ErrProgram, t.program.Name, err)
	}
	if run.Public != t.record.Digest() {
		return nil, fmt.Errorf("%w: %s computes another record", ErrProgram, t.program.Name)
	}
	return run, nil
}

// job describes the proof of a run. The run has succeeded, so its rows need no diagnosis.
func (l *loaded) job(run *program.Run, dev device.Device) *engine.Job {
	traces := func(engine.Mode) (*stark.Witness, error) { return l.witness(run, dev), nil }
	return &engine.Job{
		Key: &engine.Key{Key: l.key}, Policy: engine.BuiltIn, OtherBytes: nodeBytes,
		Statement: &verifier.Statement{LogHeights: []int{l.logRows}}, Traces: engine.GeneratedTraces(traces),
	}
}

// bytes is about the memory that the program and its key hold.
func (l *loaded) bytes() int64 { return engine.KeyBytes(l.key.Sys) + programBytes }

// witness returns a new copy of the trace of a run.
func (l *loaded) witness(run *program.Run, dev device.Device) *stark.Witness {
	trace := l.Code.Trace(run.Memory, l.logRows, dev.For)
	return &stark.Witness{Traces: []matrix.Matrix{trace}, Publics: [][]field.Elem{run.Public[:]}}
}

// task is a node that is ready to run.
type task struct {
	program *listing
	input   input
	record  Record
}

// prepare verifies the children of a node, and works out its record and its input.
func (s *Set) prepare(w Witness, children [][]byte) (*task, error) {
	name, want := w.Kind.String(), 1
	switch w.Kind {
	case Join:
		want = 2
	case Seal:
		name = sealName(w.Hash)
	}
	t := &task{program: s.named(name), input: input{set: s.Root()}}
	if t.program == nil && w.Kind != Lift || len(children) != want {
		return nil, fmt.Errorf("%w: there is no program %s that takes %d children", ErrInput, name, len(children))
	}
	for i, child := range children {
		add := s.addNode
		if w.Kind == Lift {
			add = s.addLeaf
		}
		if err := add(t, w, child); err != nil {
			return nil, &bundle.ChildError{Child: i + 1, Err: err}
		}
	}
	return t, nil
}

func (s *Set) addLeaf(t *task, w Witness, file []byte) error {
	f, err := container.Decode(file)
	if err != nil {
		return err
	}
	if t.program, t.record, err = s.leafRecord(f, w.Loose); err != nil {
		return err
	}
	proof, err := s.verifiedLeaf(t.program, f)
	t.input.leaf = leafInput{
		seed: Digest(s.seed(t.program.Leaf)), chainID: s.chainID, at: s.membership(s.leafEntry(t.program.Leaf)),
		linked: !w.Loose, publics: slices.Concat(f.Publics...), proof: proof,
	}
	return err
}

func (s *Set) addNode(t *task, w Witness, file []byte) error {
	v, err := s.VerifyNode(file)
	if err != nil {
		return err
	}
	own, l, err := s.locateChild(v.File)
	switch {
	case err != nil:
		return err
	case w.Kind == Adopt && own == s:
		return fmt.Errorf("%w: it already belongs to the current set, so it cannot be adopted", ErrInput)
	case w.Kind == Adopt:
		t.input.earlier, t.input.earlierAt = own.Root(), s.membership(tagEarlier.hash(own.Root()))
	case own != s:
		return fmt.Errorf("%w: it belongs to an earlier set, so it must be adopted first", ErrInput)
	}
	if len(t.input.children) == 0 {
		t.record = v.Record
		t.record.Set = s.Root()
	} else if t.record, err = t.record.join(v.Record); err != nil {
		return err
	}
	child, err := own.childInput(l, v.File)
	t.input.children = append(t.input.children, child)
	return err
}

// locateChild is locate for a node that is to become a child.
func (s *Set) locateChild(f *File) (*Set, *listing, error) {
	if f.Sealed() {
		return nil, nil, fmt.Errorf("%w: it is sealed; use the aggregate from which the seal was made", ErrInput)
	}
	return s.locate(f)
}

func (s *Set) childInput(l *listing, f *File) (childInput, error) {
	proof, err := s.system(l).Codec().Decode(f.Proof, codec.MaxProofBytes)
	return childInput{check.BlockOf(l.cap()[0]), s.membership(programEntry(l)), f.blocks(), proof}, err
}

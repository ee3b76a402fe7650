//width:both

package steps

import (
	"bytes"
	"net"
	"slices"
	"sync"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// order is a user's circuit with a witness.
type order struct {
	Key       *engine.Key
	Statement *verifier.Statement
	Traces    definition.TraceFile
	// TracesInMemory, if set, holds the same file, which the participants of a split then borrow.
	TracesInMemory []byte
	Seed           *[mask.SeedBytes]byte
}

func newOrder(t testing.TB, s *system.System, st *verifier.Statement, traces []byte) order {
	s.Accepted = weakness.Of(weakness.ShortSalt, weakness.RevealedBus)
	key, err := engine.NewKey(s, cpu)
	must(t, err)
	t.Cleanup(key.Release)
	file := definition.TraceFile{Data: bytes.NewReader(traces), Size: int64(len(traces))}
	return order{Key: key, Statement: st, Traces: file, Seed: &[mask.SeedBytes]byte{7}}
}

// tenantJob returns the job of a worker's device. The group may be nil.
func (o order) tenantJob(g *engine.Group) *engine.Job {
	file := engine.FileTraces{Source: o.Traces, Sys: o.Key.Sys, LogHeights: o.Statement.LogHeights, Each: cpu.For, Bytes: o.TracesInMemory}
	return &engine.Job{Key: o.Key, Policy: engine.Tenant, Statement: o.Statement, Traces: file.SharedWith(g), Seed: o.Seed}
}

// proveTraces proves on the user's machine, with the accelerator of the options if there is one. It uses the traces up.
func (o order) proveTraces(traces []matrix.Matrix, options engine.Options) ([]byte, error) {
	plan := &engine.ProvingPlan{Mode: engine.Mode{GPU: options.Accelerator != nil}}
	job := engine.Job{Key: o.Key, Policy: engine.Local, Statement: o.Statement, Traces: engine.NewOwnedTraces(traces), Seed: o.Seed, Plan: plan}
	defer job.Traces.Release()
	return job.Prove(options)
}

// inCluster proves as a worker's device does, and locally as the Rust crate's engine does.
func (o order) inCluster(a shard.Accelerator) ([]byte, error) {
	options := optionsWith(a)
	options.KeepMemory = true
	return o.tenantJob(nil).Prove(options)
}

func (o order) locally(a shard.Accelerator) ([]byte, error) {
	traces, err := o.Traces.Read(o.Key.Sys, o.Statement.LogHeights, cpu.For)
	if err != nil {
		return nil, err
	}
	return o.proveTraces(traces, optionsWith(a))
}

// same checks that both modes give the CPU's proof on the device, and returns that proof.
func (o order) same(t *testing.T, d *Device) []byte {
	t.Helper()
	want, err := o.locally(nil)
	must(t, err)
	for mode, prove := range map[string]func(shard.Accelerator) ([]byte, error){"in a cluster": o.inCluster, "locally": o.locally} {
		if got, err := prove(d); !bytes.Equal(got, want) {
			t.Errorf("%s, the proof differs from that of the CPU: %v", mode, err)
		}
	}
	return want
}

// scene is a circuit with a valid witness, which a test may change before it calls order. Column 0 is a
// preprocessed column times a periodic column, and the other columns repeat it.
type scene struct {
	x        *field.Ext
	hash     merkle.Kind
	fri      fri.Params
	protocol system.Protocol
	table    *air.Builder
	period   []field.Elem
	trace    matrix.Matrix
	logRows  int
}

func newScene(x *field.Ext, logRows, width int, lookups bool) *scene {
	f := x.Base
	sc := &scene{
		x: x, hash: merkle.Keccak, fri: fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 5, QueryPoWBits: 4},
		protocol: system.Protocol{Format: system.Format08, Challenger: challenger.Keccak256},
		table:    air.NewBuilder(f, "products", width, 0), period: f.Powers(f.FromUint(3), f.FromUint(5), 4),
		trace: matrix.New(1<<logRows, width), logRows: logRows,
	}
	prep, b := f.Powers(f.One(), f.Generator(), 1<<logRows), sc.table
	for r, v := range prep {
		copy(sc.trace.Row(r), slices.Repeat([]field.Elem{f.Mul(v, sc.period[r%len(sc.period)])}, width))
	}
	b.SetPreprocessed(1, prep)
	b.AssertEqual(b.Main(0), b.Prep(0).Mul(b.NewPeriodic()))
	if lookups {
		b.Send("bus", b.Const(1), 1, b.Main(0))
		b.Provide("bus", b.Const(1), b.Main(1))
	}
	return sc
}

func (sc *scene) order(t testing.TB) order {
	rules := lookup.Rules{LogHeight: sc.logRows, Periods: []int{len(sc.period)}, Hiding: sc.protocol.Hiding != system.Hiding{}}
	c := lookup.Pack(&air.Circuit{Field: sc.x.Base, Tables: []air.Table{sc.table.Table()}}, []lookup.Rules{rules})
	s, err := system.NewCustom(c, sc.x, sc.hash, sc.fri, sc.protocol)
	must(t, err)
	s.PrepSalts = system.Salts{make([]field.Elem, s.PrepSaltElements(0))}
	var traces bytes.Buffer
	must(t, definition.WriteTraces(&traces, []matrix.Matrix{sc.trace}))
	st := &verifier.Statement{LogHeights: []int{sc.logRows}, Publics: [][]field.Elem{nil}, Periodic: air.Periodic{{sc.period}}}
	return newOrder(t, s, st, traces.Bytes())
}

// team is a group in which the participant at one place has the GPU.
type team struct {
	size, place, logShards int
	even                   bool
}

// inGroup proves with participants that borrow the traces.
func (o order) inGroup(t *testing.T, d *Device, g team) ([]byte, error) {
	options := make([]engine.Options, g.size)
	for i := range options {
		if options[i] = optionsWith(nil); i == g.place {
			options[i] = optionsWith(d)
		}
		options[i].Group = &engine.Group{State: new(engine.StateHolder)}
		options[i].Plan.LogShards, options[i].Plan.Even = g.logShards, g.even
	}
	group := options[0].Group
	defer group.State.Release()
	var helping sync.WaitGroup
	defer helping.Wait()
	for _, of := range options[1:] {
		here, there := net.Pipe()
		defer here.Close()
		group.Helpers = append(group.Helpers, &split.Peer{Stream: here})
		helping.Go(func() {
			defer of.Group.State.Release()
			if err := o.tenantJob(of.Group).Help(there, of); err != nil {
				t.Errorf("a helper: %v", err)
			}
		})
	}
	return o.tenantJob(group).Prove(options[0])
}

// sceneOf returns a hiding scene with lookups, and with the extension and the hashes of a scheme.
func sceneOf(s Scheme, width int) *scene {
	sc := newScene(field.ChallengeExt(s.base(), s.Degree), 6, width, true)
	sc.hash, sc.protocol.Challenger = s.Hash, s.Challenger
	sc.protocol.Hiding = system.Hiding{RandomCodewords: s.Degree, Salt: 4, FoldSalt: 4}
	return sc
}

// steepen gives the quotient more chunks than the blow-up.
func (sc *scene) steepen() {
	sc.fri.LogBlowup = 1
	sc.table.AssertEqual(sc.table.Main(0).Square().Square(), sc.table.Main(1).Square().Square())
}

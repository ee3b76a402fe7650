package device

import (
	"bytes"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

const (
	goldenFolder = "../../../prover/definition/testdata/"
	// withValues is a golden case that has preprocessed columns.
	withValues = "07-batch-koalabear5-poseidon2"
)

// circuitJob is a golden case of package definition, whose proof Plonky3 has made.
type circuitJob struct {
	sys                      *system.System
	statement, traces, proof []byte
}

func goldenJob(t *testing.T, name string) *circuitJob {
	t.Helper()
	read := func(extension string) []byte {
		b, err := os.ReadFile(goldenFolder + name + extension)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	s, err := definition.Decode(read(".circuit"))
	if err != nil {
		t.Fatal(err)
	}
	return &circuitJob{s, read(".statement"), read(".traces"), read(".proof")}
}

func (j *circuitJob) load() *LoadCircuit {
	return &LoadCircuit{Fingerprint: definition.Fingerprint(j.sys), Body: definition.EncodeBody(j.sys), Values: definition.EncodeValues(j.sys)}
}

func (j *circuitJob) task(t *testing.T, role Role, links uint8) *Task {
	t.Helper()
	witness := registered.EncodeWitness(j.statement, j.traces)
	sp, _, err := registered.Prepare(j.sys, "acme", witness)
	if err != nil {
		t.Fatal(err)
	}
	return &Task{ID: 1, Spec: sp.Encode(), Witness: witness, Role: role, LinkCount: links}
}

func (j *circuitJob) check(t *testing.T, answer Message) {
	t.Helper()
	proved, ok := answer.(*Proved)
	if !ok {
		t.Fatalf("%+v, want a proof", answer)
	}
	if f, err := container.Decode(proved.File); err != nil || !bytes.Equal(f.Proof, j.proof) || !bytes.Equal(f.Statement, j.statement) {
		t.Errorf("the file does not have the statement and Plonky3's proof (%v)", err)
	}
}

func (p *peer) hold(t *testing.T, load Message) []KeyID {
	t.Helper()
	m := p.ask(t, load)
	h, ok := m.(*Held)
	if !ok {
		t.Fatalf("%+v, want the held keys", m)
	}
	return h.Keys
}

// relay passes a device's pieces on to another, until the device answers its task.
func (p *peer) relay(to *peer, answer chan<- Message) {
	for {
		m, err := Read(p.out)
		if err != nil {
			m = &Failed{Reason: err.Error()}
		}
		switch {
		case m.kind() == KindPiece:
			_ = Write(to.in, m) // the answers show a failure
		case m.kind() != KindJournal && !isNotice(m):
			answer <- m
			return
		}
	}
}

func TestRegisteredProofsEqualPlonky3s(t *testing.T) {
	paths, _ := filepath.Glob(goldenFolder + "*.circuit")
	if len(paths) == 0 {
		t.Fatal("there are no golden definitions")
	}
	coordinator, helper := serve(t, Options{}), serve(t, Options{})
	for _, path := range paths {
		j := goldenJob(t, strings.TrimSuffix(filepath.Base(path), ".circuit"))
		coordinator.hold(t, j.load())
		helper.hold(t, j.load())
		j.check(t, coordinator.ask(t, j.task(t, Whole, 0)))

		if err := Write(helper.in, j.task(t, Helps, 1)); err != nil {
			t.Fatal(err)
		}
		if err := Write(coordinator.in, j.task(t, Coordinates, 1)); err != nil {
			t.Fatal(err)
		}
		coordinated, helped := make(chan Message, 1), make(chan Message, 1)
		go coordinator.relay(helper, coordinated)
		go helper.relay(coordinator, helped)
		j.check(t, <-coordinated)
		// A helper that is late is dropped, which is no fault.
		if f, failed := (<-helped).(*Failed); failed && f.Outcome != Orphaned {
			t.Errorf("%s: the helper: %+v", path, f)
		}
	}
}

func wantFailure(t *testing.T, m Message, outcome Outcome, code fault.Code, words string) {
	t.Helper()
	if f, ok := m.(*Failed); !ok || f.Outcome != outcome || f.Code != string(code) || !strings.Contains(f.Reason, words) {
		t.Errorf("%+v, want %s with %q", m, outcome, words)
	}
}

// decliningGPU is a GPU device that leaves every job to its CPU.
type decliningGPU struct {
	usercircuit.Accelerator
	offered atomic.Int32
}

func (*decliningGPU) Kind() string         { return "cuda:0" }
func (*decliningGPU) Tally() (int, string) { return 0, "" }
func (*decliningGPU) Trim()                {}
func (*decliningGPU) Wipe()                {}

func (g *decliningGPU) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	g.offered.Add(1)
	return g.Accelerator.Take(j, traces)
}

func (*decliningGPU) Solve(challenger.Puzzle, *system.System, int, uint32, uint32) (uint32, error) {
	return 0, errors.ErrUnsupported
}

func TestDeviceOffersItsGPUOnlySupportedCircuits(t *testing.T) {
	design := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 1, LogArity: 1, Queries: 4,
		Tables: []shapetest.Table{{LogRows: 1, Free: capability.MaxColumns, Derived: 1, Terms: 1, Degree: 2}},
	}
	oversize := &circuitJob{sys: design.System(t)}
	key := must(engine.NewKey(oversize.sys, device.NewCPU(1)))
	defer key.Release()
	traces := design.Traces(rand.New(rand.NewPCG(1, 2)))
	var file bytes.Buffer
	if err := definition.WriteTraces(&file, traces); err != nil {
		t.Fatal(err)
	}
	oversize.statement, oversize.traces = definition.EncodeStatement(design.Statement()), file.Bytes()
	job := engine.Job{Key: key, Policy: engine.Local, Statement: design.Statement(), Traces: engine.LentTraces(traces)}
	oversize.proof = must(job.Prove(engine.Options{}))

	for j, offers := range map[*circuitJob]int32{goldenJob(t, withValues): 1, goldenJob(t, "07-batch-koalabear-keccak"): 1, oversize: 0} {
		gpu := &decliningGPU{Accelerator: usercircuit.Refusal(errors.New("declined"))}
		wantProvedOnCPU(t, j, gpu)
		if n := gpu.offered.Load(); n != offers {
			t.Errorf("a circuit that needs %#x was offered %d times, want %d", capability.Needs(j.sys), n, offers)
		}
	}
}

func wantProvedOnCPU(t *testing.T, j *circuitJob, gpu GPU) {
	p := serve(t, Options{GPU: gpu})
	p.hold(t, j.load())
	if w, ok := p.ask(t, j.task(t, Whole, 0)).(*GPUWork); !ok || w.Tasks != 0 || w.Failure != "" {
		t.Fatalf("%+v, want that the GPU has neither worked nor failed", w)
	}
	j.check(t, p.read(t))
}

func TestTenantFaultsLeaveTheDeviceWorking(t *testing.T) {
	j, p := goldenJob(t, withValues), serve(t, Options{})
	l := j.load()
	clear(l.Values)
	wantFailure(t, p.ask(t, l), InvalidWitness, fault.CodeInvalidWitness, "do not match the preprocessed commitment")
	l.Fingerprint[0]++ // the worker's fault
	wantFailure(t, p.ask(t, l), Unavailable, fault.CodeKeyMissing, "but requested")

	p.hold(t, j.load())
	for words, word := range map[string]string{"row ": "\x07\x00\x00\x01", "not below the modulus": "\xff\xff\xff\xff"} {
		broken := *j
		broken.traces = bytes.Clone(j.traces)
		copy(broken.traces[len(j.traces)-64:], strings.Repeat(word, 16))
		wantFailure(t, p.ask(t, broken.task(t, Whole, 0)), InvalidWitness, fault.CodeInvalidWitness, words)
	}
	j.check(t, p.ask(t, j.task(t, Whole, 0)))
}

func TestRegisteredJobsKeepToTheMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(math.MaxInt64)
	j := goldenJob(t, withValues)
	wantFailure(t, serve(t, Options{MemoryLimit: 8 << 20}).ask(t, j.load()), Declined, fault.CodeNoDevice, "but the limit is 8 MiB")

	p := serve(t, Options{MemoryLimit: 48 << 20})
	p.hold(t, j.load())
	other := goldenJob(t, "07-uni-babybear-poseidon2")
	if keys := p.hold(t, other.load()); len(keys) != 2 {
		t.Fatalf("%d keys are held, want 2", len(keys))
	}
	wantFailure(t, p.ask(t, j.task(t, Whole, 0)), Declined, fault.CodeNoDevice, "but the limit is 48 MiB")
	wantFailure(t, p.ask(t, other.task(t, Whole, 0)), Unavailable, fault.CodeKeyMissing, "no such key")
}

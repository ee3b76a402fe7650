package child

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

// circuitTask returns a task of a registered circuit with preprocessed columns, and Plonky3's proof of it.
func circuitTask(t *testing.T) (*worker.Task, []byte) {
	t.Helper()
	return goldenTask(t, "07-batch-koalabear5-poseidon2")
}

func goldenTask(t *testing.T, name string) (*worker.Task, []byte) {
	t.Helper()
	read := func(extension string) []byte {
		b, err := os.ReadFile("../../../prover/definition/testdata/" + name + extension)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	s, err := definition.Decode(read(".circuit"))
	if err != nil {
		t.Fatal(err)
	}
	return registeredTask(t, s, read(".statement"), read(".traces")), read(".proof")
}

func registeredTask(t *testing.T, s *system.System, statement, traces []byte) *worker.Task {
	t.Helper()
	var err error
	task := &worker.Task{Key: definition.EncodeBody(s), Values: definition.EncodeValues(s), Witness: registered.EncodeWitness(statement, traces)}
	task.ValuesDigest = blake3.Sum256(task.Values)
	if task.Spec, _, err = registered.Prepare(s, "acme", task.Witness); err != nil {
		t.Fatal(err)
	}
	return task
}

func (r *rig) proveCircuit(t *testing.T, task *worker.Task, want []byte) {
	t.Helper()
	result, err := r.Run(t.Context(), task, nil)
	if err != nil {
		t.Fatal(err)
	}
	if f, err := container.Decode(result.ProofFile); err != nil || !bytes.Equal(f.Proof, want) {
		t.Errorf("the proof differs from Plonky3's (%v)", err)
	}
}

// If a held key served a registration with false values, that tenant would get proofs about another
// tenant's values, and a device that refuses the same job would be accused.
func TestFalseValuesDoNotUseAHeldKey(t *testing.T) {
	r := open(t, nil)
	task, want := circuitTask(t)
	r.proveCircuit(t, task, want)
	pid := r.pid.Load()

	forged := *task
	forged.Values = make([]byte, len(task.Values))
	forged.ValuesDigest = blake3.Sum256(forged.Values)
	_, err := r.Run(t.Context(), &forged, nil)
	if e, ok := errors.AsType[*device.Error](err); !ok || e.Outcome != device.InvalidWitness {
		t.Errorf("%v, want an invalid witness", err)
	}
	r.proveCircuit(t, task, want)
	if r.pid.Load() != pid {
		t.Error("the false values ended the device's process")
	}
}

func TestEvictedKeyIsLoadedAgain(t *testing.T) {
	r := open(t, nil)
	task, want := circuitTask(t)
	// This is the worker's view if it has sent the task before it heard that the key was evicted.
	r.current.loadedKeys = []device.KeyID{keyIDOf(task)}
	r.current.keyValues = map[device.KeyID]valuesID{keyIDOf(task): valuesIDOf(task)}
	r.proveCircuit(t, task, want)
}

func TestKeyCountsAsProgress(t *testing.T) {
	r := open(t, func(o *Options) { o.Env = append(o.Env, pulseVariable+"=1ms") })
	s := shapetest.Copy{LogRows: 14, Width: 1, PrepWidth: 64, LogBlowup: 4}.System(t)
	s.PrepCap = make([]merkle.Digest, 1<<s.FRI.CapHeight) // The device finds out only at the end of the key.
	task, _ := circuitTask(t)
	task.Key, task.Values = definition.EncodeBody(s), definition.EncodeValues(s)
	task.Spec.Fingerprint = blake3.Sum256(task.Key)
	var shares []uint32
	var steps uint64
	task.KeyProgress = func(done, _ uint32) { shares = append(shares, done) }
	task.Progress = func(m device.Progress) { steps = m.StepCount }
	p, clock := r.current, newTaskClock(&r.pauseClock, task)
	answer, err := r.runTask(t.Context(), p, task, nil, clock)
	if f, ok := answer.(*device.Failed); !ok || f.Outcome != device.InvalidWitness {
		t.Fatalf("the answer is %v (%v)", answer, err)
	}
	if len(shares) < 2 || !slices.IsSorted(shares) || shares[len(shares)-1] != 1e6 || steps == 0 || clock.lastProgress.Load() == 0 {
		t.Errorf("the shares are %v, with %d steps, and the last progress was after %d ns", shares, steps, clock.lastProgress.Load())
	}
}

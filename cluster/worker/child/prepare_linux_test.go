package child

import (
	"bytes"
	"errors"
	"sync"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/shapetest"
)

func withPlentyOfMemory(o *Options) { o.Env = append(o.Env, limitVariable+"=4294967296") }

// attachedTask returns the whole task of a circuit's files.
func attachedTask(t *testing.T, files func(testing.TB) (circuit, statement, traces []byte)) *worker.Task {
	circuit, statement, traces := files(t)
	c, err := usercircuit.File(circuit)
	if err == nil && c.LacksCommitment() {
		err = c.CommitValues(new(custom.CPU), 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	pieces, err := c.WitnessPieces(statement, traces, shapetest.Seed(1))
	if err != nil {
		t.Fatal(err)
	}
	task := &worker.Task{Key: c.Body(), Values: c.Values(), Witness: bytes.Join(pieces, nil)}
	task.ValuesDigest = blake3.Sum256(task.Values)
	if task.Spec, _, err = c.PrepareAttached("acme", statement, blake3.Sum256(task.Witness)); err != nil {
		t.Fatal(err)
	}
	return task
}

func twoTables(hides bool) shapetest.Design {
	return shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 1, Queries: 4, Hides: hides,
		Tables: []shapetest.Table{
			{LogRows: 12, Free: 4, Derived: 4, Terms: 1, Degree: 3, Lookups: 1}, {LogRows: 10, Free: 2, Derived: 2, Terms: 1, Degree: 2},
		},
	}
}

// pair is a coordinator and a helper that have the key of a task, and the file of its whole proof.
type pair struct {
	devices [2]*rig
	whole   *worker.Task
	want    []byte
}

func newPair(t *testing.T, files func(testing.TB) (circuit, statement, traces []byte)) *pair {
	p := &pair{whole: attachedTask(t, files)}
	for i := range p.devices {
		p.devices[i] = open(t, withPlentyOfMemory)
		task := groupTaskInFile(t, p.whole, device.Whole, nil)
		task.Links = nil
		result, err := p.devices[i].Run(t.Context(), task, nil)
		if err != nil {
			t.Fatal(err)
		}
		p.want = result.ProofFile
	}
	return p
}

// tasks returns the tasks of a split, whose files have the given witness.
func (p *pair) tasks(t *testing.T, witness []byte) (tasks [2]*worker.Task, link *pipeEnd) {
	whole := *p.whole
	whole.Witness, whole.Cut = witness, device.Cut{LogShards: 2, Shares: []uint8{2, 2}}
	here, there := newPipe()
	return [2]*worker.Task{groupTaskInFile(t, &whole, device.Coordinates, here), groupTaskInFile(t, &whole, device.Helps, there)}, here
}

// prepare announces the first bytes of a witness to both devices.
func (p *pair) prepare(t *testing.T, witness []byte, arrived int) {
	tasks, _ := p.tasks(t, witness)
	for rank, d := range p.devices {
		preparation := d.Prepare(tasks[rank], uint8(rank))
		if preparation == nil {
			t.Fatal("an idle device with the key does not prepare")
		}
		preparation.Arrived(int64(arrived))
	}
}

// wantProof splits the proof with a witness, and expects the whole proof and a helper that has worked on it.
func (p *pair) wantProof(t *testing.T, witness []byte) {
	tasks, link := p.tasks(t, witness)
	var helping sync.WaitGroup
	defer helping.Wait()
	defer link.Close()
	helping.Go(func() {
		result, err := p.devices[1].Run(t.Context(), tasks[1], nil)
		if err != nil || result.Usage.Journal.RowsExtended == 0 || result.Usage.Journal.RowsKept != 0 {
			t.Errorf("the helper ends with %v and %v", result, err)
		}
	})
	if result, err := p.devices[0].Run(t.Context(), tasks[0], nil); err != nil || !bytes.Equal(result.ProofFile, p.want) {
		t.Errorf("the proof differs from the whole proof (%v)", err)
	}
	helping.Wait()
}

func TestPreparedSplitGivesTheWholeProof(t *testing.T) {
	goldilocks := shapetest.Goldilocks{LogRows: 12, Width: 8, Degree: 2, Hash: merkle.Keccak, FRI: fri.Params{LogBlowup: 2, MaxLogArity: 1, NumQueries: 4}}
	for name, files := range map[string]func(testing.TB) (circuit, statement, traces []byte){
		"lookups": twoTables(false).Files, "hiding": twoTables(true).Files, "goldilocks": goldilocks.Files,
	} {
		t.Run(name, func(t *testing.T) {
			p := newPair(t, files)
			witness := p.whole.Witness
			damaged := bytes.Clone(witness)
			clear(damaged[len(damaged)/4 : len(damaged)/2])

			// The tasks' own files are damaged, so only the prepared states can give the proof.
			p.prepare(t, witness, len(witness))
			p.wantProof(t, damaged)

			// A witness whose last byte never arrives must leave nothing behind.
			p.prepare(t, damaged, len(damaged)-1)
			p.wantProof(t, witness)
		})
	}
}

func TestHelperThatReadsInPlaceKeepsItsWorkUntilItIsReleased(t *testing.T) {
	p := newPair(t, twoTables(false).Files)
	for _, release := range []bool{false, true} {
		tasks, link := p.tasks(t, p.whole.Witness)
		var kept worker.KeptState
		tasks[1].KeepsState = func(state worker.KeptState) { kept = state }
		tasks[1].HandOverWitness = func(worker.OwnedWitness) { t.Error("a helper with enough memory has taken its witness over") }
		tasks[1].Links[0] = &breakingLink{Link: tasks[1].Links[0], sendsLeft: 3}
		var coordinating sync.WaitGroup
		coordinating.Go(func() { p.devices[0].Run(t.Context(), tasks[0], nil) })
		_, err := p.devices[1].Run(t.Context(), tasks[1], nil)
		coordinating.Wait()
		link.Close()
		if f, ok := errors.AsType[*device.Error](err); !ok || f.Outcome != device.Orphaned || kept == nil {
			t.Fatalf("the helper ends with %v, and keeps %v", err, kept)
		}
		if release { // Release itself does not wait for the write, which the next task could overtake.
			p.devices[1].current.writeMessage(&device.Leave{ID: kept.(*keptState).id})
		}
		takeover := *tasks[1]
		takeover.Role, takeover.Links = device.Coordinates|device.Resumes, nil
		takeover.Cut.Shares = nil
		result, err := p.devices[1].Run(t.Context(), &takeover, nil)
		if err != nil || !bytes.Equal(result.ProofFile, p.want) || (result.Usage.Journal.RowsKept == 0) != release {
			t.Errorf("release=%t: the takeover gives %v", release, err)
		}
	}
}

// breakingLink closes itself instead of sending more than a few pieces.
type breakingLink struct {
	worker.Link
	sendsLeft int
}

func (l *breakingLink) Send(m *internalv1.Piece) error {
	if l.sendsLeft--; l.sendsLeft < 0 {
		l.Close()
	}
	return l.Link.Send(m)
}

package registered

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"syscall"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
)

// readOnly copies a blob into memory that cannot be written.
func readOnly(t *testing.T, blob []byte) []byte {
	mapped := must(syscall.Mmap(-1, 0, len(blob), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE))
	t.Cleanup(func() { _ = syscall.Munmap(mapped) })
	copy(mapped, blob)
	if err := syscall.Mprotect(mapped, syscall.PROT_READ); err != nil {
		t.Fatal(err)
	}
	return mapped
}

func TestAttachedJobsGiveTheProofsOfLocalMode(t *testing.T) {
	for name, change := range map[string]func(*scene){"plain": func(*scene) {}, "hiding": (*scene).hide} {
		t.Run(name, func(t *testing.T) {
			sc := newScene(6)
			change(sc)
			stored := sc.blobs().accept(t)
			statement, _, _ := decodeWitness(stored.witness)
			sp, job, err := PrepareAttached(stored.sys, "acme", statement, stored.spec.Witness)
			if err != nil || !sp.Attached || sp.ID() == stored.spec.ID() || job.Cost != stored.job.Cost || job.WitnessBytes != int64(len(stored.witness)) {
				t.Fatalf("the attached job is %+v (%v), and the stored one is %+v", job, err, stored.job)
			}
			if same, _, err := PrepareStored(stored.sys, "acme", statement, stored.spec.Witness); err != nil || same.ID() != stored.spec.ID() {
				t.Errorf("PrepareStored and Prepare give different jobs (%v)", err)
			}
			o := options()
			made := must(stored.key.Make(sp, Witness{Bytes: readOnly(t, stored.witness), Checked: true}, o))
			if err := Verify(stored.sys, sp, made.File.Encode()); err != nil {
				t.Error(err)
			}
			local := engine.Job{Key: stored.key.key, Policy: engine.Local, Statement: &sc.statement, Traces: engine.LentTraces(sc.traces), Seed: &sc.seed, Plan: new(engine.ProvingPlan)}
			want := must(local.Prove(options()))
			if !bytes.Equal(made.File.Proof, want) {
				t.Error("the proof differs from that of local mode")
			}
			if most := mostProofBytes(stored.sys, sp.LogHeights); int64(len(want)) > most {
				t.Errorf("the proof has %d bytes, but at most %d were predicted", len(want), most)
			}
		})
	}
}

func TestBrokenHidingTraceNamesItsRow(t *testing.T) {
	sc := newScene(6)
	sc.hide()
	sc.traces[0].Row(9)[0]++
	_, err := sc.blobs().accept(t).whole()
	wantTenantFault(t, err, "constraint 0 does not vanish on row 9")
}

func TestWitnessPiecesDropThePadding(t *testing.T) {
	sc := newScene(6)
	sc.hide()
	task := sc.blobs().accept(t)
	statement, rest, _ := decodeWitness(task.witness)
	table := field.Bytes(sc.traces[0].Values)
	header := slices.Clone(rest[:len(rest)-len(table)-len(sc.seed)])
	binary.LittleEndian.PutUint64(header[len(header)-8:], uint64(len(header)+8))
	padded := slices.Concat(header, make([]byte, 8), table, make([]byte, 12))

	pieces := must(WitnessPieces(task.sys, statement, padded, &sc.seed))
	if !bytes.Equal(slices.Concat(pieces...), task.witness) || Digest(pieces) != task.spec.Witness {
		t.Error("the pieces differ from the witness without padding")
	}
	if &pieces[1][0] != &padded[len(header)+8] {
		t.Error("the table was copied")
	}
	_, err := WitnessPieces(task.sys, statement, padded, nil)
	wantTenantFault(t, err, "needs a seed")
	_, err = WitnessPieces(task.sys, statement, padded[:len(table)], &sc.seed)
	wantTenantFault(t, err, "truncated")
	_, _, err = Prepare(task.sys, "acme", task.witness[:len(task.witness)-len(sc.seed)])
	wantTenantFault(t, err, "truncated")
}

func TestPrepareAttachedRefuses(t *testing.T) {
	sc := newScene(2)
	table := &sc.tables[0]
	table.Prep, table.PrepLogHeight, sc.statement.LogHeights, table.Width = nil, 20, []int{20}, 1<<16
	s, statement := must(Open(sc.body())), definition.EncodeStatement(&sc.statement)
	if _, _, err := PrepareAttached(s, "acme", statement, [32]byte{}); !errors.Is(err, ErrLimit) || !strings.Contains(err.Error(), "the statement and the traces") {
		t.Errorf("traces of 256 GiB: %v", err)
	}
	_, _, err := PrepareAttached(s, "acme", statement[1:], [32]byte{})
	if _, ok := errors.AsType[*engine.InvalidWitness](err); !ok {
		t.Errorf("a damaged statement: %v", err)
	}
}

package registered

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
)

func TestVerifyRejects(t *testing.T) {
	task := newScene(4).blobs().accept(t)
	good := must(task.whole()).File.Encode()
	edit := func(change func(*container.File)) []byte {
		f := must(container.Decode(bytes.Clone(good)))
		change(f)
		return f.Encode()
	}
	for want, file := range map[engine.Code][]byte{
		engine.CodeFile:        good[:len(good)-1],
		engine.CodeFamily:      edit(func(f *container.File) { f.Family = "pruning" }),
		engine.CodeHash:        edit(func(f *container.File) { f.Hash = "keccak" }),
		engine.CodeField:       edit(func(f *container.File) { f.Field = "babybear" }),
		engine.CodeFingerprint: edit(func(f *container.File) { f.Fingerprint[0]++ }),
		engine.CodePublics:     edit(func(f *container.File) { f.Statement[len(f.Statement)-1]++ }),
		"V":                    edit(func(f *container.File) { f.Proof[len(f.Proof)/2] ^= 1 }),
	} {
		err := Verify(task.sys, task.spec, file)
		if r, ok := errors.AsType[*engine.Rejection](err); !ok || !strings.HasPrefix(string(r.Code), string(want)) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	// These errors must not be rejections, which count against the worker.
	if err := Verify(newScene(3).blobs().accept(t).sys, task.spec, good); !errors.Is(err, engine.ErrKey) {
		t.Errorf("another circuit: %v", err)
	}
	task.spec.LogHeights = []int{5}
	if err := Verify(task.sys, task.spec, good); !errors.Is(err, engine.ErrSpec) {
		t.Errorf("other heights: %v", err)
	}
}

func TestTenantsHaveTheirOwnJobs(t *testing.T) {
	task := newScene(4).blobs().accept(t)
	other, job, err := Prepare(task.sys, "other", task.witness)
	if err != nil || other.ID() == task.spec.ID() {
		t.Errorf("two tenants share a job (%v)", err)
	}
	if job.Cost.Bits <= 0 || job.ConjecturedBits < job.Cost.Bits {
		t.Errorf("%v proven bits and %v conjectured bits", job.Cost.Bits, job.ConjecturedBits)
	}
}

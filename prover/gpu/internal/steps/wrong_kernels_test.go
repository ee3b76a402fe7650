//width:both

package steps

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// dropping is a driver that silently leaves out the launches of one kernel.
type dropping struct {
	driver.Driver
	kernel driver.Kernel
}

func (d dropping) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	if k == d.kernel {
		return nil
	}
	return d.Driver.Launch(k, groups, columns, args)
}

// wantRefused checks that a proof is not returned, and that the GPU gets the blame.
func wantRefused(t *testing.T, o order, d *Device, what string) {
	t.Helper()
	if proof, err := o.locally(d); proof != nil || !errors.Is(err, shard.ErrWrong) {
		t.Errorf("%s: the result is %d bytes: %v", what, len(proof), err)
	}
	d.Usage()
}

// No hiding proof of any scheme survives the loss of a kernel for its hash, its field or its extension.
func testLostKernelsOfHidingProofs(t *testing.T, d *Device) {
	sound := d.Driver
	defer func() { d.Driver = sound }()
	for _, s := range usersSchemes() {
		o := sceneOf(s, 3).order(t)
		x := o.Key.Sys.Ext
		leaves, nodes := treeHashers(o.Key.Sys, false)
		for name, p := range map[string]program{
			"leaves": leaves.program, "nodes": nodes.program, "extend": nttModule.over(x.Base), "subtractTwice": maskModule.over(x.Base),
			"quotient": airModule.overExt(x), "fold": friModule.overExt(x),
		} {
			kernel, err := d.Kernel(p, name)
			must(t, err)
			d.Driver = dropping{sound, kernel}
			wantRefused(t, o, d, fmt.Sprint(s, ", without ", name))
		}
	}
}

// wrongKernel is a mutant that the proofs of a scheme meet.
type wrongKernel struct {
	scheme Scheme
	mutant
}

// A wrong kernel fails its known-answer test. If it goes wrong only later, no hiding proof is returned.
func TestWrongKernelsGate(t *testing.T) {
	if strings.HasPrefix(open(t).Name, "cuda") { // It compiles no text.
		testenv.SkipToStep(t, "make gate-gpu GPU=opencl")
	}
	for _, w := range wrongKernels {
		d := open(t)
		w.Driver = d.Driver
		d.Driver = w.mutant
		const width = 600 / field.ElemWords // three chunks of BLAKE3
		sc := sceneOf(w.scheme, 3)
		if w.scheme.Hash == merkle.BLAKE3 {
			sc = sceneOf(w.scheme, width)
		}
		wantRefused(t, sc.order(t), d, w.program)
		clear(d.passed)
		if err := d.Prepare(w.scheme); !errors.Is(err, shard.ErrWrong) {
			t.Errorf("the known-answer test with a mutant of %s: %v", w.program, err)
		}
	}
	fmt.Printf("gpu-mutants element_bits=%d planted=%d\n", 8*field.WordBytes, len(wrongKernels))
}

package aggregate

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
	"rpp-node/prover/system/soundness"
)

// TestLeavesGate aggregates up to 64 blocks with the parameters of the release.
func TestLeavesGate(t *testing.T) {
	testenv.Gate(t, "gate-aggregate")
	const most, mostBytes, mostSealedBytes = 64, 512_000, 270_000
	set := NewSet(testChain)
	p := NewProver(set)
	defer p.Release()
	blocks := leaves(set, "state", "block-4", most)
	made := map[Record][]byte{} // equal subtrees are proved once
	for _, n := range []int{1, 2, 3, 5, most} {
		var files [][]byte
		for _, f := range blocks[:n] {
			files = append(files, f.Encode())
		}
		for _, node := range must(set.Plan(inputsOf(blocks[:n]...))).Nodes {
			var children [][]byte
			for _, place := range node.Children {
				children = append(children, files[place])
			}
			if made[node.Record] == nil {
				refuseBadChildren(t, p, node.Witness, children)
				made[node.Record] = must(p.Prove(node.Witness, children, onCPU)).Encode()
			}
			files = append(files, made[node.Record])
		}
		root := files[len(files)-1]
		sealed := must(p.Prove(Witness{Kind: Seal, Hash: []merkle.Kind{merkle.Poseidon2, merkle.Keccak}[n%2]}, [][]byte{root}, onCPU)).Encode()
		v, s := must(set.Verify(root)), must(set.Verify(sealed))
		if int(v.Count) != n || s.Record != v.Record || len(root) > mostBytes || len(sealed) > mostSealedBytes || s.Bits < soundness.DefaultFloor {
			t.Errorf("the aggregate of %d leaves misses a limit, or states %+v", n, v.Record)
		}
		fmt.Printf("aggregate leaves=%d bytes=%d %s_bytes=%d bits=%.2f\n", n, len(root), s.Program, len(sealed), s.Bits)
	}
	for i := 1; i < most; i++ {
		wrong := slices.Clone(blocks)
		wrong[i] = blocks[i-1]
		wantChild(t, "a wrong link", second(set.Plan(inputsOf(wrong...))), i+1, bundle.ErrLink)
	}
	fmt.Printf("aggregate nodes_with_bad_children=%d wrong_links=%d all_refused=%t\n", len(made), most-1, !t.Failed())
}

// refuseBadChildren damages each child of a node in turn. The prover must blame that child, and the
// program must refuse it too.
func refuseBadChildren(t *testing.T, p *Prover, w Witness, children [][]byte) {
	for i := range children {
		task := must(p.set.prepare(w, children))
		bad, proof := slices.Clone(children), task.input.leaf.proof
		if w.Kind == Lift {
			f := must(container.Decode(bad[i]))
			f.Proof = damaged(f.Proof)
			bad[i] = f.Encode()
		} else {
			f := must(Decode(bad[i]))
			f.Proof = damaged(f.Proof)
			bad[i], proof = f.Encode(), task.input.children[i].proof
		}
		wantChild(t, "a damaged child", second(p.Prove(w, bad, onCPU)), i+1, nil)
		proof.FRI.Inputs[0].Rows[0][0][0] ^= 1
		if _, err := must(p.load(task.program, cpu)).Run(&task.input); err == nil {
			t.Errorf("%s accepts a damaged child %d", task.program.Name, i+1)
		}
	}
}

// cpuTime is the user and system time of the process so far.
func cpuTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// withoutGrinding returns the CPU time of a proof on one thread, less the time of its grinding.
func withoutGrinding(prove func(stark.Options)) time.Duration {
	o, total := onCPU, -cpuTime()
	o.Device = device.NewCPU(1)
	o.Begin = func(s stark.Stage) {
		switch s {
		case stark.StageGrind:
			total += cpuTime()
		case stark.StageQuery:
			total -= cpuTime()
		}
	}
	prove(o)
	return total + cpuTime()
}

// TestMeasureNodes compares each kind of node with state/block-512. The time of a node includes the
// verification of its children, the run and the trace, and the time of the block includes its traces.
func TestMeasureNodes(t *testing.T) {
	paired.Only(t)
	set := NewSet(testChain)
	p := NewProver(set)
	defer p.Release()
	sample := must(must(circuit.ByName("state")).SampleOf(circuit.SampleOptions{Variant: "block-512", Size: 512, Seed: 1, Chain: new(uint64(testChain))}))
	leaf := proveLeaf(set, "state", sample, nil).Encode()
	lift := must(p.Prove(Witness{Kind: Lift, Loose: true}, [][]byte{leaf}, onCPU)).Encode()
	system := *must(set.scheme.leafKey(set.named("lift/state/block-512"))).system
	key := stark.NewKey(&system, cpu)
	defer key.Release()
	nodes := []struct {
		name     string
		witness  Witness
		children [][]byte
	}{
		{"lift", Witness{Kind: Lift}, [][]byte{leaf}},
		{"join", Witness{Kind: Join}, [][]byte{lift, lift}},
		{"seal-poseidon2", Witness{Kind: Seal, Hash: merkle.Poseidon2}, [][]byte{lift}},
		{"seal-keccak", Witness{Kind: Seal, Hash: merkle.Keccak}, [][]byte{lift}},
	}
	proveNodes := func() paired.Times {
		times := paired.Times{}
		for _, n := range nodes {
			var node *File
			times[n.name] = withoutGrinding(func(o stark.Options) { node = must(p.Prove(n.witness, n.children, o)) })
			must(set.VerifyNode(node.Encode()))
		}
		return times
	}
	proveBlock := func() paired.Times {
		took := withoutGrinding(func(o stark.Options) {
			traces, publics, err := sample.Traces()
			if o.Consume = true; err != nil {
				t.Fatal(err)
			}
			system.Codec().Encode(nil, must(stark.Prove(key, &stark.Witness{Traces: traces, Publics: publics}, o)))
		})
		times := paired.Times{}
		for _, n := range nodes {
			times[n.name] = took
		}
		return times
	}
	proveNodes() // The first round makes the keys.
	proveBlock()
	paired.Run(t, proveNodes, proveBlock)
}

package aggregate

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/bundle"
	"rpp-node/prover/circuit"
	"rpp-node/prover/container"
	"rpp-node/prover/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/soundness"
	"rpp-node/prover/stark"
	"rpp-node/prover/testenv"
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
				made[node.Record] = must(p.Prove(node.Witness, children, options)).Encode()
			}
			files = append(files, made[node.Record])
		}
		root := files[len(files)-1]
		sealed := must(p.Prove(Witness{Kind: Seal, Hash: []merkle.Kind{merkle.Poseidon2, merkle.Keccak}[n%2]}, [][]byte{root}, options)).Encode()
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
		wantChild(t, "a damaged child", second(p.Prove(w, bad, options)), i+1, nil)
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
	o, total := options, -cpuTime()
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

// TestSpeedGate proves state/block-512 and each kind of node in turns. The time of a node includes the
// verification of its children, the run and the trace, and the time of the block includes its traces.
func TestSpeedGate(t *testing.T) {
	testenv.Gate(t, "gate-aggregate")
	const rounds = 5
	set := NewSet(testChain)
	p := NewProver(set)
	defer p.Release()
	sample := must(must(circuit.ByName("state")).SampleOf(circuit.SampleOptions{Variant: "block-512", Size: 512, Seed: 1, Chain: new(uint64(testChain))}))
	leaf := proveLeaf(set, "state", sample, nil).Encode()
	lift := must(p.Prove(Witness{Kind: Lift, Loose: true}, [][]byte{leaf}, options)).Encode()
	system := *must(set.scheme.leafKey(set.named("lift/state/block-512"))).system
	key := stark.NewKey(&system, cpu)
	defer key.Release()
	nodes := []struct {
		name     string
		witness  Witness
		children [][]byte
		limit    float64
		ratios   []float64
	}{
		{name: "lift", witness: Witness{Kind: Lift}, children: [][]byte{leaf}, limit: 0.27},
		{name: "join", witness: Witness{Kind: Join}, children: [][]byte{lift, lift}, limit: 0.27},
		{name: "seal/poseidon2", witness: Witness{Kind: Seal, Hash: merkle.Poseidon2}, children: [][]byte{lift}, limit: 0.45},
		{name: "seal/keccak", witness: Witness{Kind: Seal, Hash: merkle.Keccak}, children: [][]byte{lift}, limit: 0.45},
	}
	var blocks []time.Duration
	for range 1 + rounds { // the first round makes the keys
		block := withoutGrinding(func(o stark.Options) {
			traces, publics, err := sample.Traces()
			if o.Consume = true; err != nil {
				t.Fatal(err)
			}
			system.Codec().Encode(nil, must(stark.Prove(key, &stark.Witness{Traces: traces, Publics: publics}, o)))
		})
		blocks = append(blocks, block)
		for i := range nodes {
			n := &nodes[i]
			took := withoutGrinding(func(o stark.Options) { must(p.Prove(n.witness, n.children, o)) })
			n.ratios = append(n.ratios, float64(took)/float64(block))
		}
	}
	fmt.Printf("aggregate-speed state/block-512 cpu_seconds=%.2f\n", slices.Sorted(slices.Values(blocks[1:]))[rounds/2].Seconds())
	for _, n := range nodes {
		ratios := slices.Sorted(slices.Values(n.ratios[1:]))
		fmt.Printf("aggregate-speed %s ratio=%.3f min=%.3f max=%.3f limit=%.2f\n", n.name, ratios[rounds/2], ratios[0], ratios[rounds-1], n.limit)
		if ratios[rounds/2] > n.limit {
			t.Errorf("%s is too slow", n.name)
		}
	}
}

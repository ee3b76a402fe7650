package aggregate

import (
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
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

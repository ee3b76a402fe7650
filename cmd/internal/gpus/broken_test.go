package gpus

import (
	"errors"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
)

// A GPU that is gone costs no proof; one that has given wrong answers makes none.
func TestBroken(t *testing.T) {
	b, err := circuit.BenchmarkByName("fibonacci")
	if err != nil {
		t.Fatal(err)
	}
	c, cpu := b.Build(field.KoalaBear), device.NewCPU(1)
	s, err := system.New(&c, field.KoalaBear4, merkle.Keccak, fri.Params{LogBlowup: 1, MaxLogArity: 1, NumQueries: 2}, nil)
	if err != nil {
		t.Fatal(err)
	}
	w := &stark.Witness{Traces: []matrix.Matrix{matrix.New(16, 2)}}
	w.Publics = b.Fill(field.KoalaBear, w.Traces, 1)
	for failure, want := range map[error]error{gpu.ErrAbsent: nil, shard.ErrWrong: shard.ErrWrong} {
		if _, err := stark.Prove(stark.NewKey(s, cpu), w, stark.Options{Device: cpu, Accelerator: newBroken("cuda:0", failure)}); !errors.Is(err, want) {
			t.Errorf("%v: %v, want %v", failure, err, want)
		}
	}
}

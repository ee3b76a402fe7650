//go:build linux

package process

import (
	"encoding/binary"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"golang.org/x/sys/unix"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// noiseCircuit is a cheap circuit whose trace does not compress: the second column is the square of the first, and
// the other columns are random.
type noiseCircuit struct {
	logRows    int
	definition []byte
	traces     *os.File // a memory file, so that the trace is on no disk at all
	size       int64
	// marker is in every third row. In all rows it would be in the proof too, because a constant column extends to itself.
	marker []byte
}

// noiseWidth gives 2^22 rows a size of 4.03 GB.
const noiseWidth = 240

func newNoiseCircuit(t *testing.T, logRows int, hash merkle.Kind) *noiseCircuit {
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	k := field.KoalaBear
	table := air.Table{
		Name: "noise", Width: noiseWidth, Packed: true, MaxDegree: air.NoDegreeHint,
		Nodes:       []air.Node{{Op: air.OpMain}, {Op: air.OpMain, B: 1}, {Op: air.OpMul, A: 0, B: 0}, {Op: air.OpSub, A: 1, B: 2}},
		Constraints: []air.NodeID{3},
	}
	params := fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: 100}
	s, err := system.NewCustom(&air.Circuit{Field: k, Tables: []air.Table{table}}, field.ChallengeExt(k, 4), hash, params,
		system.DefaultProtocol(hash, params))
	must(err)

	trace := matrix.Matrix{Width: noiseWidth, Values: make([]field.Elem, noiseWidth<<logRows)}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range trace.Values {
		trace.Values[i] = k.FromUint(uint64(random.Uint32()))
	}
	marker := slices.Clone(trace.Row(0)[2:6])
	for i := range 1 << logRows {
		row := trace.Row(i)
		if row[1] = k.Mul(row[0], row[0]); i%3 == 0 {
			copy(row[2:], marker)
		}
	}
	fd, err := unix.MemfdCreate("traces", unix.MFD_CLOEXEC)
	must(err)
	c := &noiseCircuit{
		logRows: logRows, definition: definition.Encode(s), traces: os.NewFile(uintptr(fd), "traces"),
		size: definition.TracesBytes(s, []int{logRows}), marker: field.Bytes(marker),
	}
	t.Cleanup(func() { c.traces.Close() })
	must(definition.WriteTraces(c.traces, []matrix.Matrix{trace}))
	return c
}

// statement returns another valid statement for each number.
func (c *noiseCircuit) statement(number int) []byte {
	return definition.EncodeStatement(&verifier.Statement{
		LogHeights: []int{c.logRows}, Publics: [][]field.Elem{nil},
		Start: challenger.State{Input: binary.LittleEndian.AppendUint32(nil, uint32(number))},
	})
}

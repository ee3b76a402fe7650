package shard

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
)

func checksumOf(rows []matrix.Matrix) [32]byte {
	sum := newRowChecksum(rows)
	sum.addAll(tree.Sequential)
	return sum.finish(merkle.Digest{})
}

func randomRows(random *rand.Rand, logHeights ...int) (rows []matrix.Matrix) {
	for _, log := range logHeights {
		m := matrix.New(1<<log, 1+random.IntN(3))
		for i := range m.Values {
			m.Values[i] = field.Elem(random.Uint32N(1 << 30))
		}
		rows = append(rows, m)
	}
	return rows
}

// The tallest trees are those that drop their widest levels.
func TestBuilderAndNewOwnerHaveTheSameChecksum(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, logHeights := range [][]int{{0}, {3, 1}, {7, 7, 5, 2}, {15, 14, 13, 9, 3}} {
		rows := randomRows(random, logHeights...)
		for _, workers := range []int{1, 3} {
			sum := newRowChecksum(rows)
			tree.BuildObserved(merkle.NewSuite(merkle.Keccak, field.KoalaBear), device.NewCPU(workers).For, rows, nil, 1, sum.add).Release()
			if sum.finish(merkle.Digest{}) != checksumOf(rows) {
				t.Errorf("the checksums differ for the log heights %v and %d workers", logHeights, workers)
			}
		}
	}
}

func TestChecksumCoversEveryCellAndItsPlace(t *testing.T) {
	rows := randomRows(rand.New(rand.NewPCG(1, 2)), 6, 6, 2)
	want := checksumOf(rows)
	for mat, m := range rows {
		for i := range m.Values {
			if m.Values[i] ^= 1; checksumOf(rows) == want {
				t.Errorf("cell %d of matrix %d is not covered", i, mat)
			}
			m.Values[i] ^= 1
		}
	}
	first, second := rows[0].Rows(0, rowsPerCRC).Values, rows[0].Rows(rowsPerCRC, 2*rowsPerCRC).Values
	for i := range first {
		first[i], second[i] = second[i], first[i]
	}
	if checksumOf(rows) == want {
		t.Error("two pieces can change places")
	}
}

package tree

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// watchedSalts records the most rows that it is asked for at once.
type watchedSalts struct {
	salts    matrix.Matrix
	mostRows int
}

func (w *watchedSalts) Rows(from, to int) matrix.Matrix {
	w.mostRows = max(w.mostRows, to-from)
	return w.salts.Rows(from, to)
}

func TestSaltsAreReadInBlocks(t *testing.T) {
	f := field.KoalaBear
	s := merkle.NewSuite(merkle.Keccak, f)
	mats := randomMats(rand.New(rand.NewPCG(1, 2)), f, [][2]int{{12, 3}, {12, 4}})
	salts := &watchedSalts{salts: mats[1]}
	salted := BuildSalted(s, Sequential, nil, mats[:1], func(int) SaltReader { return salts }, 1)
	if salts.mostRows > saltBlockRows {
		t.Errorf("the tree has asked for the salts of %d rows at once", salts.mostRows)
	}
	if want := slow(s, mats, 1<<12, 1, 0); !slices.Equal(salted.Top(), []merkle.Digest{want}) {
		t.Error("the root differs from that of the rows with their salts")
	}
}

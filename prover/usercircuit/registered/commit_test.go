package registered

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// twoTables returns a system with preprocessed columns of two heights, and without their commitment.
func twoTables(logRows, logBlowup, capHeight int, hides bool) *system.System {
	sc, short := newScene(logRows), newScene(logRows-3)
	if hides {
		sc.hide()
		short.hide()
	}
	short.tables[0].Name = "short"
	sc.tables = append(sc.tables, short.tables...)
	sc.fri.LogBlowup, sc.fri.CapHeight = logBlowup, capHeight
	s := sc.system()
	for i := 0; hides && i < len(sc.tables); i++ {
		salts := make([]field.Elem, s.PrepSaltElements(i))
		for k := range salts {
			salts[k] = sc.field.FromUint(uint64(k + i))
		}
		s.PrepSalts = append(s.PrepSalts, salts)
	}
	return s
}

func TestCosetsGiveTheCommitmentOfTheWholeExtension(t *testing.T) {
	for _, c := range []struct {
		logRows, logBlowup, capHeight int
		hides                         bool
	}{{13, 1, 0, false}, {9, 5, 3, false}, {9, 5, 13, false}, {4, 12, 0, false}, {10, 3, 2, true}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			cpu := device.NewCPU(3)
			whole, s := twoTables(c.logRows, c.logBlowup, c.capHeight, c.hides), twoTables(c.logRows, c.logBlowup, c.capHeight, c.hides)
			if err := errors.Join(commitWhole(whole, cpu), commitByCosets(s, cpu, func() {})); err != nil || !slices.Equal(s.PrepCap, whole.PrepCap) {
				t.Fatalf("the commitments differ (%v)", err)
			}
			s.Circuit.Tables[0].Prep[0] = 0
			if err := commitByCosets(s, cpu, func() {}); !errors.Is(err, engine.ErrCommitment) {
				t.Errorf("other values: %v", err)
			}
		})
	}
}

func TestCommitmentNeedsLessThanItsExtension(t *testing.T) {
	sc := newScene(10)
	sc.fri.LogBlowup = 8
	sc.tables[0].PrepWidth, sc.tables[0].Prep = 32, make([]field.Elem, 32<<10)
	s, cpu := sc.system(), device.NewCPU(2)
	err := CommitValues(s, cpu, 1<<20)
	if !errors.As(err, new(*engine.MemoryError)) || !strings.Contains(err.Error(), "more memory") || s.PrepCap != nil {
		t.Errorf("got %v, want a refusal with a remedy", err)
	}
	if err := CommitValues(s, cpu, engine.KeyBytes(s)/4); err != nil || s.PrepCap == nil {
		t.Errorf("a quarter of the extension is not enough: %v", err)
	}
}

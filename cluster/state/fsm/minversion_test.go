package fsm

import (
	"bytes"
	"testing"

	"rpp-node/cluster/fault"
)

func TestMinVersionNeedsItsLogVersion(t *testing.T) {
	s := sampled(t, 3).s
	if err := s.CheckLogVersion(&SetMinVersion{Version: 2}); !fault.Is(err, fault.CodeNotFinalised) || s.MinCircuitVersion() != 1 {
		t.Errorf("%v, minimum %d", err, s.MinCircuitVersion())
	}
}

func TestMinVersionSurvivesSnapshotAndRestore(t *testing.T) {
	l := laterLab(t)
	if r := l.do(&SetMinVersion{}); !fault.Is(r.Err, fault.CodeField) {
		t.Errorf("version 0: %v", r.Err)
	}
	saved := func(version uint32) *State {
		if r := l.do(&SetMinVersion{Version: version}); r.Err != nil {
			t.Fatal(r.Err)
		}
		s, err := ReadSnapshot(bytes.NewReader(snapshotOf(t, l.s)))
		if err != nil || s.MinCircuitVersion() != version {
			t.Fatalf("the snapshot lost the minimum %d: %v", version, err)
		}
		return s
	}
	for _, versions := range [][2]uint32{{1, 2}, {2, 1}} {
		backup, present := saved(versions[0]), saved(versions[1])
		if err := backup.MergeForRestore(present); err != nil || backup.MinCircuitVersion() != 2 {
			t.Errorf("backup and cluster with %v: %v, minimum %d", versions, err, backup.MinCircuitVersion())
		}
	}
}

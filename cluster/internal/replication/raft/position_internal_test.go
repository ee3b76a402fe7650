package raft

import (
	"errors"
	"io"
	"slices"
	"testing"

	hraft "github.com/hashicorp/raft"
)

// tape is a Machine that lists the indexes of its commands.
type tape struct {
	Machine
	indexes []uint64
	applied func() // called after each command
}

func (m *tape) Restore(io.Reader) error    { return nil }
func (m *tape) SetVoters(uint64, []string) {}

func (m *tape) Apply(index uint64, _ []byte) any {
	m.indexes = append(m.indexes, index)
	m.applied()
	return nil
}

type memoryStorage struct {
	*hraft.InmemStore
	*hraft.InmemSnapshotStore
}

func TestReplayToEnd(t *testing.T) {
	for name, c := range map[string]struct {
		snapshot Position
		later    []*hraft.Log
		during   func(memoryStorage) error
		want     []uint64
		end      Position
		err      error
	}{
		"the whole log":                   {want: []uint64{1, 2, 3}, end: Position{2, 3}},
		"after a snapshot":                {snapshot: Position{1, 2}, want: []uint64{3}, end: Position{2, 3}},
		"a snapshot beyond the log":       {snapshot: Position{3, 9}, end: Position{3, 9}},
		"entries of a former leader":      {snapshot: Position{3, 2}, end: Position{3, 2}},
		"another history of a later term": {snapshot: Position{1, 3}, later: []*hraft.Log{{Index: 4, Term: 2}}, end: Position{1, 3}},
		"compacted meanwhile":             {during: func(s memoryStorage) error { return s.DeleteRange(1, 2) }, err: ErrLogChanged},
		"overwritten meanwhile":           {during: func(s memoryStorage) error { return s.StoreLog(&hraft.Log{Index: 3, Term: 4}) }, err: ErrLogChanged},
	} {
		s := memoryStorage{hraft.NewInmemStore(), hraft.NewInmemSnapshotStore()}
		failed := s.StoreLogs(append([]*hraft.Log{{Index: 1, Term: 1}, {Index: 2, Term: 1}, {Index: 3, Term: 2}}, c.later...))
		if c.snapshot.Index > 0 {
			_, err := s.Create(hraft.SnapshotVersionMax, c.snapshot.Index, c.snapshot.Term, hraft.Configuration{}, 0, nil)
			failed = errors.Join(failed, err)
		}
		m := &tape{applied: func() {
			if c.during != nil {
				failed = errors.Join(failed, c.during(s))
			}
		}}
		end, err := ReplayToEnd(s, m)
		if failed != nil || !errors.Is(err, c.err) || err == nil && (end != c.end || !slices.Equal(m.indexes, c.want)) {
			t.Errorf("%s: applied %v up to %v, want %v up to %v: %v, %v", name, m.indexes, end, c.want, c.end, err, failed)
		}
	}
}

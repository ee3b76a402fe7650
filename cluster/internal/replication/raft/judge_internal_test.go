package raft

import (
	"errors"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"
)

func TestEntriesOfEarlierTermsAreNotJudgedAsFresh(t *testing.T) {
	for term, refused := range map[uint64]bool{6: false, 7: true} {
		j := &judge{
			accept: func([]byte) error { return nil }, fresh: func([]byte) error { return errors.New("too old") },
			holds: func(*hraft.Log) bool { return false }, note: func(error) {}, now: time.Now,
		}
		a := &hraft.AppendEntriesRequest{Term: 7, Entries: []*hraft.Log{{Index: 1, Term: term, Type: hraft.LogCommand}}}
		if got := j.refuses(a); got != refused {
			t.Errorf("an entry of term %d from the leader of term 7: refused is %t", term, got)
		}
	}
}

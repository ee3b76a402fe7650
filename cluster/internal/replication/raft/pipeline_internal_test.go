package raft

import (
	"testing"
	"testing/synctest"
	"time"

	hraft "github.com/hashicorp/raft"
)

// counted is a pipeline that counts what is sent.
type counted struct {
	hraft.AppendPipeline
	sent int
}

func (c *counted) AppendEntries(*hraft.AppendEntriesRequest, *hraft.AppendEntriesResponse) (hraft.AppendFuture, error) {
	c.sent++
	return nil, nil
}

func TestPipelineLeavesOutWhatIsNotNew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		to := &counted{}
		p := &pipeline{AppendPipeline: to, end: &logEnd{}, leads: func(uint64) bool { return true }}
		for _, c := range []struct {
			name    string
			wait    time.Duration
			entries int
			commit  uint64
			sent    int
		}{
			{"the first", 0, 0, 7, 1},
			{"the same again", time.Millisecond, 0, 7, 0},
			{"a commit", time.Millisecond, 0, 8, 1},
			{"an entry", time.Millisecond, 1, 8, 1},
			{"the same again, later", repeatAfter - time.Millisecond, 0, 8, 0},
			{"after a while", time.Millisecond, 0, 8, 1},
		} {
			time.Sleep(c.wait)
			to.sent = 0
			if _, err := p.AppendEntries(&hraft.AppendEntriesRequest{LeaderCommitIndex: c.commit, Entries: make([]*hraft.Log, c.entries)}, nil); err != nil {
				t.Error(c.name, err)
			}
			if to.sent != c.sent {
				t.Errorf("%s: %d sent, want %d", c.name, to.sent, c.sent)
			}
		}
	})
}

// The library is kept waiting only while there is nothing that it could do.
func TestPipelineSleepsUntilThereIsNews(t *testing.T) {
	const news = 10 * time.Millisecond
	for _, c := range []struct {
		name         string
		last, commit uint64 // of the request; the log ends at 7
		before, then func(*logEnd)
		want         time.Duration
	}{
		{name: "nothing happens", last: 7, commit: 7, want: repeatAfter},
		{name: "an entry comes", last: 7, commit: 7, then: func(e *logEnd) { e.stored(8) }, want: news},
		{name: "an entry has come", last: 6, commit: 6},
		{name: "a commit is to come", last: 7, commit: 6, want: briefWait},
		{name: "the shutdown begins", last: 7, commit: 7, then: (*logEnd).hurry, want: news},
		{name: "the shutdown has begun", last: 7, commit: 7, before: (*logEnd).hurry, want: briefWait},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := &pipeline{AppendPipeline: &counted{}, end: &logEnd{}, leads: func(uint64) bool { return true }}
			logs := endedLogs{guardedLogs{LogStore: hraft.NewInmemStore(), guard: newGuard(&Config{})}, p.end}
			if err := logs.StoreLogs([]*hraft.Log{{Index: 6}, {Index: 7}}); err != nil {
				t.Fatal(err)
			}
			if c.before != nil {
				c.before(p.end)
			}
			if c.then != nil {
				time.AfterFunc(news, func() { c.then(p.end) })
			}
			began := time.Now()
			for range 2 { // the first is sent
				if _, err := p.AppendEntries(&hraft.AppendEntriesRequest{PrevLogEntry: c.last, LeaderCommitIndex: c.commit}, nil); err != nil {
					t.Error(c.name, err)
				}
			}
			if slept := time.Since(began); slept != c.want {
				t.Errorf("%s: slept %v, want %v", c.name, slept, c.want)
			}
		})
	}
}

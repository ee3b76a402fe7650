package raft

import (
	"errors"
	"io"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// errDoubted answers a leader whose entries this member does not acknowledge.
var errDoubted = errors.New("this voter does not acknowledge the leader's entries: see its log")

// judge has a member acknowledge only entries that it would have proposed itself, as far as
// Config.Accept can tell, and not follow a leader that sends others: without the answers of a
// majority they are never committed, and another member leads.
//
// That costs no safety, since an entry that is not acknowledged is an entry that was lost. It
// costs no progress either if there is always a member whose entries a majority accepts.
// What is committed has to be taken, whoever is right: it is not judged. Neither is an entry that
// this member has stored already, which a leader repeats when it searches for a conflict.
type judge struct {
	accept func(command []byte) error // nil: everything
	fresh  func(command []byte) error // the same, for entries of the leader's own term; may be nil
	holds  func(*hraft.Log) bool      // whether the log has this entry
	note   func(error)
	now    func() time.Time
	rest   time.Duration // how long a leader is not followed: enough for others to elect another

	mu    sync.Mutex
	term  uint64 // whose leader sent what was refused last
	until time.Time
}

// refuses says whether entries, or a heartbeat, are answered with errDoubted.
func (j *judge) refuses(a *hraft.AppendEntriesRequest) bool {
	if j.accept == nil {
		return false
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(a.Entries) == 0 {
		return j.term == a.Term && j.now().Before(j.until)
	}
	for _, l := range a.Entries {
		if l.Type != hraft.LogCommand || l.Index <= a.LeaderCommitIndex {
			continue
		}
		err := j.accept(l.Data)
		if err == nil && j.fresh != nil && l.Term == a.Term {
			err = j.fresh(l.Data)
		}
		if err != nil && !j.holds(l) {
			if j.term != a.Term {
				j.note(err)
			}
			j.term, j.until = a.Term, j.now().Add(j.rest)
			return true
		}
	}
	j.until = time.Time{}
	return false
}

// inspected is a snapshot on its way from a leader. It ends with an error in place of its end
// if the Machine could not restore it, so that it never takes the place of what this member
// has: a member that finds out only then could not go on, and not start again.
type inspected struct {
	io.Reader
	copy    *io.PipeWriter
	checked chan struct{}
	verdict error // once checked is closed
}

func inspect(r io.Reader, check func(io.Reader) error) *inspected {
	from, to := io.Pipe()
	i := &inspected{Reader: r, copy: to, checked: make(chan struct{})}
	go func() {
		defer close(i.checked)
		i.verdict = check(from)
		_ = from.CloseWithError(errDoubted) // whatever follows is not waited for
	}()
	return i
}

func (i *inspected) Read(p []byte) (int, error) {
	n, err := i.Reader.Read(p)
	_, _ = i.copy.Write(p[:n])
	if err != nil {
		if verdict := i.end(err); verdict != nil {
			err = verdict
		}
	}
	return n, err
}

// end ends the check, if it has not, and returns what it found.
func (i *inspected) end(why error) error {
	_ = i.copy.CloseWithError(why)
	<-i.checked
	return i.verdict
}

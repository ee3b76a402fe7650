package raft_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
)

// events counts what has happened in TestChaos.
type events struct {
	acknowledged int // commands
	replaced     int // commands that were stored, but never committed
	installed    int // snapshots from a leader
	crashes      int
	leaders      int
}

func (e *events) add(more events) {
	e.acknowledged += more.acknowledged
	e.replaced += more.replaced
	e.installed += more.installed
	e.crashes += more.crashes
	e.leaders += more.leaders
}

func (e events) String() string {
	return fmt.Sprintf("acked=%d replaced=%d installed=%d crashes=%d leaders=%d", e.acknowledged, e.replaced, e.installed, e.crashes, e.leaders)
}

// entry is a log entry as its leader has made it.
type entry struct {
	raft.Position
	command string // empty for the library's own entries
	parent  *entry
	holders map[string]bool // the voters that have synced it
}

// oracle knows every entry that any voter has stored or applied, and checks each step against Raft's invariants.
type oracle struct {
	t        *testing.T
	majority int

	mu        sync.Mutex
	entries   map[raft.Position]*entry
	commands  map[string]*entry
	leaders   map[uint64]string // by term
	committed []*entry          // the commands, in the order in which they were first applied
	refused   []string
	events    events
}

func newOracle(t *testing.T, voters int) *oracle {
	return &oracle{t: t, majority: voters/2 + 1, entries: map[raft.Position]*entry{}, commands: map[string]*entry{}, leaders: map[uint64]string{}}
}

// fail reports only the first violation, because the later ones follow from it.
func (o *oracle) fail(format string, args ...any) {
	if !o.t.Failed() {
		o.t.Errorf(format, args...)
	}
}

// observe runs a check, unless the process has crashed.
func (o *oracle) observe(p *process, check func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !p.crashed.Load() {
		check()
	}
}

// before returns the position that an entry at an index would follow in a process's log.
func (p *process) before(index uint64) raft.Position {
	var l hraft.Log
	err := p.log.GetLog(index-1, &l)
	list, _ := p.log.List()
	if len(list) > 0 && list[0].Index == index-1 {
		return raft.Position{Term: list[0].Term, Index: list[0].Index}
	}
	if err != nil {
		return raft.Position{}
	}
	return raft.Position{Term: l.Term, Index: l.Index}
}

// logEnd returns the position of a process's last entry. It is zero if the log is empty.
func (p *process) logEnd() raft.Position {
	last, _ := p.log.LastIndex()
	var l hraft.Log
	if p.log.GetLog(last, &l) != nil {
		return raft.Position{}
	}
	return raft.Position{Term: l.Term, Index: l.Index}
}

// descendsFrom reports whether an entry is another entry, or comes after it in one log. Every entry descends from nil.
func (e *entry) descendsFrom(other *entry) bool {
	for e != nil && e != other {
		e = e.parent
	}
	return e == other
}

// storing checks that one voter makes all entries of a term, and that logs with a common entry are equal up to it.
func (o *oracle) storing(p *process, logs []*hraft.Log) {
	before, end := p.before(logs[0].Index), p.logEnd()
	o.observe(p, func() {
		parent := o.entries[before]
		if !parent.descendsFrom(o.entries[end]) {
			o.fail("%s has kept entry %d of another history, which it would send as a leader", p.name, end.Index)
		}
		for _, l := range logs {
			e := o.entries[raft.Position{Term: l.Term, Index: l.Index}]
			if e == nil {
				e = o.add(p, l, parent)
			}
			if e.parent != parent || e.command != commandOf(l) {
				o.fail("%s stores entry %d of term %d with another command, or after another entry, than its leader", p.name, l.Index, l.Term)
			}
			parent = e
		}
	})
}

func commandOf(l *hraft.Log) string {
	if l.Type != hraft.LogCommand {
		return ""
	}
	return string(l.Data)
}

func (o *oracle) add(p *process, l *hraft.Log, parent *entry) *entry {
	if leader, known := o.leaders[l.Term]; known && leader != p.name {
		o.fail("both %s and %s make entries of term %d", leader, p.name, l.Term)
	}
	o.leaders[l.Term] = p.name
	e := &entry{Position: raft.Position{Term: l.Term, Index: l.Index}, command: commandOf(l), parent: parent, holders: map[string]bool{}}
	o.entries[e.Position] = e
	if e.command != "" {
		if o.commands[e.command] != nil {
			o.fail("command %s is in two entries", e.command)
		}
		o.commands[e.command] = e
	}
	return e
}

func (o *oracle) stored(p *process, logs []*hraft.Log) {
	o.observe(p, func() {
		for _, l := range logs {
			o.entries[raft.Position{Term: l.Term, Index: l.Index}].holders[p.name] = true
		}
	})
}

// applies checks a process's command with a number, counted from zero.
func (o *oracle) applies(p *process, number int, index uint64, command string) {
	o.observe(p, func() {
		e := o.commands[command]
		if e != nil && number == len(o.committed) && len(e.holders) >= o.majority && o.follows(e) {
			o.committed = append(o.committed, e)
		}
		if number >= len(o.committed) || o.committed[number] != e || e.Index != index {
			o.fail("%s applies entry %d, which is not the next committed command", p.name, index)
		}
	})
}

// follows reports whether the command before an entry is the last committed command.
func (o *oracle) follows(e *entry) bool {
	if len(o.committed) == 0 {
		return lastCommand(e.parent) == nil
	}
	return lastCommand(e.parent) == o.committed[len(o.committed)-1]
}

func lastCommand(e *entry) *entry {
	for e != nil && e.command == "" {
		e = e.parent
	}
	return e
}

func (o *oracle) answered(p *process, command string, index uint64, err error) {
	o.observe(p, func() {
		switch e := o.commands[command]; {
		case err == nil && (e == nil || e.Index != index || index > o.lastCommitted()):
			o.fail("%s acknowledges command %s as entry %d, which is not committed", p.name, command, index)
		case err == nil:
			o.events.acknowledged++
		case !errors.Is(err, raft.ErrUncertain):
			o.refused = append(o.refused, command)
		}
	})
}

func (o *oracle) lastCommitted() uint64 {
	if len(o.committed) == 0 {
		return 0
	}
	return o.committed[len(o.committed)-1].Index
}

// committedIndex is the index of the last command that any voter has applied.
func (o *oracle) committedIndex() uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.lastCommitted()
}

func (o *oracle) noteCrash() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.events.crashes++
}

// checkReplay checks the state that a stale backup would compute from the disk of a crashed voter: it must be that of
// a log that some leader had. It also notes the entries that have survived although their sync had not ended.
func (o *oracle) checkReplay(p *process) {
	m := &counter{}
	end, err := raft.ReplayToEnd(p.log, m)
	o.observe(p, func() {
		want := 0
		for e := o.entries[end]; e != nil; e = e.parent {
			e.holders[p.name] = true
			if e.command != "" {
				want++
			}
		}
		if got := int(m.count.Load()); err != nil || got != want || m.last != "" && o.commands[m.last] != lastCommand(o.entries[end]) {
			o.fail("the replay of %s has %d commands up to %+v, want %d: %v", p.name, got, end, want, err)
		}
	})
}

// verdict makes the checks that need the whole run.
func (o *oracle) verdict() events {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, command := range o.refused {
		if o.commands[command] != nil {
			o.fail("command %s was refused, but is in a log", command)
		}
	}
	o.events.replaced = len(o.commands) - len(o.committed)
	o.events.leaders = len(o.leaders) - 1 // The first term has only the configuration.
	return o.events
}

// counter is a Machine that counts its commands. That is its whole state, because the oracle checks each command.
type counter struct {
	process *process // nil in a replay
	count   atomic.Int64
	last    string
}

func (m *counter) Apply(index uint64, data []byte) any {
	m.last = string(data)
	if m.process != nil {
		m.process.oracle.applies(m.process, int(m.count.Load()), index, m.last)
	}
	m.count.Add(1)
	return nil
}

func (m *counter) Snapshot() (io.WriterTo, error) {
	return bytes.NewBufferString(strconv.FormatInt(m.count.Load(), 10)), nil
}

func (m *counter) Restore(r io.Reader) error {
	var count int64
	if _, err := fmt.Fscan(r, &count); err != nil {
		return err
	}
	before := m.count.Swap(count)
	if p := m.process; p != nil && p.running.Load() {
		p.oracle.observe(p, func() {
			p.oracle.events.installed++
			if count < before {
				p.oracle.fail("%s goes back from %d to %d commands", p.name, before, count)
			}
		})
	}
	return nil
}

func (m *counter) SetVoters(uint64, []string) {}

func (m *counter) isCurrent() bool {
	o := m.process.oracle
	o.mu.Lock()
	defer o.mu.Unlock()
	return int(m.count.Load()) == len(o.committed)
}

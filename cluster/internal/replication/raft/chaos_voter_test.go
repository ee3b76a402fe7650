package raft_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/test/fakedisk"
	"rpp-node/store"
	"rpp-node/store/raftlog"
)

// voter is a voter of TestChaos through all its crashes.
type voter struct {
	id   string
	disk *fakedisk.Memory
	*process

	isolated    bool
	wasIsolated bool // in the current round
}

// process is a voter from its start to its crash.
type process struct {
	name    string
	oracle  *oracle
	files   *fakedisk.Memory
	db      *store.DB
	log     *raftlog.Log
	machine *counter
	node    *raft.Node
	// crashed makes the oracle ignore the process, whose goroutines go on with a disk that no longer exists.
	crashed atomic.Bool
	running atomic.Bool   // after Open
	term    atomic.Uint64 // the last one that it has begun to store
}

func (c *chaos) start(v *voter) {
	p := &process{name: v.id, oracle: c.oracle, files: v.disk}
	p.machine = &counter{process: p}
	var err error
	p.db, err = store.Open(store.Options{FS: v.disk, Dir: "raft", CacheBytes: 8 << 20, MemTableBytes: 256 << 10, StopOnCorruption: true})
	if err == nil {
		p.log, err = raftlog.Open(p.db)
	}
	if err != nil {
		c.t.Fatalf("the store of %s does not open: %v", v.id, err)
	}
	c.oracle.checkReplay(p)
	conf := raft.Config{
		ID: v.id, Address: address(v.id), Machine: p.machine,
		Logs: watchedLog{p.log, p}, Stable: watchedLog{p.log, p}, Snapshots: p.log, IsCorrupt: store.IsCorruption,
		OnFault: func(err error) { c.oracle.fail("%s stops, although its disk is sound: %v", v.id, err) },
	}
	for _, v := range c.voters {
		conf.Bootstrap = append(conf.Bootstrap, raft.Server{ID: v.id, Address: address(v.id), Voter: true})
	}
	if c.streams {
		conf.Stream = c.net.Stream(conf.Address)
	} else {
		conf.Transport = c.net.Transport(conf.Address)
	}
	c.tune(&conf)
	if p.node, err = raft.Open(conf); err != nil {
		c.t.Fatalf("%s does not start: %v", v.id, err)
	}
	p.running.Store(true)
	v.process = p
	c.drawSyncTime(v)
}

func (c *chaos) drawSyncTime(v *voter) { v.disk.SetSyncTime(c.milliseconds(1, 10, 10, 50)) }

// crash cuts a voter's power, and starts the voter again.
func (c *chaos) crash(v *voter) {
	v.crashed.Store(true)
	c.net.Kill(address(v.id))
	v.disk = v.disk.Crash(c.rng)
	c.background.Go(v.process.end)
	c.oracle.noteCrash()
	c.pause(time.Second)
	c.start(v)
}

func (p *process) end() {
	p.files.SetSyncTime(0)
	err := p.node.Close()
	time.Sleep(time.Second) // A sync that has begun must end before Pebble closes.
	if err := errors.Join(err, p.db.Close()); err != nil {
		p.oracle.fail("%s does not close: %v", p.name, err)
	}
}

func (v *voter) String() string {
	first, _ := v.log.FirstIndex()
	last, _ := v.log.LastIndex()
	var snapshot uint64
	if list, _ := v.log.List(); len(list) > 0 {
		snapshot = list[0].Index
	}
	return fmt.Sprintf("\n%s is %s in term %d, has a snapshot of %d and the entries %d to %d, and has committed %d and applied %d",
		v.id, v.node.State(), v.node.Term(), snapshot, first, last, v.node.CommitIndex(), v.node.AppliedIndex())
}

// watchedLog shows the oracle what a process stores.
type watchedLog struct {
	*raftlog.Log
	process *process
}

func (w watchedLog) StoreLog(entry *hraft.Log) error { return w.StoreLogs([]*hraft.Log{entry}) }

func (w watchedLog) StoreLogs(entries []*hraft.Log) error {
	w.process.oracle.storing(w.process, entries)
	err := w.Log.StoreLogs(entries)
	if err == nil {
		w.process.oracle.stored(w.process, entries)
	}
	return err
}

func (w watchedLog) SetUint64(key []byte, value uint64) error {
	if string(key) == "CurrentTerm" {
		if before := w.process.term.Swap(value); value < before {
			w.process.oracle.fail("%s goes back from term %d to term %d", w.process.name, before, value)
		}
	}
	return w.Log.SetUint64(key, value)
}

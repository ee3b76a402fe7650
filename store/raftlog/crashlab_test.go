package raftlog

import (
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"rpp-node/store"
)

var (
	crashSeeds  = flag.Int("crash.seeds", 2, "seeds of the crash lab")
	crashFrom   = flag.Int("crash.from", 0, "the first of them")
	crashRounds = flag.Int("crash.rounds", 12, "rounds of crashes for each seed")
)

const (
	labNodes      = 3
	labClients    = 4
	labRPCTimeout = 300 * time.Millisecond
)

// stores is what a node keeps: a Log, or one with a planted bug.
type stores interface {
	raft.LogStore
	raft.StableStore
}

// lab is three nodes with disks that lose what was not synced, and clients that remember
// what was acknowledged to them.
type lab struct {
	t       *testing.T
	rng     *rand.Rand
	plant   func(*Log) stores
	compact bool // take snapshots and delete what they hold
	nodes   []*labNode
	crashed chan *labNode // by the crash points of the stable store

	installs atomic.Int64 // snapshots sent to a follower
	calm     atomic.Bool  // no node crashes by itself any more

	mu      sync.Mutex
	leaders map[uint64]raft.ServerID // guarded by mu: who led a term
	wrong   []string                 // guarded by mu: what else must not be
	acked   []string                 // guarded by mu
}

// labNode is a node through its lives.
type labNode struct {
	id   raft.ServerID
	fs   *vfs.MemFS // of the life that is current or begins next
	life atomic.Pointer[life]
}

// life is a node between two crashes.
type life struct {
	raft *raft.Raft
	gate *gate
	db   *store.DB
	fsm  *labFSM

	calls atomic.Int64 // of clients that wait for raft
}

func (l *lab) leads(term uint64, id raft.ServerID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if other, ok := l.leaders[term]; ok && other != id {
		l.wrong = append(l.wrong, fmt.Sprintf("term %d is led by %s and %s", term, other, id))
	}
	l.leaders[term] = id
}

func (l *lab) note(wrong string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wrong = append(l.wrong, wrong)
}

func (l *lab) start(n *labNode) {
	db, err := store.Open(store.Options{FS: n.fs, Dir: "raft", CacheBytes: 1 << 20, MemTableBytes: 128 << 10, StopOnCorruption: true, ReuseLogs: true})
	if err != nil {
		l.t.Fatalf("%s: %v", n.id, err)
	}
	log, err := Open(db)
	if err != nil {
		l.t.Fatalf("%s: %v", n.id, err)
	}
	v := &life{db: db, gate: newGate(l, n.id), fsm: &labFSM{}}
	cfg := raft.DefaultConfig()
	cfg.LocalID = n.id
	cfg.Logger = hclog.NewNullLogger()
	if l.compact {
		cfg.SnapshotInterval, cfg.SnapshotThreshold, cfg.TrailingLogs = 400*time.Millisecond, 100, 20
	}
	if exists, err := raft.HasExistingState(log, log, log); err != nil {
		l.t.Fatalf("%s: %v", n.id, err)
	} else if !exists {
		var servers []raft.Server
		for i := range labNodes {
			id := fmt.Sprint("n", i)
			servers = append(servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		}
		if err := raft.BootstrapCluster(cfg, log, log, log, v.gate, raft.Configuration{Servers: servers}); err != nil {
			l.t.Fatalf("%s: %v", n.id, err)
		}
	}
	planted := l.plant(log)
	stable := &crashPoints{StableStore: planted, crash: func() { l.crashAt(n, v) }, calm: &l.calm, rng: rand.New(rand.NewPCG(l.rng.Uint64(), 1))}
	if v.raft, err = raft.NewRaft(cfg, v.fsm, planted, stable, log, v.gate); err != nil {
		l.t.Fatalf("%s: %v", n.id, err)
	}
	stable.armed.Store(true)
	n.life.Store(v)
	for _, other := range l.nodes {
		if o := other.life.Load(); other != n && o != nil {
			o.gate.Connect(raft.ServerAddress(n.id), v.gate.InmemTransport)
			v.gate.Connect(raft.ServerAddress(other.id), o.gate.InmemTransport)
		}
	}
}

// kill is the moment of a crash: the node falls silent, then its disk is copied.
func (l *lab) kill(n *labNode, v *life, rng *rand.Rand) bool {
	if !v.gate.dead.CompareAndSwap(false, true) {
		return false
	}
	n.fs = n.fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: rng.IntN(101), RNG: rng})
	return true
}

// crashAt is called on the node's own goroutine, between two writes.
func (l *lab) crashAt(n *labNode, v *life) {
	if l.kill(n, v, rand.New(rand.NewPCG(uint64(len(n.id)), uint64(time.Now().UnixNano())))) {
		l.crashed <- n
	}
}

// bury ends the goroutines of a dead node.
func (l *lab) bury(n *labNode) {
	v := n.life.Swap(nil)
	v.gate.DisconnectAll()
	for _, other := range l.nodes {
		if o := other.life.Load(); o != nil {
			o.gate.Disconnect(raft.ServerAddress(n.id))
		}
	}
	// Raft answers nobody whose entry it is applying when it shuts down.
	for v.calls.Load() > 0 {
		time.Sleep(10 * time.Millisecond)
	}
	v.raft.Shutdown().Error()
	v.gate.stop()
	if err := v.db.Close(); err != nil {
		l.t.Errorf("%s: close: %v", n.id, err)
	}
}

// apply says whether the value was acknowledged. A dead node takes none.
func (v *life) apply(value string) bool {
	v.calls.Add(1)
	defer v.calls.Add(-1)
	return !v.gate.dead.Load() && v.raft.Apply([]byte(value), time.Second).Error() == nil
}

// client proposes values of its own and remembers those that a living leader acknowledged.
func (l *lab) client(c int, stop <-chan struct{}) {
	for i := 0; ; i++ {
		select {
		case <-stop:
			return
		case <-time.After(5 * time.Millisecond):
		}
		for _, n := range l.nodes {
			v := n.life.Load()
			if v == nil || v.raft.State() != raft.Leader {
				continue
			}
			value := fmt.Sprintf("%d-%d-%s", c, i, n.id)
			if v.apply(value) && !v.gate.dead.Load() {
				l.mu.Lock()
				l.acked = append(l.acked, value)
				l.mu.Unlock()
			}
		}
	}
}

// run crashes one to three nodes at once, round after round, and gives how many nodes
// crashed and which acknowledged values are nowhere at the end.
func (l *lab) run() (crashes int, lost []string) {
	for i := range labNodes {
		l.nodes = append(l.nodes, &labNode{id: raft.ServerID(fmt.Sprint("n", i)), fs: vfs.NewCrashableMem()})
	}
	for _, n := range l.nodes {
		l.start(n)
	}
	stop := make(chan struct{})
	var clients sync.WaitGroup
	for c := range labClients {
		clients.Go(func() { l.client(c, stop) })
	}
	rounds := *crashRounds
	if testing.Short() {
		rounds = min(rounds, 4)
	}
	for range rounds {
		crashes += l.wait(time.Duration(l.rng.IntN(2500)) * time.Millisecond)
		var down []*labNode
		for _, i := range l.rng.Perm(labNodes)[:1+l.rng.IntN(labNodes)] { // three: power loss
			n := l.nodes[i]
			if l.kill(n, n.life.Load(), l.rng) {
				down = append(down, n)
			}
		}
		for _, n := range down {
			l.bury(n)
			crashes++
		}
		crashes += l.wait(time.Duration(l.rng.IntN(500)) * time.Millisecond)
		for _, n := range down {
			l.start(n)
		}
	}
	close(stop)
	clients.Wait()
	l.calm.Store(true)
	crashes += l.wait(time.Second)
	lost = l.settle()
	for _, n := range l.nodes {
		if n.life.Load() != nil {
			l.bury(n)
		}
	}
	time.Sleep(30 * time.Second) // timers of raft
	return crashes, lost
}

// wait lets time pass and starts again the nodes that crash between two writes.
func (l *lab) wait(d time.Duration) (crashes int) {
	deadline := time.After(d)
	for {
		select {
		case n := <-l.crashed:
			l.bury(n)
			l.start(n)
			crashes++
		case <-deadline:
			return crashes
		}
	}
}

// settle waits for a leader that has applied everything, and compares the nodes.
func (l *lab) settle() (lost []string) {
	var lead *life
	for range 600 {
		l.wait(50 * time.Millisecond)
		for _, n := range l.nodes {
			if v := n.life.Load(); v != nil && v.raft.State() == raft.Leader && v.raft.Barrier(time.Second).Error() == nil {
				lead = v
			}
		}
		if lead != nil && !lead.gate.dead.Load() {
			break
		}
		lead = nil
	}
	if lead == nil {
		l.note("no leader at the end")
		return nil
	}
	l.wait(3 * time.Second)
	want := lead.fsm.values()
	have := make(map[string]bool, len(want))
	for _, v := range want {
		have[v] = true
	}
	for _, v := range l.acked {
		if !have[v] {
			lost = append(lost, v)
		}
	}
	for _, n := range l.nodes {
		if v := n.life.Load(); v != nil && !slices.Equal(v.fsm.values(), want) {
			l.note(string(n.id) + " has another state than the leader")
		}
	}
	return lost
}

// crashPoints crashes the node now and then before or after a write of term or vote.
type crashPoints struct {
	raft.StableStore
	crash func()
	calm  *atomic.Bool
	rng   *rand.Rand // of raft's main goroutine
	armed atomic.Bool
}

func (c *crashPoints) maybe() {
	if c.armed.Load() && !c.calm.Load() && c.rng.IntN(12) == 0 {
		c.crash()
	}
}

func (c *crashPoints) Set(k, v []byte) error {
	c.maybe()
	defer c.maybe()
	return c.StableStore.Set(k, v)
}

func (c *crashPoints) SetUint64(k []byte, v uint64) error {
	c.maybe()
	defer c.maybe()
	return c.StableStore.SetUint64(k, v)
}

// labFSM is the list of values.
type labFSM struct {
	mu   sync.Mutex
	list []string // guarded by mu
}

func (f *labFSM) values() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.list)
}

func (f *labFSM) Apply(l *raft.Log) any {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = append(f.list, string(l.Data))
	return nil
}

func (f *labFSM) Snapshot() (raft.FSMSnapshot, error) { return labSnapshot(f.values()), nil }

func (f *labFSM) Restore(r io.ReadCloser) error {
	defer r.Close()
	b, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	var list []string
	for len(b) > 0 {
		n := 2 + int(binary.LittleEndian.Uint16(b))
		list = append(list, string(b[2:n]))
		b = b[n:]
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.list = list
	return nil
}

type labSnapshot []string

func (s labSnapshot) Persist(sink raft.SnapshotSink) error {
	var b []byte
	for _, v := range s {
		b = binary.LittleEndian.AppendUint16(b, uint16(len(v)))
		b = append(b, v...)
	}
	_, err := sink.Write(b)
	return errors.Join(err, sink.Close())
}

func (labSnapshot) Release() {}

// outcome sums up the seeds of a lab.
type outcome struct{ crashes, acked, lost, wrong, installs int }

func (o *outcome) runSeed(t *testing.T, seed int, plant func(*Log) stores, compact bool) {
	synctest.Test(t, func(t *testing.T) {
		l := &lab{
			t: t, rng: rand.New(rand.NewPCG(uint64(seed), 9)), plant: plant, compact: compact,
			crashed: make(chan *labNode, labNodes), leaders: map[uint64]raft.ServerID{},
		}
		crashes, lost := l.run()
		o.crashes += crashes
		o.acked += len(l.acked)
		o.lost += len(lost)
		o.wrong += len(l.wrong)
		o.installs += int(l.installs.Load())
		if len(lost) > 0 || len(l.wrong) > 0 {
			t.Logf("seed %d: lost %d of %d (%.3q …), %q; again: go test -run 'TestCrashLab$' -crash.from=%d -crash.seeds=1",
				seed, len(lost), len(l.acked), lost[:min(3, len(lost))], l.wrong, seed)
		}
	})
}

// Whatever nodes crash, together or between two writes of a vote: what was acknowledged
// stays, no term has two leaders, all nodes end with the same state.
func TestCrashLab(t *testing.T) {
	var o outcome
	for seed := *crashFrom; seed < *crashFrom+*crashSeeds; seed++ {
		o.runSeed(t, seed, func(l *Log) stores { return l }, seed%4 != 3)
	}
	t.Logf("seeds=%d crashes=%d acked=%d lost=%d wrong=%d installs=%d", *crashSeeds, o.crashes, o.acked, o.lost, o.wrong, o.installs)
	if o.lost > 0 || o.wrong > 0 {
		t.Fail()
	}
	if o.acked == 0 || o.crashes == 0 {
		t.Error("nothing happened")
	}
}

// noSync is a log that acknowledges before the disk has it.
type noSync struct{ *Log }

func (l noSync) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

func (l noSync) StoreLogs(entries []*raft.Log) error {
	first, _ := l.bounds()
	b := l.db.NewBatch()
	for _, e := range entries {
		v, err := appendEntry(nil, e)
		if err != nil {
			return err
		}
		b.Set(logKey(e.Index), v)
	}
	if err := b.Commit(false); err != nil {
		return err
	}
	if first == 0 {
		first = entries[0].Index
	}
	l.setBounds(first, entries[len(entries)-1].Index)
	return nil
}

// The lab sees a log that does not sync. It takes no snapshots: raft does not cope with a
// follower whose log has been lost beyond one.
func TestCrashLabCatchesNoSync(t *testing.T) {
	if testing.Short() {
		t.Skip("run by: make test-full") // as testenv.FullOnly does, which store may not import
	}
	var o outcome
	for seed := 0; seed < 20 && o.lost == 0; seed++ {
		o.runSeed(t, seed, func(l *Log) stores { return noSync{l} }, false)
	}
	t.Logf("crashes=%d acked=%d lost=%d", o.crashes, o.acked, o.lost)
	if o.lost == 0 {
		t.Error("a log that loses entries passed")
	}
}

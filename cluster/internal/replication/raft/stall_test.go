package raft_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/internal/replication/diskwatch"
	"rpp-node/cluster/internal/replication/raft"
)

const electionTimeout = 300 * time.Millisecond

// volume is a disk whose syncs can be delayed or frozen.
type volume struct {
	delay  atomic.Int64
	frozen atomic.Bool
	syncs  atomic.Uint64
}

func (v *volume) Syncs() uint64 { return v.syncs.Load() }

func (v *volume) Probe() error {
	time.Sleep(time.Duration(v.delay.Load()))
	for v.frozen.Load() {
		time.Sleep(10 * time.Millisecond)
	}
	v.syncs.Add(1)
	return nil
}

// syncedStore syncs its volume as often as the store of a node does.
type syncedStore struct {
	*hraft.InmemStore
	on *volume
}

func (s syncedStore) StoreLogs(l []*hraft.Log) error {
	return errors.Join(s.on.Probe(), s.InmemStore.StoreLogs(l))
}

func (s syncedStore) Set(k, v []byte) error { return errors.Join(s.on.Probe(), s.InmemStore.Set(k, v)) }

func (s syncedStore) SetUint64(k []byte, v uint64) error {
	if string(k) == "LastVoteTerm" { // it is written together with the candidate
		return s.InmemStore.SetUint64(k, v)
	}
	return errors.Join(s.on.Probe(), s.InmemStore.SetUint64(k, v))
}

// watchedCluster is three voters, each with a volume for its log and a volume for its data.
type watchedCluster struct {
	*cluster
	log, data map[string]*volume
}

func withVolumes(t *testing.T, delays map[string]time.Duration, f func(*testing.T, watchedCluster)) {
	bubble(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(context.Background())
		var watches sync.WaitGroup
		c := watchedCluster{log: map[string]*volume{}, data: map[string]*volume{}}
		c.cluster = &cluster{t: t}
		c.change = func(conf *raft.Config) {
			if conf.ID == "a" {
				c.net.Timeout(3 * time.Second) // as between nodes
			}
			log, data := new(volume), new(volume)
			log.delay.Store(int64(delays[conf.ID]))
			c.log[conf.ID], c.data[conf.ID] = log, data
			w := diskwatch.New(diskwatch.ForElection(electionTimeout))
			w.Add("raft", log)
			w.Add("data", data)
			watches.Go(func() { w.Run(ctx) })
			s := syncedStore{conf.Logs.(*hraft.InmemStore), log}
			conf.Logs, conf.Stable, conf.Disk = s, s, w
		}
		c.boot(3)
		defer func() {
			c.freezeAll(false)
			c.close()
			cancel()
			watches.Wait()
			time.Sleep(time.Minute) // delayed syncs end
		}()
		f(t, c)
	})
}

func (c watchedCluster) freezeAll(frozen bool) {
	for id := range c.log {
		c.log[id].frozen.Store(frozen)
		c.data[id].frozen.Store(frozen)
	}
}

func TestStalledLeaderStepsDown(t *testing.T) {
	for _, name := range []string{"log, idle", "log, writing", "data"} {
		t.Run(name, func(t *testing.T) {
			withVolumes(t, nil, func(t *testing.T, c watchedCluster) {
				old := c.leader()
				c.apply(old, "before")
				<-old.node.Leadership()
				disk := c.log[old.id]
				if name == "data" {
					disk = c.data[old.id]
				}
				disk.frozen.Store(true)
				began := time.Now()
				if name == "log, writing" {
					if _, _, err := old.node.Apply(within(time.Minute), []byte("lost")); !errors.Is(err, raft.ErrUncertain) {
						t.Errorf("the command that waited for the disk: %v", err)
					}
				}
				next := c.leader(c.others(old)...)
				c.apply(next, "after")
				if took := time.Since(began); took > 8*electionTimeout {
					t.Errorf("the next command was committed after %v", took)
				}
				time.Sleep(electionTimeout)
				if <-old.node.Leadership() || old.node.State() == raft.Leader {
					t.Error("the stalled member still claims to lead")
				}
				var notLeader *raft.NotLeaderError
				if _, _, err := old.node.Apply(short(), []byte("refused")); !errors.As(err, &notLeader) || notLeader.ID != next.id {
					t.Errorf("the stalled member answers %v, want it to name %s", err, next.id)
				}

				term := next.node.Term()
				if err := next.node.TransferLeadership(short(), old.id); err == nil {
					t.Error("the lead was handed to the stalled member")
				}
				time.Sleep(time.Minute)
				disk.frozen.Store(false)
				time.Sleep(15 * time.Second)
				if got := c.agree(); !slices.Equal(got, []string{"before", "after"}) || next.node.Term() != term {
					t.Errorf("committed %q, and the term went from %d to %d", got, term, next.node.Term())
				}
				if err := next.node.TransferLeadership(short(), old.id); err != nil {
					t.Fatal(err)
				}
				c.apply(c.leader(old), "recovered")
			})
		})
	}
}

// A member whose data is stalled could store votes, but must not win an election.
func TestStalledMemberDoesNotCampaign(t *testing.T) {
	for range 10 {
		withVolumes(t, nil, func(t *testing.T, c watchedCluster) {
			old := c.leader()
			stalled, sound := c.others(old)[0], c.others(old)[1]
			c.data[stalled.id].frozen.Store(true)
			time.Sleep(10 * electionTimeout)
			_ = old.node.Close()
			old.node = nil
			if l := c.leader(); l != sound {
				t.Errorf("%s leads with a stalled disk", l.id)
			}
		})
	}
}

func TestNoElectionThatCannotHelp(t *testing.T) {
	for name, trouble := range map[string]func(watchedCluster, *member){
		"all disks stall":    func(c watchedCluster, _ *member) { c.freezeAll(true) },
		"a follower stalls":  func(c watchedCluster, l *member) { c.log[c.others(l)[0].id].frozen.Store(true) },
		"the leader is slow": func(c watchedCluster, l *member) { c.log[l.id].delay.Store(int64(1200 * time.Millisecond)) },
		"the leader becomes ever slower": func(c watchedCluster, l *member) {
			for _, d := range []time.Duration{time.Second, 2 * time.Second, 5 * time.Second} {
				c.log[l.id].delay.Store(int64(d))
				time.Sleep(40 * time.Second)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withVolumes(t, nil, func(t *testing.T, c watchedCluster) {
				l := c.leader()
				term := l.node.Term()
				trouble(c, l)
				time.Sleep(20 * time.Second)
				c.freezeAll(false)
				if _, _, err := l.node.Apply(within(time.Minute), []byte("x")); err != nil || l.node.Term() != term {
					t.Errorf("the term went from %d to %d; the command: %v", term, l.node.Term(), err)
				}
			})
		})
	}
}

func TestElectionEndsOnSlowDisks(t *testing.T) {
	const ms = time.Millisecond
	for _, delays := range []map[string]time.Duration{
		{"a": 250 * ms, "b": 250 * ms, "c": 250 * ms},
		{"a": 1000 * ms, "b": 1000 * ms, "c": 1000 * ms},
		{"b": 500 * ms, "c": 500 * ms},
	} {
		withVolumes(t, delays, func(t *testing.T, c watchedCluster) {
			time.Sleep(time.Minute)
			term := c.members[0].node.Term()
			time.Sleep(20 * time.Second)
			i := slices.IndexFunc(c.members, func(m *member) bool { return m.node.State() == raft.Leader })
			if i < 0 || c.members[i].node.Term() != term {
				t.Fatalf("%v: no leader has held term %d", delays, term)
			}
			if _, _, err := c.members[i].node.Apply(within(time.Minute), []byte("x")); err != nil {
				t.Errorf("%v: %v", delays, err)
			}
		})
	}
}

func TestLeaderResignsInFavourOfItsPreferredSuccessor(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var preferred atomic.Value
		c := newCluster(t, 3, func(conf *raft.Config) {
			conf.Successors = func() []string { return []string{preferred.Load().(string)} }
		})
		defer c.close()
		for i := range 4 {
			old := c.leader()
			time.Sleep(time.Second) // The followers' logs become equal.
			heir := c.others(old)[i%2]
			preferred.Store(heir.id)
			if heir.node.Resign("it is a test") || !old.node.Resign("it is a test") {
				t.Fatal("the leader must resign, and a follower must not")
			}
			time.Sleep(electionTimeout / 2)
			if heir.node.State() != raft.Leader {
				t.Fatalf("round %d: %s has not taken over from %s", i, heir.id, old.id)
			}
		}
	})
}

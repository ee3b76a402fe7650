package self

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	mathrand "math/rand"
	"net"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/base/jitter"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
)

// Self is the running node. Its exported fields are set before any goroutine reads them, and never
// change afterwards.
type Self struct {
	Config  config.Config
	Version string
	Build   string
	Log     *slog.Logger
	Now     func() time.Time
	Rand    io.Reader
	Disk    identity.FS
	Stores  store.FS // nil for the operating system's file system
	Dial    func(ctx context.Context, address string) (net.Conn, error)
	// OmittedKeys lists the keys that the file of Config lacks.
	OmittedKeys []string
	// Peers are addresses of voters from the command line. Load adds a worker's stored peers.
	Peers []string
	// UserLifetime is the lifetime of a user's renewed certificate, or 0 for the default.
	UserLifetime time.Duration
	// Pressure says whether the node is short of memory.
	Pressure *share.Pressure

	// Load sets these fields.
	Dir           datadir.Dir
	Started       time.Time
	Name          string
	Cluster       string
	ChainID       uint64
	SecurityFloor float64 // when the node joined; Policy has the present floor
	Role          identity.Role

	// These fields are set when the identity is loaded and when the listeners are open.
	ID            fsm.NodeID
	Key           ed25519.PrivateKey
	APIAddress    string
	GossipAddress string

	mu         sync.Mutex // guards membership, and is held while its file is written
	membership datadir.Membership

	randomMu sync.Mutex // guards random
	random   *mathrand.Rand
}

// Load reads the membership from the data directory.
func (s *Self) Load() error {
	s.Dir, s.Started, s.random = datadir.Dir(s.Config.Node.Data), s.Now(), jitter.New(s.Rand)
	m, err := datadir.ReadMembership(s.Disk, string(s.Dir))
	if err != nil {
		return err
	}
	s.membership, s.Name, s.Cluster, s.ChainID, s.SecurityFloor = *m, m.Name, m.Cluster, m.ChainID, m.SecurityFloor
	if s.Role, err = m.ParseRole(); err != nil {
		return err
	}
	if !s.Role.Node() {
		return fmt.Errorf("%s holds the identity of %s, not of a node", s.Dir, s.Role.One())
	}
	if s.Role == identity.Worker {
		stored, err := datadir.ReadPeers(s.Disk, s.Dir)
		s.Peers = hosts.Union(s.Peers, stored)
		return err
	}
	return nil
}

// Membership returns a copy of the membership file's contents.
func (s *Self) Membership() datadir.Membership {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.membership
	m.Voters, m.Seeds = slices.Clone(m.Voters), slices.Clone(m.Seeds)
	return m
}

// UpdateMembership changes the membership and writes its file.
func (s *Self) UpdateMembership(change func(*datadir.Membership)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.membership)
	return s.membership.Write(s.Disk, string(s.Dir))
}

// ElectionTimeout returns Raft's election timeout on this node.
func (s *Self) ElectionTimeout() time.Duration {
	return stretch.Setting(time.Duration(s.Config.Advanced.Election), time.Duration(config.Default().Advanced.Election))
}

// NewRand returns a new source of jitter for one goroutine.
func (s *Self) NewRand() *mathrand.Rand {
	s.randomMu.Lock()
	defer s.randomMu.Unlock()
	return mathrand.New(mathrand.NewSource(s.random.Int63()))
}

// Operator returns the ID of the operator whose key is in this node's data directory. The ID is zero if there is
// no key, and nil if the key cannot be read.
func (s *Self) Operator() []byte {
	id, err := identity.OpenDir(s.Disk, datadir.Dir(datadir.OperatorDir(string(s.Dir))).Identity()).ID()
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return id[:]
}

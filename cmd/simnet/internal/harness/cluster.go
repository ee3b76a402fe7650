package harness

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/client"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/local"
	"rpp-node/cluster/worker"
	"rpp-node/store/tempfile"
)

// tenant is whose jobs simnet's are.
const tenant = "simnet"

// startTimeout bounds the founding of a cluster.
const startTimeout = 2 * time.Minute

// How long voters and workers wait for a leader that is silent. Voters share the processors
// with the workers, so one may be late without being gone; the network is none.
const (
	election = time.Second
	lease    = 2 * time.Second
)

// OpenDevice starts the process of a worker's device.
type OpenDevice func(ctx context.Context, name string, threads int, env []string, log *slog.Logger) (worker.Device, error)

// cluster is who proves: one in this process, or one that runs somewhere.
type cluster struct {
	*client.Client
	member *datadir.Membership
	local  *local.Cluster // nil if it runs somewhere
	data   string         // identity of the validator
	net    network        // between the nodes, if they are here
	clock  stopwatch
	end    func() error
}

// open has a cluster ready.
func (r *Run) open(ctx context.Context) (*cluster, error) {
	if r.Data == "" {
		return r.found(ctx)
	}
	member, err := datadir.ReadMembership(identity.OS, r.Data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.Data, err)
	}
	as, err := client.Open(r.Data, r.API...)
	if err != nil {
		return nil, err
	}
	return &cluster{Client: as, member: member, data: r.Data, end: func() error { as.Close(); return nil }}, nil
}

// found starts a cluster in a temporary directory.
func (r *Run) found(ctx context.Context) (_ *cluster, err error) {
	c := &cluster{}
	dir, removeDir, err := tempfile.Dir("simnet")
	if err != nil {
		return nil, err
	}
	logFile, err := os.Create(filepath.Join(r.Artifacts, logName))
	if err != nil {
		removeDir()
		return nil, err
	}
	c.end = func() (err error) {
		if c.Client != nil {
			c.Client.Close()
		}
		if c.local != nil {
			c.net.heal()
			err = c.local.Close()
		}
		logFile.Close()
		removeDir()
		return err
	}
	defer func() {
		if err != nil {
			c.end()
		}
	}()
	level, err := r.Scenario.LogLevel()
	if err != nil {
		return nil, err
	}
	logs := slog.New(slog.NewTextHandler(logFile, &slog.HandlerOptions{Level: level}))
	log := func(name string) *slog.Logger { return logs.With("node", name) }
	var env []string
	for name, value := range r.Scenario.Env {
		env = append(env, name+"="+value)
	}
	size := r.Scenario.Cluster
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	c.local, err = local.Start(ctx, local.Options{
		Dir: dir, Cluster: tenant, Voters: size.Voters, Workers: size.Workers, Version: r.Revision, Build: r.Revision, Log: log, Progress: r.Say, Dial: c.net.dial,
		Adapt: func(_ string, k *config.Config) {
			k.Advanced.Election, k.Advanced.Lease = config.Duration(election), config.Duration(lease)
			k.Advanced.Heartbeat = config.Duration(lease / 10)
		},
		Device: func(ctx context.Context, name string, i int) (worker.Device, error) {
			d, err := r.Device(ctx, fmt.Sprintf("%s/%d", name, i), r.threads(), slices.Concat(env, []string{fmt.Sprint("RPP_SIMNET_GPU=", r.Scenario.Consensus.UseGPU)}), log(name))
			if err != nil {
				return nil, err
			}
			return timed{d, &c.clock}, nil
		},
		Reference: func(ctx context.Context) (worker.Device, error) {
			return r.Device(ctx, "reference", 1, append(env, "RPP_KERNELS=portable"), log("reference"))
		},
	})
	if err != nil {
		return nil, err
	}
	v, err := c.local.Validator(ctx, tenant)
	if err != nil {
		return nil, err
	}
	c.member = &v.Membership
	v.Close()
	c.data = filepath.Join(dir, "validator-"+tenant)
	c.Client, err = client.Open(c.data, c.local.Addresses()...)
	return c, err
}

// threads are those of one worker.
func (r *Run) threads() int {
	if n := r.Scenario.Cluster.Threads; n > 0 {
		return n
	}
	return max(runtime.GOMAXPROCS(0)/r.Scenario.Cluster.Workers, 1)
}

// stopwatch knows how long devices worked on jobs.
type stopwatch struct {
	mu   sync.Mutex
	took map[client.ID]time.Duration // guarded by mu
}

// lap returns what a job took, and forgets it.
func (s *stopwatch) lap(id client.ID) (time.Duration, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	d, ok := s.took[id]
	delete(s.took, id)
	return d, ok
}

// timed is a device whose proofs are timed.
type timed struct {
	worker.Device
	clock *stopwatch
}

func (d timed) Run(ctx context.Context, t *worker.Task, begin func(string)) (*worker.Result, error) {
	id := client.ID(t.Spec.ID())
	made, err := d.Device.Run(ctx, t, begin)
	if err == nil {
		d.clock.mu.Lock()
		if d.clock.took == nil {
			d.clock.took = map[client.ID]time.Duration{}
		}
		d.clock.took[id] = made.Usage.Wall
		d.clock.mu.Unlock()
	}
	return made, err
}

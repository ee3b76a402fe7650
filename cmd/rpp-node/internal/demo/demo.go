package demo

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/node/local"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/cmd/rpp-node/internal/serve"
	"rpp-node/cmd/rpp-node/internal/webconsole"
	"rpp-node/prover/circuit"
	"rpp-node/store/tempfile"
)

// Cmd runs a cluster through its life on one machine.
type Cmd struct {
	Seed      uint64 `help:"Random seed for the sample witnesses. Default: 1." default:"1"`
	Jobs      int    `help:"Number of jobs for each family. Families with very large proofs get a quarter as many. Default: 3." default:"3"`
	Threads   int    `help:"Number of threads to use. Default: 0, which uses all CPU cores." default:"0"`
	Local     bool   `help:"Do not start a cluster. Prove and verify one sample of every family in this process."`
	Aggregate bool   `help:"Finally have the cluster turn all proofs of the built-in families into one aggregate, and check its root proof. Not with --local."`
	Stay      bool   `help:"Print the address of the web console, and keep the cluster running after the demo until you press Ctrl-C."`
	Verbose   bool   `help:"Also print a table of all jobs, and the shards that each worker computed."`
	JSON      bool   `help:"Print the results as JSON."`
}

func (c *Cmd) Help() string {
	return "Starts three voters and a worker on this machine. The worker begins the proof of a user's circuit, and a new worker " +
		"joins the proof and steals shards. So that this happens on a machine of any speed, the workers understate their speed, " +
		"and the first worker is paused until the second has the traces.\n\n" +
		"While every family's jobs run, the demo kills a worker and then the leader. It then checks that every proof was released " +
		"exactly once, is valid, and is byte for byte the proof that a single process makes. It also compares a proof of that process " +
		"with bytes that were recorded from Plonky3. The exit code is 1 if a check fails.\n\n" +
		"Examples:\n  rpp-node demo\n  rpp-node demo --verbose --stay\n  rpp-node demo --aggregate\n  rpp-node demo --local"
}

// Figures of the demo.
const (
	demoTimeout = 30 * time.Minute // between two events; an overloaded machine can need twenty times the usual time
	demoTenant  = "demo"
	demoVoters  = 3
	demoWorkers = 2
	demoJobsMax = 1000

	// Of families with more cells there is one job for so many of others.
	demoHeavyCells = 1 << 24
	demoHeavy      = 4
)

func (c *Cmd) Run(e *cli.Env) error {
	if c.Jobs < 1 || c.Jobs > demoJobsMax {
		return exit.UsageError(fmt.Errorf("--jobs: %d, but it must be from 1 to %d", c.Jobs, demoJobsMax))
	}
	if _, err := cli.CPU(c.Threads); err != nil {
		return err
	}
	if c.Local && c.Aggregate {
		return exit.UsageError(errors.New("--aggregate: cannot be used with --local"))
	}
	if c.Local {
		return c.runLocal(e)
	}
	dir, remove, err := tempfile.Dir("demo")
	if err != nil {
		return exit.StartUpError(err)
	}
	defer remove()
	ctx, stop := cli.SignalContext()
	defer stop()
	return c.run(ctx, e, dir)
}

// demo is a demo that runs.
type demo struct {
	story
	cluster *local.Cluster
	as      *caller.Caller
	workers workers
	dir     string // for the cluster and the files of the user's circuit

	mu       sync.Mutex
	jobs     []*demoJob // fields that watchers write are guarded by mu
	released int
	victims  []string // nodes that were killed
}

// demoJob is one job of the demo.
type demoJob struct {
	family  string
	seed    uint64
	witness []byte  // of a built-in family
	own     *ownJob // of a user's circuit
	id      []byte
	job     *rppv1.Job // as it ended
	device  string     // that it was last seen on
}

func (c *Cmd) run(open context.Context, e *cli.Env, dir string) (err error) {
	ctx, cancel := context.WithCancel(open)
	defer cancel()
	stall := time.AfterFunc(demoTimeout, cancel)
	defer stall.Stop()
	defer func() {
		if err != nil && ctx.Err() != nil && open.Err() == nil {
			err = fmt.Errorf("the demo has not advanced within its limit of %s", demoTimeout)
		}
		err = remote.ContextError(open, err)
	}()
	d := &demo{story: story{out: e.Out, notes: terminal.NewNotes(e.Err), began: time.Now()}, dir: dir}
	d.advanced = func() { stall.Reset(demoTimeout) }
	if c.JSON {
		d.out = e.Err
	}
	defer d.notes.Clear()
	o, err := serve.LocalOptions(e, dir, "demo", demoVoters, demoWorkers, c.Threads)
	if err != nil {
		return err
	}
	o.Workers = 1 // The other worker starts later, but the threads are already divided between both.
	o.Progress, o.Device, o.Adapt = d.working, d.workers.adopt(o.Device), adapt
	if d.cluster, err = local.Start(ctx, o); err != nil {
		return exit.StartUpError(err)
	}
	defer d.cluster.Close()
	if d.as, err = d.cluster.Validator(ctx, demoTenant); err != nil {
		return exit.StartUpError(err)
	}
	defer d.as.Close()
	d.say("Started a proving cluster on this machine: %d voters and one worker.", demoVoters)
	if c.Stay {
		address, end, err := webconsole.ServeLocal(open, e, dir, d.cluster.Addresses())
		if err != nil {
			return err
		}
		defer end()
		fmt.Fprintln(e.Err, "open the console at this address (valid for one browser):", address)
	}
	r, err := d.play(ctx, c)
	if d.notes.Clear(); err == nil {
		err = c.print(e, r)
	}
	if err == nil && c.Stay {
		fmt.Fprintln(e.Err, "the cluster and its console keep running until you press Ctrl-C")
		<-open.Done()
	}
	return err
}

// adapt changes the default settings that do not suit a small cluster on one machine.
func adapt(_ string, k *config.Config) {
	// On a slow machine the state proof alone is a longer wait than a cluster admits by default.
	k.Limits.QueueWait = config.Duration(time.Hour)
	k.Limits.SplitMbit = serve.LoopbackMbit
}

func (d *demo) play(ctx context.Context, c *Cmd) (*demoResult, error) {
	own, split, err := d.steal(ctx, c.Seed)
	if err != nil {
		return nil, err
	}
	if err := d.submit(ctx, c.Seed, c.Jobs); err != nil {
		return nil, err
	}
	if err := d.survive(ctx); err != nil {
		return nil, err
	}
	d.jobs = append(d.jobs, own...)
	r := &demoResult{Killed: d.victims, Split: split}
	if c.Aggregate {
		if r.Aggregate, r.Nodes, err = d.aggregate(ctx); err != nil {
			return nil, err
		}
	}
	return r, d.check(ctx, r, c.Threads)
}

// submit hands in the jobs.
func (d *demo) submit(ctx context.Context, seed uint64, count int) error {
	families := circuit.Families()
	d.heading("Jobs survive crashes")
	var names []string
	for i := range families {
		f := &families[i]
		names = append(names, f.Name)
		d.count(i, len(families), "families are submitted")
		jobs := count
		if heavy(f) {
			jobs = (count + demoHeavy - 1) / demoHeavy
		}
		for n := range uint64(jobs) {
			w, err := f.Sample(f.DefaultSize, seed+n)
			if err != nil {
				return err
			}
			j := &demoJob{family: f.Name, seed: seed + n, witness: w.Binary()}
			resp, err := d.as.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: f.Name, Witness: j.witness, ChainId: d.as.Membership.ChainID})
			if err != nil {
				return err
			}
			j.id = resp.Job.Id
			d.jobs = append(d.jobs, j)
		}
	}
	d.say("Submitted %d jobs of the built-in circuits: %s.", len(d.jobs), strings.Join(names, ", "))
	return nil
}

// heavy says whether a proof of the family takes as long as dozens of others.
func heavy(f *circuit.Family) bool {
	v, err := f.Variant(f.Default)
	return err == nil && v.Cells() > demoHeavyCells
}

// survive watches the jobs to their end. When the first proof is released it kills a worker
// that has a job, when a third of them are, the leader.
func (d *demo) survive(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	changed := make(chan struct{}, 1)
	errs := make(chan error, len(d.jobs))
	for _, j := range d.jobs {
		go func() { errs <- d.watch(ctx, j, changed) }()
	}
	var killed sync.WaitGroup
	defer killed.Wait()
	kill := func(what, name string) {
		d.victims = append(d.victims, name)
		d.say("Killing %s, %s.", name, what)
		killed.Go(func() { d.cluster.Kill(name) })
	}
	for left := len(d.jobs); left > 0; {
		select {
		case err := <-errs:
			if err != nil {
				return err
			}
			left--
		case <-changed:
		}
		released, busy := d.standing()
		d.count(released, len(d.jobs), "jobs are finished")
		switch {
		case len(d.victims) == 0 && released > 0 && busy != "":
			kill("which is running a job", busy)
		case len(d.victims) == 1 && 3*released >= len(d.jobs):
			if n := d.cluster.Leader(); n != nil {
				kill("the leader", n.Name())
			}
		}
	}
	if len(d.victims) != 2 {
		return fmt.Errorf("the jobs finished before a worker and the leader could be killed: submit more jobs with --jobs")
	}
	killed.Wait()
	s, err := d.statusWithLeader(ctx)
	if err != nil {
		return err
	}
	d.say("All %d jobs are finished, and %s is now the leader.", len(d.jobs), s.Leader)
	return nil
}

// watch follows a job to its end.
func (d *demo) watch(ctx context.Context, j *demoJob, changed chan<- struct{}) error {
	job, err := d.as.Watch(ctx, [32]byte(j.id), func(now *rppv1.Job) error {
		d.mu.Lock()
		if now.Device != "" {
			j.device = now.Device
		}
		if api.Final(now.State) {
			j.job = now
			d.released++
		}
		d.mu.Unlock()
		select {
		case changed <- struct{}{}:
		default:
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("job %s: %w", output.ShortHex(j.id), err)
	}
	return jobs.JobError(job)
}

// standing says how many jobs are released, and a worker that has one which is not.
func (d *demo) standing() (released int, busy string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, j := range d.jobs {
		if j.job == nil && j.device != "" {
			busy, _, _ = strings.Cut(j.device, "/")
		}
	}
	return d.released, busy
}

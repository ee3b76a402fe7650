package local

import (
	"context"
	"fmt"
	"math"
	"net"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/worker"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	proverdevice "rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv/paired"
	"rpp-node/prover/system/soundness"
)

// paced is a connection of one gigabit a second each way, while on is set.
type paced struct {
	net.Conn
	on            *atomic.Bool
	read, written time.Time // when the wire is free
}

func (c *paced) pace(free *time.Time, bytes int) {
	if burst := time.Now().Add(-time.Millisecond); free.Before(burst) { // sleeps are no finer
		*free = burst
	}
	if c.on.Load() {
		*free = free.Add(time.Duration(8 * bytes))
		time.Sleep(time.Until(*free))
	}
}

func (c *paced) Write(b []byte) (int, error) {
	c.pace(&c.written, len(b))
	return c.Conn.Write(b)
}

func (c *paced) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.pace(&c.read, n)
	return n, err
}

// took is the wall time of a proof, and the CPU time of all its devices.
type took struct{ wall, cpu time.Duration }

// into enters both times under a name.
func (k took) into(times paired.Times, name string) paired.Times {
	times[name+"-wall"], times[name+"-cpu"] = k.wall, k.cpu
	return times
}

// inTurns is a runner whose participants work one after another. It counts what a barrier would not wait for.
type inTurns struct {
	parts  []shard.Participant
	beside time.Duration
}

func (r *inTurns) RunStep(s *shard.Step) (out []shard.Result, err error) {
	var slowest time.Duration
	for i, p := range r.parts {
		began := time.Now()
		results, err := p.Do(s, i)
		if err != nil {
			return nil, err
		}
		busy := time.Since(began)
		out, slowest, r.beside = append(out, results...), max(slowest, busy), r.beside+busy
	}
	r.beside -= slowest
	return out, nil
}

// accounted proves a witness on one core with one participant or four, each of whom would expand it.
func accounted(t *testing.T, pk *stark.Key, witness []byte, participants int) took {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	began, turns := time.Now(), &inTurns{}
	p, err := family.Prepare("state", witness)
	if err != nil {
		t.Fatal(err)
	}
	traces, publics, err := p.Witness.Traces()
	if err != nil {
		t.Fatal(err)
	}
	expansion := time.Since(began)
	o := stark.Options{Device: proverdevice.NewCPU(1), Plan: shard.DefaultPlan(), Consume: true}
	if participants > 1 {
		o.Plan.LogShards = 2
		o.Runner = func(j *shard.Job, own shard.Participant) shard.Runner {
			for turns.parts = append(turns.parts, own); len(turns.parts) < participants; {
				turns.parts = append(turns.parts, shard.NewParticipant(j, traces, o.Device, shard.Part{}))
			}
			return turns
		}
		defer func() { shard.LocalOf(turns.parts[1:]...).Release() }()
	}
	if _, err := stark.Prove(pk, &stark.Witness{Traces: traces, Publics: publics}, o); err != nil {
		t.Fatal(err)
	}
	all := time.Since(began)
	return took{wall: all - turns.beside, cpu: all + time.Duration(participants-1)*expansion}
}

func oneCoreEach(ctx context.Context, node string, _ int) (worker.Device, error) {
	return pinnedDevice(ctx, node+"/0", int(node[len(node)-1]-'1'))
}

// oneCoreWorkers starts a cluster with the leases and heartbeats that users have.
func oneCoreWorkers(t *testing.T, workers int, gigabit *atomic.Bool) (context.Context, *world) {
	return start(t, 3, workers, func(o *Options) {
		adapt, usual := o.Adapt, config.Default().Advanced
		o.Device, o.Adapt = oneCoreEach, func(name string, c *config.Config) {
			adapt(name, c)
			c.Advanced.Lease, c.Advanced.Heartbeat = usual.Lease, usual.Heartbeat
		}
		o.Dial = func(ctx context.Context, node, address string) (net.Conn, error) {
			c, err := dialTCP(ctx, node, address)
			if err != nil {
				return nil, err
			}
			return &paced{Conn: c, on: gigabit}, nil
		}
	})
}

// timeBlock times a block from its acceptance to its release. So many devices must take part.
func timeBlock(ctx context.Context, t *testing.T, c *caller.Caller, witness []byte, devices int) (k took) {
	resp, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "state", Witness: witness})
	if err != nil {
		t.Fatal(err)
	}
	job, _, err := finish(ctx, c, resp.Job.Id)
	leases := spansOf(ctx, t, c, resp.Job.Id, "lease")
	if err != nil || len(leases) != devices {
		t.Fatalf("want %d devices: %v: %v", devices, leases, err)
	}
	for _, l := range leases {
		k.cpu += time.Duration(l.CpuUs) * time.Microsecond
	}
	k.wall = time.Duration(job.FinishedMs-job.AcceptedMs) * time.Millisecond
	return k
}

// TestMeasureSharing compares state/block-512 on two one-core workers with the same jobs on one such worker.
func TestMeasureSharing(t *testing.T) {
	paired.Only(t)
	all := chainOf(t, "state", 3, 1)
	on := func(workers int) func() paired.Times {
		return func() paired.Times {
			times := paired.Times{}
			// Each run has its own cluster, so its first proof is cold, and no other cluster idles on its cores.
			t.Run(fmt.Sprint(workers), func(t *testing.T) {
				var gigabit atomic.Bool
				ctx, w := oneCoreWorkers(t, workers, &gigabit)
				c := w.validator(ctx, t, "acme")
				timeBlock(ctx, t, c, all[0], workers).into(times, "first")
				timeBlock(ctx, t, c, all[1], workers).into(times, "next")
				gigabit.Store(true)
				timeBlock(ctx, t, c, all[2], workers).into(times, "gigabit")
			})
			return times
		}
	}
	paired.Run(t, on(2), on(1))
}

// TestMeasureFourParticipants compares the computed times of four participants with those of a whole proof.
func TestMeasureFourParticipants(t *testing.T) {
	paired.Only(t)
	block := chainOf(t, "state", 1, 1)[0]
	p, err := family.Prepare("state", block)
	if err != nil {
		t.Fatal(err)
	}
	vk, err := derive.Verifying(p.Variant, soundness.Profiles()[0], merkle.Poseidon2, proverdevice.NewCPU(1))
	if err != nil {
		t.Fatal(err)
	}
	pk, err := derive.Proving(vk, p.Variant.Circuit(), 0, proverdevice.NewCPU(1))
	if err != nil {
		t.Fatal(err)
	}
	pk.Programs.Compile()
	memory.Keep(math.MaxInt64) // warm, as a worker's device is
	defer memory.Keep(0)
	four := func() paired.Times { return accounted(t, pk, block, 4).into(paired.Times{}, "four") }
	one := func() paired.Times { return accounted(t, pk, block, 1).into(paired.Times{}, "four") }
	four()
	one()
	paired.Run(t, four, one)
}

// TestMeasureBundle compares two workers with one worker on a bundle of eight blocks, from its submission to its file.
func TestMeasureBundle(t *testing.T) {
	paired.Only(t)
	// One cluster, of which a worker is drained in turns: a second would idle on the same cores.
	ctx, w := oneCoreWorkers(t, 2, new(atomic.Bool))
	c := w.validator(ctx, t, "acme")
	operator, err := w.Operator()
	if err != nil {
		t.Fatal(err)
	}
	defer operator.Close()
	seed := uint64(1)
	on := func(workers int) func() paired.Times {
		return func() paired.Times {
			ctx := t.Context()
			if _, err := operator.Cluster.Drain(ctx, &rppv1.DrainRequest{Node: "worker-2", Undo: workers == 2}); err != nil {
				t.Fatal(err)
			}
			seed++
			blocks := chainOf(t, "state", 8, seed)
			began := time.Now()
			ids, err := c.SubmitBundle(ctx, &rppv1.SubmitRequest{Family: "state"}, blocks, func(int, bool) {})
			if err == nil {
				_, err = c.FetchBundle(ctx, ids, func(_ int, id [32]byte) (*rppv1.Job, error) { return watch(ctx, c, id[:]) })
			}
			if err != nil {
				t.Fatal(err)
			}
			k := took{wall: time.Since(began)}
			for _, id := range ids {
				for _, l := range spansOf(ctx, t, c, id, "lease") {
					k.cpu += time.Duration(l.CpuUs) * time.Microsecond
				}
			}
			return k.into(paired.Times{}, "bundle")
		}
	}
	paired.Run(t, on(2), on(1))
}

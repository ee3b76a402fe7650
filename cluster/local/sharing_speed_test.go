package local

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/worker"
	proverdevice "rpp-node/prover/device"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/memory"
	"rpp-node/prover/merkle"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
	"rpp-node/prover/stark"
	"rpp-node/prover/testenv"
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

// took is what a proof has taken: until its end, of all processors, and of one device's memory.
type took struct {
	wall, cpu time.Duration
	peak      uint64
}

func medianOver(list, base []took) string {
	var wall, cpu []float64
	for i := range list {
		wall, cpu = append(wall, float64(list[i].wall)/float64(base[i].wall)), append(cpu, float64(list[i].cpu)/float64(base[i].cpu))
	}
	slices.Sort(wall)
	slices.Sort(cpu)
	return fmt.Sprintf("%.3f/%.2f", wall[len(wall)/2], cpu[len(cpu)/2])
}

// inTurns is a runner whose participants work one after another. It counts what a barrier would not wait for.
type inTurns struct {
	parts  []*shard.Participant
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
	p, err := proving.Prepare("state", witness)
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
		o.Runner = func(j *shard.Job, own *shard.Participant) shard.Runner {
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
	resp, err := c.Jobs.Submit(ctx, connect.NewRequest(&rppv1.SubmitRequest{Family: "state", Witness: witness}))
	if err != nil {
		t.Fatal(err)
	}
	job, _, err := finish(ctx, c, resp.Msg.Job.Id)
	leases := spansOf(ctx, t, c, resp.Msg.Job.Id, "lease")
	if err != nil || len(leases) != devices {
		t.Fatalf("want %d devices: %v: %v", devices, leases, err)
	}
	for _, l := range leases {
		k.cpu, k.peak = k.cpu+time.Duration(l.CpuUs)*time.Microsecond, max(k.peak, l.PeakBytes)
	}
	k.wall = time.Duration(job.FinishedMs-job.AcceptedMs) * time.Millisecond
	t.Logf("%d devices: %v, processor %v", devices, k.wall, k.cpu)
	return k
}

func wantedPairs(t *testing.T) int {
	pairs, _ := strconv.Atoi(os.Getenv("PAIRS"))
	if !testenv.InGate() || pairs < 1 {
		testenv.SkipToStep(t, "make compare-shards")
	}
	return pairs
}

// TestSharingSpeed prints what state/block-512 takes on several one-core workers, over what it takes on one,
// as time/processor time. It judges none of them.
func TestSharingSpeed(t *testing.T) {
	pairs := wantedPairs(t)
	var cold, warm, slow [2][]took // on one worker, on two
	var local, four []took
	all := chainOf(t, "state", 1+2*pairs, 1)
	for pair := range pairs {
		for _, i := range []int{pair % 2, 1 - pair%2} {
			// A cluster for each turn: its first proof is cold, and no other idles on its cores.
			t.Run(fmt.Sprint(1+i), func(t *testing.T) {
				var gigabit atomic.Bool
				ctx, w := oneCoreWorkers(t, 1+i, &gigabit)
				c := w.validator(ctx, t, "acme")
				cold[i] = append(cold[i], timeBlock(ctx, t, c, all[0], 1+i))
				warm[i] = append(warm[i], timeBlock(ctx, t, c, all[1+pair], 1+i))
				gigabit.Store(true)
				slow[i] = append(slow[i], timeBlock(ctx, t, c, all[1+pairs+pair], 1+i))
			})
		}
	}
	if t.Failed() {
		return
	}

	p, err := proving.Prepare("state", all[0])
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
	accounted(t, pk, all[0], 4)
	accounted(t, pk, all[0], 1)
	for _, w := range all[:pairs] {
		local, four = append(local, accounted(t, pk, w, 1)), append(four, accounted(t, pk, w, 4))
	}
	most := slices.MaxFunc(warm[1], func(a, b took) int { return cmp.Compare(a.peak, b.peak) })
	fmt.Printf("sharing cold=%s two=%s two_gigabit=%s four_accounted=%s seat_peak_mib=%d\n", medianOver(cold[1], cold[0]),
		medianOver(warm[1], warm[0]), medianOver(slow[1], slow[0]), medianOver(four, local), most.peak>>20)
}

// TestBundleSpeed prints the same for a bundle of eight such blocks, from its submission to its file.
func TestBundleSpeed(t *testing.T) {
	pairs := wantedPairs(t)
	var times [2][]took
	// One cluster, of which a worker is drained in turns: a second would idle on the same cores.
	ctx, w := oneCoreWorkers(t, 2, new(atomic.Bool))
	c := w.validator(ctx, t, "acme")
	operator, err := w.Operator()
	if err != nil {
		t.Fatal(err)
	}
	defer operator.Close()
	for pair := range pairs {
		ctx := t.Context()
		for _, i := range []int{pair % 2, 1 - pair%2} {
			if _, err := operator.Cluster.Drain(ctx, connect.NewRequest(&rppv1.DrainRequest{Node: "worker-2", Undo: i == 1})); err != nil {
				t.Fatal(err)
			}
			blocks, began := chainOf(t, "state", 8, uint64(2+2*pair+i)), time.Now()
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
			t.Logf("%d workers: %v, processor %v", 1+i, k.wall, k.cpu)
			times[i] = append(times[i], k)
		}
	}
	fmt.Printf("sharing bundle=%s\n", medianOver(times[1], times[0]))
}

package local

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
	"rpp-node/prover/system/soundness"
)

// proverEnv makes the test binary a local prover: it proves and verifies the witnesses
// that it reads, and answers each with the two times in microseconds.
const proverEnv = "RPP_TEST_PROVER"

func localProver(in io.Reader, out io.Writer) error {
	runtime.GOMAXPROCS(1)
	l, err := newAlone()
	if err != nil {
		return err
	}
	for {
		var size uint32
		if err := binary.Read(in, binary.LittleEndian, &size); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		witness := make([]byte, size)
		if _, err := io.ReadFull(in, witness); err != nil {
			return err
		}
		began := time.Now()
		s, file, err := l.prove(witness)
		if err != nil {
			return err
		}
		proved := time.Since(began)
		if err := l.judge.Judge(l.keys.VK, s, file); err != nil {
			return err
		}
		took := [2]int64{proved.Microseconds(), (time.Since(began) - proved).Microseconds()}
		if err := binary.Write(out, binary.LittleEndian, took); err != nil {
			return err
		}
		if err := binary.Write(out, binary.LittleEndian, uint32(len(file))); err != nil {
			return err
		}
		if _, err := out.Write(file); err != nil {
			return err
		}
	}
}

// alone proves and verifies in this process, without a cluster.
type alone struct {
	dev   *device.CPU
	keys  *family.Keys
	judge *family.Verifier
}

func newAlone() (*alone, error) {
	f, err := circuit.ByName(gateFamily())
	if err != nil {
		return nil, err
	}
	v, err := f.Variant(f.Default)
	if err != nil {
		return nil, err
	}
	profile, err := soundness.ProfileByName("production")
	if err != nil {
		return nil, err
	}
	dev := device.NewCPU(1)
	vk, err := derive.Verifying(v, profile, merkle.Poseidon2, dev)
	if err != nil {
		return nil, err
	}
	pk, err := derive.Proving(vk, v.Circuit(), 0, dev)
	if err != nil {
		return nil, err
	}
	pk.Programs.Compile()
	return &alone{dev, &family.Keys{VK: vk, PK: pk, Floor: soundness.DefaultFloor}, family.NewVerifier(soundness.DefaultFloor)}, nil
}

// prove makes the proof file of a witness.
func (l *alone) prove(witness []byte) (*spec.Spec, []byte, error) {
	p, err := family.Prepare(gateFamily(), witness)
	if err != nil {
		return nil, nil, err
	}
	s, b, err := p.Spec(l.keys.VK, 0)
	if err != nil {
		return nil, nil, err
	}
	made, err := family.Make(l.keys, s, b, engine.Options{Device: l.dev, KeepMemory: true})
	if err != nil {
		return nil, nil, err
	}
	return s, made.File.Encode(), nil
}

// prover is a local prover on one core.
type prover struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out io.ReadCloser
}

func startProver(t *testing.T, cpu int) *prover {
	t.Helper()
	p, err := newProver()
	if err != nil {
		t.Fatal(err)
	}
	pin(t, p.cmd.Process.Pid, cpu)
	t.Cleanup(p.close)
	return p
}

func newProver() (*prover, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p := &prover{cmd: exec.Command(self)}
	p.cmd.Env = append(os.Environ(), proverEnv+"=1", "GOGC=20")
	p.cmd.Stderr = os.Stderr
	if p.in, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if p.out, err = p.cmd.StdoutPipe(); err != nil {
		return nil, err
	}
	return p, p.cmd.Start()
}

func (p *prover) close() {
	p.in.Close()
	p.cmd.Wait()
}

func (p *prover) prove(witness []byte) (prove, verify time.Duration, file []byte, err error) {
	if err := binary.Write(p.in, binary.LittleEndian, uint32(len(witness))); err != nil {
		return 0, 0, nil, err
	}
	if _, err := p.in.Write(witness); err != nil {
		return 0, 0, nil, err
	}
	var took [2]int64
	if err := binary.Read(p.out, binary.LittleEndian, &took); err != nil {
		return 0, 0, nil, err
	}
	var size uint32
	if err := binary.Read(p.out, binary.LittleEndian, &size); err != nil {
		return 0, 0, nil, err
	}
	file = make([]byte, size)
	_, err = io.ReadFull(p.out, file)
	return time.Duration(took[0]) * time.Microsecond, time.Duration(took[1]) * time.Microsecond, file, err
}

// locally has the provers prove and verify samples, each taking the next one when it is
// free, and returns the time of the whole.
func locally(t *testing.T, provers []*prover, all [][]byte) time.Duration {
	t.Helper()
	next := make(chan []byte, len(all))
	for _, w := range all {
		next <- w
	}
	close(next)
	began := time.Now()
	var running sync.WaitGroup
	for _, p := range provers {
		running.Go(func() {
			for w := range next {
				if _, _, _, err := p.prove(w); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	running.Wait()
	return time.Since(began)
}

// gateFamily is the family of the jobs. FAMILY selects another family, because a cluster's overhead depends on it.
func gateFamily() string {
	if name := os.Getenv("FAMILY"); name != "" {
		return name
	}
	return "pruning"
}

func seedsFrom(first uint64, n int) []uint64 {
	list := make([]uint64, n)
	for i := range list {
		list[i] = first + uint64(i)
	}
	return list
}

// witnesses makes the samples of seeds beforehand: clients have theirs.
func witnesses(t *testing.T, seeds []uint64) [][]byte {
	t.Helper()
	f, err := circuit.ByName(gateFamily())
	if err != nil {
		t.Fatal(err)
	}
	out := make([][]byte, len(seeds))
	for i, seed := range seeds {
		w, err := f.Sample(f.DefaultSize, seed)
		if err != nil {
			t.Fatal(err)
		}
		out[i] = w.Binary()
	}
	return out
}

// release submits a witness and waits for its release.
func release(ctx context.Context, v *caller.Caller, witness []byte) error {
	resp, err := v.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: gateFamily(), Witness: witness})
	if err != nil {
		return api.FromError(err)
	}
	j, err := v.Watch(ctx, [32]byte(resp.Job.Id), func(*rppv1.Job) error { return nil })
	if err == nil && j.State != rppv1.JobState_JOB_STATE_RELEASED {
		err = fmt.Errorf("job %x is %s: %s %s", j.Id, j.State, j.Code, j.Reason)
	}
	return err
}

// throughput submits all witnesses, some at a time, and returns when all are released.
func throughput(ctx context.Context, t *testing.T, v *caller.Caller, all [][]byte) time.Duration {
	t.Helper()
	next := make(chan []byte, len(all))
	for _, w := range all {
		next <- w
	}
	close(next)
	began := time.Now()
	var clients sync.WaitGroup
	for range 16 {
		clients.Go(func() {
			for w := range next {
				if err := release(ctx, v, w); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
	return time.Since(began)
}

func cpu(who int) time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(who, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// deviceCPU is the CPU time of the devices below these workers.
func deviceCPU(t *testing.T, workers []int) (total time.Duration) {
	t.Helper()
	testenv.NeedLinux(t, "the CPU time of other processes")
	entries, err := os.ReadDir("/proc")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		stat, err := os.ReadFile("/proc/" + e.Name() + "/stat")
		if err != nil {
			continue
		}
		_, rest, ok := strings.Cut(string(stat), ") ")
		fields := strings.Fields(rest)
		if !ok || len(fields) < 13 {
			continue
		}
		if parent, _ := strconv.Atoi(fields[1]); !slices.Contains(workers, parent) {
			continue
		}
		user, _ := strconv.Atoi(fields[11])
		system, _ := strconv.Atoi(fields[12])
		total += time.Duration(user+system) * 10 * time.Millisecond
	}
	return total
}

// TestMeasureThroughput compares a cluster of three voters and two one-core workers with two local provers, on batches
// of jobs. It then records the latency that the idle cluster adds to single jobs.
func TestMeasureThroughput(t *testing.T) {
	paired.Only(t)
	const batchJobs, singleJobs = 50, 15 // of each pair
	ctx := t.Context()
	provers := []*prover{startProver(t, 0), startProver(t, 1)}
	locally(t, provers, witnesses(t, seedsFrom(1_000_000, 4))) // warm
	o := testOptions(t, 3, 2)
	o.Adapt = nil // The voters' CPU time is measured with the default timeouts.
	c, err := Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	workers := apart(ctx, t, c)
	v, err := c.Validator(ctx, "acme")
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	throughput(ctx, t, v, witnesses(t, seedsFrom(2_000_000, 8))) // warm

	// Both sides prove the same series, because the grinding of each witness takes another time.
	series := func() func() [][]byte {
		var next uint64
		return func() [][]byte {
			next += batchJobs
			return witnesses(t, seedsFrom(next, batchJobs))
		}
	}
	clusterBatch, localBatch := series(), series()
	inCluster := func() paired.Times {
		paired.Record(t, "resting-cpu", rest(time.Second))
		all := clusterBatch()
		voters, devices := cpu(syscall.RUSAGE_SELF), deviceCPU(t, workers)
		took := throughput(ctx, t, v, all)
		voters, devices = cpu(syscall.RUSAGE_SELF)-voters, deviceCPU(t, workers)-devices
		paired.Record(t, "voters-cpu", voters.Seconds()/batchJobs)
		paired.Record(t, "voters-share", float64(voters)/float64(devices))
		return paired.Times{"batch": took}
	}
	paired.Run(t, inCluster, func() paired.Times { return paired.Times{"batch": locally(t, provers, localBatch())} })

	for i, w := range witnesses(t, seedsFrom(5_000_000, singleJobs*paired.Count(t))) {
		proved, verified, _, err := provers[i%2].prove(w)
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if err := release(ctx, v, w); err != nil {
			t.Fatal(err)
		}
		paired.Record(t, "added-latency", (time.Since(began) - proved - verified).Seconds())
	}
}

// rest returns how much of a core this process takes while the cluster has no jobs: members
// hear of each other all the time. That is part of the voters' time for a job.
func rest(long time.Duration) float64 {
	began, used := time.Now(), cpu(syscall.RUSAGE_SELF)
	time.Sleep(long)
	return float64(cpu(syscall.RUSAGE_SELF)-used) / float64(time.Since(began))
}

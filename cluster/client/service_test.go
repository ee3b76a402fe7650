package client_test

import (
	"bufio"
	"context"
	crand "crypto/rand"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sync/errgroup"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/local"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

const (
	callsInFlight       = 64
	certificateLifetime = 4 * time.Second
	lifetimes           = 10
	// proofPace is the least time of a proof. Each job then waits for longer than a certificate lasts.
	proofPace = 100 * time.Millisecond
	// faultSeed orders the faults, and chooses their victims and durations.
	faultSeed = 1
)

func TestGoServiceRunsThroughRenewalsAndElections(t *testing.T) {
	runService(t, program(t, "service"))
}

// serve is the Go service. Half of its jobs hide and are attached, and the others are stored.
func serve() error {
	circuits := []roots{newRoots(true), newRoots(false)}
	ended, end := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		end()
	}()
	before := goleak.IgnoreCurrent()
	c, err := client.Open(os.Getenv(identityEnv))
	if err != nil {
		return err
	}
	var next atomic.Uint64
	calls, failed := errgroup.WithContext(context.Background())
	for i := range callsInFlight {
		calls.Go(func() error {
			for circuit := circuits[i%2]; ended.Err() == nil; {
				root := next.Add(1)
				proof, err := c.ProveCircuit(failed, circuit.request(root))
				if err == nil {
					err = circuit.Verify(circuit.statement(root), proof)
				}
				if err != nil {
					return err
				}
				fmt.Println("proved")
			}
			return nil
		})
	}
	for ended.Err() == nil && failed.Err() == nil {
		var memory runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&memory)
		fmt.Printf("heap %d\ngoroutines %d\n", memory.HeapAlloc, runtime.NumGoroutine())
		time.Sleep(samplePause)
	}
	err = calls.Wait()
	c.Close()
	return errors.Join(err, goleak.Find(before))
}

// runService runs a service on a new cluster, whose users' certificates last seconds and whose voters keep failing.
//
// The service finds its identity's directory in identityEnv. It keeps callsInFlight calls of different jobs in flight, and
// prints the line "proved" for each verified proof. It may also print lines "NAME NUMBER" for quantities that must not
// grow. When its standard input ends, it finishes its calls and exits. If a call fails, the exit code is not 0.
func runService(t *testing.T, service *exec.Cmd) {
	testenv.FullOnly(t, "runs a cluster for a minute")
	testenv.NeedLinux(t, "/proc")
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	setBeforeProof(t, func(context.Context) error {
		time.Sleep(proofPace)
		return nil
	})
	dir := t.TempDir()
	options := clusterOptions(dir, 3)
	options.UserLifetime = certificateLifetime
	cluster := must(local.Start(ctx, options))
	defer cluster.Close()
	must(cluster.Validator(ctx, "acme")).Close()
	me := caller.Options{Dir: filepath.Join(dir, "validator-acme"), Disk: identity.OS, Now: time.Now, Rand: crand.Reader, Dial: transport.TCP}
	must(caller.Renew(ctx, me)) // The first certificate has the usual lifetime.

	service.Env = append(service.Environ(), identityEnv+"="+me.Dir)
	service.Stderr = os.Stderr
	input, output := must(service.StdinPipe()), must(service.StdoutPipe())
	must(0, service.Start())
	defer context.AfterFunc(ctx, func() { service.Process.Kill() })()
	record := &serviceRecord{samples: map[string][]int{}}
	running, exited := context.WithCancel(ctx)
	go func() {
		record.read(output)
		exited()
	}()
	poll.Until(ctx, t, "the first proof", time.Minute, func() error {
		if record.proofs.Load() == 0 && running.Err() == nil {
			return errors.New("there is none")
		}
		return nil
	})

	measuring, stop := context.WithTimeout(running, lifetimes*certificateLifetime)
	defer stop()
	var sampler sync.WaitGroup
	sampler.Go(func() { record.sample(measuring, service.Process.Pid) })
	faults := injectFaults(ctx, t, cluster, measuring.Done())
	sampler.Wait()
	input.Close()
	<-running.Done()
	if err := service.Wait(); err != nil {
		t.Fatalf("the service has failed after %d proofs: %v", record.proofs.Load(), err)
	}

	tenant := must(caller.OpenRenewed(ctx, me))
	defer tenant.Close()
	states := jobStates(ctx, tenant.Client)
	if proofs := int(record.proofs.Load()); len(states) != 1 || states[rppv1.JobState_JOB_STATE_RELEASED] != proofs || proofs <= callsInFlight {
		t.Errorf("the service has %d proofs, and the cluster has the jobs %v", proofs, states)
	}
	if left := time.Until(tenant.Identity.NotAfter); left > certificateLifetime {
		t.Errorf("the service's certificate lasts for another %s", left)
	}
	t.Logf("%d proofs through the faults %q", record.proofs.Load(), faults)
	record.checkGrowth(t)
}

// injectFaults takes one voter after another away and brings it back, until done is closed. Each kind of fault occurs.
func injectFaults(ctx context.Context, t *testing.T, cluster *local.Cluster, done <-chan struct{}) (injected []string) {
	random := rand.New(rand.NewPCG(faultSeed, 0))
	kinds := []struct {
		name   string
		leader bool
		end    func(name string) error
	}{
		{"kill the leader", true, cluster.Kill},
		{"stop the leader", true, cluster.Stop},
		{"kill a follower", false, cluster.Kill},
	}
	for {
		for _, i := range random.Perm(len(kinds)) {
			var leader string
			poll.True(t, "a voter leads", func() bool {
				n := cluster.Leader()
				if n != nil {
					leader = n.Name()
				}
				return n != nil
			})
			voters := slices.DeleteFunc(slices.Clone(cluster.Names()[:3]), func(name string) bool { return (name == leader) != kinds[i].leader })
			victim := voters[random.IntN(len(voters))]
			must(0, kinds[i].end(victim))
			time.Sleep(time.Duration(500+random.IntN(2000)) * time.Millisecond)
			must(0, cluster.Restart(ctx, victim))
			must(0, cluster.AwaitAll(ctx))
			injected = append(injected, kinds[i].name)
			time.Sleep(time.Duration(1000+random.IntN(2000)) * time.Millisecond)
			select {
			case <-done:
				if len(injected) >= len(kinds) {
					return injected
				}
			default:
			}
		}
	}
}

const samplePause = 250 * time.Millisecond

// serviceRecord is what a service has reported, and what the kernel has reported about it.
type serviceRecord struct {
	proofs atomic.Int64

	mu      sync.Mutex
	samples map[string][]int // guarded by mu; by quantity, the oldest first
}

func (r *serviceRecord) add(name string, value int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.samples[name] = append(r.samples[name], value)
}

func (r *serviceRecord) read(output io.Reader) {
	for lines := bufio.NewScanner(output); lines.Scan(); {
		name, number, _ := strings.Cut(lines.Text(), " ")
		if name == "proved" {
			r.proofs.Add(1)
		} else if value, err := strconv.Atoi(number); err == nil && r.proofs.Load() > 0 {
			r.add(name, value)
		}
	}
}

// sample records the memory and the open files of a process and its children, until ctx ends.
func (r *serviceRecord) sample(ctx context.Context, pid int) {
	for ; ctx.Err() == nil; time.Sleep(samplePause) {
		pids := []string{strconv.Itoa(pid)}
		lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
		for _, list := range lists {
			children, _ := os.ReadFile(list) // The thread may have ended.
			pids = append(pids, strings.Fields(string(children))...)
		}
		pages, files := 0, 0
		for _, pid := range pids {
			var size, resident int
			statm, _ := os.ReadFile("/proc/" + pid + "/statm")
			_, _ = fmt.Sscan(string(statm), &size, &resident)
			open, _ := os.ReadDir("/proc/" + pid + "/fd")
			pages += resident
			files += len(open)
		}
		r.add("resident bytes", pages*os.Getpagesize())
		r.add("open files", files)
	}
}

// checkGrowth compares the last third of the samples with the middle third. Elections cause peaks, but a leak also raises
// the lowest values.
func (r *serviceRecord) checkGrowth(t *testing.T) {
	for name, samples := range r.samples {
		third := len(samples) / 3
		middle, last := slices.Sorted(slices.Values(samples[third:2*third])), slices.Min(samples[2*third:])
		median := middle[len(middle)/2]
		t.Logf("%s: typically %d in the middle, and at least %d at the end", name, median, last)
		if last > median+median/10+1 {
			t.Errorf("%s has grown from %d to %d", name, median, last)
		}
	}
}

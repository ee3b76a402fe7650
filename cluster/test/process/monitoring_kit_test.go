//go:build linux

package process

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/prover/circuit"
)

// switchesEnv names the folder of the switches of a program with the patches ailments. A switch is on while its file exists.
const switchesEnv = "RPP_PROCESSTEST_SWITCHES"

// switchIsOn is the source of a condition in a patched file, which imports os.
func switchIsOn(name string) string {
	return `func() bool { _, err := os.Stat(os.Getenv("` + switchesEnv + `") + "/` + name + `"); return err == nil }()`
}

// ailments make a release whose machines have faults that a sound machine cannot be made to have. No patch touches a
// metric or a log line.
var ailments = []patch{
	{"cluster/node/internal/devices/observed.go", "import (", "import (\n\"os\"\n\"strconv\"\n\"syscall\"\n\"time\""},
	{"cluster/node/internal/devices/observed.go", "r, err := o.Device.Run(ctx, t, begin)", `r, err := func() (*worker.Result, error) {
		if t.Spec.Family == "aggregate" && ` + switchIsOn("refuse-children") + ` {
			return nil, &device.Error{Outcome: device.InvalidWitness, Reason: "the child's proof is invalid"}
		}
		for o.dh.Self.Name == "worker" && ` + switchIsOn("hold-first-worker") + ` {
			begin("")
			time.Sleep(20 * time.Millisecond)
		}
		r, err := o.Device.Run(ctx, t, func(stage string) {
			name := os.Getenv("` + switchesEnv + `") + "/kill-device"
			text, _ := os.ReadFile(name)
			if pid, _ := strconv.Atoi(string(text)); pid > 0 && stage != "" && os.Remove(name) == nil {
				syscall.Kill(pid, syscall.SIGKILL)
			}
			begin(stage)
		})
		for err == nil && ` + switchIsOn("slow-device") + ` || err == nil && o.dh.Self.Name == "worker" && ` + switchIsOn("slow-first-worker") + ` {
			time.Sleep(20 * time.Millisecond)
			err = ctx.Err()
		}
		if err == nil && os.Remove(os.Getenv("` + switchesEnv + `")+"/flip-one-proof") == nil {
			r.ProofFile[len(r.ProofFile)/2] ^= 1
		}
		return r, err
	}()`},
	{"cluster/node/internal/verify/job.go", "import (", "import (\n\"os\""},
	{"cluster/node/internal/verify/job.go", "err = verify(file)", "if !" + switchIsOn("credulous-voters") + " {\nerr = verify(file)\n}"},
	{"cluster/node/internal/members/join.go", "import (", "import (\n\"os\"\n\"time\""},
	{"cluster/node/internal/members/join.go", "chain, err := issuer.Issue(req.Csr, grant)",
		"if " + switchIsOn("short-certificates") + " {\ngrant.Lifetime = 3 * time.Hour\n}\nchain, err := issuer.Issue(req.Csr, grant)"},
	{"cluster/state/fsm/retentionoutlook.go", `import "time"`, "import (\n\"os\"\n\"time\"\n)"},
	{"cluster/state/fsm/retentionoutlook.go", "if o.Finished <= o.Limit/10 {",
		"if " + switchIsOn("many-finished-jobs") + " {\no.Limit = o.Finished\n}\nif o.Finished <= o.Limit/10 {"},
	{"cluster/node/internal/storage/disks.go", "import (", "import (\n\"os\""},
	{"cluster/node/internal/storage/disks.go", `st.Disks.Add("data", st.Data)`, `st.Disks.Add("data", hanging{st.Data, st.Self.Name == "ailing"})`},
	{"cluster/node/internal/storage/disks.go", "// Findings names", `type hanging struct {
		diskwatch.Store
		ailing bool
	}

	func (h hanging) Probe() error {
		for h.ailing && ` + switchIsOn("hanging-disk") + ` {
			time.Sleep(20 * time.Millisecond)
		}
		return h.Store.Probe()
	}

	// Findings names`},
}

// hurried shortens two periods, so that the gate does not depend on the machine being slow.
var hurried = []patch{
	// A fast machine would finish every proof with stored traces too early for a join.
	{"scheduler/group.go", "joinableTimeMin = 4 * time.Second", "joinableTimeMin = time.Second"},
	// A voter that has rejected proofs is degraded for this period, which keeps the pace of the alerts.
	{"cluster/monitor/health/limits.go", "= 10 * time.Minute", fmt.Sprintf("= 10 * time.Minute / %d", int(pace))},
}

// watched is a cluster of processes that Prometheus scrapes.
type watched struct {
	*fleet
	prometheus *prometheus
	workers    []*instance
	user       *caller.Caller // of the tenant acme
	switches   string
	seed       int

	marked   map[*instance]reading // when the present cause began
	checked  map[string]bool       // the metrics that a cause has had an expectation of
	logLines int                   // the expectations of log lines
}

// newWatched starts three voters and Prometheus.
func newWatched(ctx context.Context, t *testing.T) *watched {
	findPrometheus(t)
	bin, err := faultyProgram(t.TempDir(), slices.Concat(ailments, hurried))
	if err != nil {
		t.Fatal(err)
	}
	w := &watched{switches: t.TempDir(), checked: map[string]bool{}}
	t.Setenv(switchesEnv, w.switches)
	w.fleet = newFleetOf(ctx, t, bin, adaptToWatch)
	w.must(w.join(w.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), w.userDir(), "user", ""))
	w.user = w.callOnce(w.voters[0], transport.TCP)
	w.operate("circuits", "enable")
	auditor := filepath.Join(w.dir, "prometheus")
	w.must(w.join(w.token(&rppv1.CreateTokenRequest{Role: "auditor"}), auditor, "prometheus", ""))
	w.prometheus = startPrometheus(ctx, t, auditor)
	w.prometheus.scrape(w.nodes())
	return w
}

// adaptToWatch makes the counts independent of the machine's speed: no election or lease times out by chance, and no
// split depends on the network. A device has memory for the keys of the family state, and for little else.
func adaptToWatch(c *config.Config) {
	c.Log.Level, c.Log.Format = "debug", "text"
	c.Advanced.Election, c.Advanced.Lease = config.Duration(3*time.Second), config.Duration(20*time.Second)
	c.Limits.SplitMbit = 1_000_000
	c.Store.KeyCache = 16 << 20
}

// callOnce returns the user's access through a voter. It does not repeat a refused call, which would be counted again.
func (w *watched) callOnce(voter *instance, dial func(context.Context, string) (net.Conn, error)) *caller.Caller {
	c, err := caller.Open(caller.Options{Dir: w.userDir(), Addresses: []string{voter.listen.API}, Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: dial})
	w.must(err)
	w.t.Cleanup(c.Close)
	return c
}

func (w *watched) userDir() string    { return filepath.Join(w.dir, "user") }
func (w *watched) nodes() []*instance { return slices.Concat(w.voters, w.workers) }

func (w *watched) switchOn(name string) {
	w.must(os.WriteFile(filepath.Join(w.switches, name), nil, 0o600))
}
func (w *watched) switchOff(name string) { w.must(os.Remove(filepath.Join(w.switches, name))) }

// run runs the program in the cluster's directory, and returns its output.
func (w *watched) run(args ...string) (string, error) {
	cmd := exec.CommandContext(w.ctx, w.bin, args...)
	cmd.Dir = w.dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// command runs a command that must succeed.
func (w *watched) command(args ...string) string {
	w.t.Helper()
	out, err := w.run(args...)
	if err != nil {
		w.t.Fatalf("rpp-node %v: %v\n%s", args, err, out)
	}
	return out
}

// operate runs a command as the operator.
func (w *watched) operate(args ...string) string {
	w.t.Helper()
	return w.command(append(args, "--data", w.voters[0].data, "--timeout", "2m")...)
}

// addWorker starts a worker, waits for its session, and has Prometheus scrape it.
func (w *watched) addWorker(name string, change func(*config.Config)) *instance {
	w.t.Helper()
	s, data := w.newSlot(name), filepath.Join(w.dir, name)
	w.must(w.configure(s, data, adaptToWatch, change))
	p, err := w.launch(s, data, "worker", "--join", w.token(&rppv1.CreateTokenRequest{Role: "worker"}))
	w.must(err)
	w.workers = append(w.workers, p)
	w.expect(w.is(w.leader(), "rpp_cluster_worker_sessions", len(w.workers)))
	w.prometheus.scrape(w.nodes())
	return p
}

// removeWorker takes the latest worker out of the cluster.
func (w *watched) removeWorker() {
	w.t.Helper()
	p := w.workers[len(w.workers)-1]
	w.workers = w.workers[:len(w.workers)-1]
	w.prometheus.scrape(w.nodes())
	p.end(syscall.SIGTERM)
	w.operate("cluster", "remove", p.name)
}

// leader waits until a voter leads.
func (w *watched) leader() *instance {
	w.t.Helper()
	name := w.await("a voter leads", func(*rppv1.StatusResponse) bool { return true }).Leader
	return w.voters[slices.IndexFunc(w.voters, func(v *instance) bool { return v.name == name })]
}

func (w *watched) followers() []*instance {
	leader := w.leader()
	return slices.DeleteFunc(slices.Clone(w.voters), func(v *instance) bool { return v == leader })
}

// sample returns a small witness that the cluster has not seen.
func (w *watched) sample(family, variant string) circuit.Witness {
	w.t.Helper()
	f, err := circuit.ByName(family)
	w.must(err)
	w.seed++
	sample, err := f.SampleOf(circuit.SampleOptions{Variant: variant, Size: 4, Seed: uint64(w.seed)})
	w.must(err)
	return sample
}

func (w *watched) blockRequest() *rppv1.SubmitRequest {
	return &rppv1.SubmitRequest{Family: "pruning", Witness: w.sample("pruning", "block-16").Binary()}
}

// submitBlock submits a job of the family pruning.
func (w *watched) submitBlock() []byte {
	w.t.Helper()
	resp, err := w.user.Submit(w.ctx, w.blockRequest())
	w.must(err)
	return resp.Job.Id
}

// finish waits until a job is released.
func (w *watched) finish(id []byte) *rppv1.Job {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.ctx, watchTimeout)
	defer cancel()
	job, err := w.user.Watch(ctx, [32]byte(id), func(*rppv1.Job) error { return nil })
	w.must(err)
	if job.State != rppv1.JobState_JOB_STATE_RELEASED {
		w.t.Fatalf("job %x is %s: %s", id, job.State, job.Reason)
	}
	return job
}

func (w *watched) fetch(id []byte) ([]byte, error) {
	resp, err := w.user.Jobs.FetchProof(w.ctx, &rppv1.FetchProofRequest{Id: id})
	if err != nil {
		return nil, err
	}
	return resp.ProofFile, nil
}

// ownCircuit writes the files of a user's circuit with a new statement, and returns their name.
func (w *watched) ownCircuit(flags ...string) string {
	w.t.Helper()
	w.seed++
	name := filepath.Join(w.dir, fmt.Sprint("own-", w.seed))
	w.command(append([]string{"circuits", "sample", name, "--seed", strconv.Itoa(w.seed)}, flags...)...)
	return name
}

func (w *watched) readFile(name string) []byte {
	w.t.Helper()
	b, err := os.ReadFile(name)
	w.must(err)
	return b
}

//go:build linux

package process

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/merkle"
)

// waitingJobsMax is the default limit on a cluster's unfinished jobs.
const waitingJobsMax = 100_000

// fullFleet is a cluster that is given a large state. Proving that many jobs would take hours, so the state has copies
// of a proved consensus job, which has the largest record, and of a waiting job of a user's circuit. The copies have
// their own specs, keys and signed receipts, but share the files of their originals.
type fullFleet struct {
	*fleet
	tenant    *caller.Caller
	noise     *noiseCircuit
	request   caller.CircuitRequest
	submitted int
	copies    uint64
	original  string // a backup with the two original jobs
}

func newFullFleet(ctx context.Context, t *testing.T) *fullFleet {
	f := &fullFleet{fleet: newFleetOf(ctx, t, program(t), adaptToFullState), noise: newNoiseCircuit(t, 3, merkle.Keccak)}
	user := filepath.Join(f.dir, "user")
	f.must(f.join(f.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), user, "user", ""))
	f.operate("circuits", "enable")
	f.operate("tenants", "set", "acme", "--jobs", fmt.Sprint(waitingJobsMax), "--stored", "1TiB")
	var err error
	f.tenant, err = f.call(user)
	f.must(err)
	t.Cleanup(f.tenant.Close)

	worker := f.addWorker("first-worker")
	f.run("submit", "--as", user, "--retry", "--witness", f.newConsensusWitness(), "-o", filepath.Join(f.dir, "consensus.proof"))
	worker.end(syscall.SIGTERM)

	f.request = caller.CircuitRequest{Delivery: caller.Stored, Traces: make([]byte, f.noise.size)}
	f.request.Circuit, err = caller.NewCircuit(f.noise.definition)
	f.must(err)
	_, err = f.noise.traces.ReadAt(f.request.Traces, 0)
	f.must(err)
	return f
}

// adaptToFullState keeps the default cache, and lets jobs wait without a worker. Elections get more time, because all
// voters decode their states on one machine.
func adaptToFullState(c *config.Config) {
	c.Store.Cache = config.Default().Store.Cache
	c.Limits.WaitForWorker = config.Duration(2 * time.Hour)
	c.Advanced.Election = config.Duration(3 * time.Second)
}

// run runs a command of the program, and returns its peak memory.
func (f *fullFleet) run(args ...string) (peakBytes int64) {
	f.t.Helper()
	cmd := exec.CommandContext(f.ctx, f.bin, args...)
	cmd.Env = append(os.Environ(), "GOGC=", "RPP_PASSPHRASE=a passphrase for the fleet")
	// The kernel's peak for a child includes the memory of this test at the fork, so the child's own figure is polled.
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	f.must(cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case err := <-ended:
			if err != nil {
				f.t.Fatalf("%q: %v\n%.4000s", args, err, out.String())
			}
			return peakBytes
		case <-time.After(20 * time.Millisecond):
			kib, _ := procFigure(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid), "VmHWM") // The command may have ended.
			peakBytes = max(peakBytes, kib<<10)
		}
	}
}

func (f *fullFleet) operate(args ...string) (peakBytes int64) {
	f.t.Helper()
	return f.run(append(args, "--as", datadir.OperatorDir(f.voters[0].data))...)
}

func (f *fullFleet) addWorker(name string) *instance {
	s, data := f.newSlot(name), filepath.Join(f.dir, name)
	f.must(f.configure(s, data))
	worker, err := f.launch(s, data, "worker", "--join", f.token(&rppv1.CreateTokenRequest{Role: "worker"}))
	f.must(err)
	return worker
}

// newConsensusWitness writes the witness of a new consensus job, and returns the name of its file.
func (f *fullFleet) newConsensusWitness() string {
	f.submitted++
	seed := fmt.Sprint(f.submitted)
	name := filepath.Join(f.dir, "witness-"+seed+".json")
	f.run("witness", "sample", "--family", "consensus", "--size", "4", "--seed", seed, "--chain-id", "0", "-o", name)
	return name
}

// submit submits a new job that a worker can prove, and returns its ID.
func (f *fullFleet) submit() []byte {
	f.submitted++
	f.request.Statement = f.noise.statement(f.submitted)
	resp, err := f.tenant.SubmitCircuit(f.ctx, f.request)
	f.must(err)
	return resp.Job.Id
}

// fill restores a backup that has so many finished and waiting jobs, and returns the digest of its jobs and the peak
// memory of the command. The first call keeps the present jobs, of which one must be waiting. The copies of each call
// have other IDs.
func (f *fullFleet) fill(finished, waiting int) (jobs fsm.Digest, peakBytes int64) {
	if f.original == "" {
		f.original = filepath.Join(f.dir, "original.backup")
		f.operate("cluster", "backup", "-o", f.original)
	}
	source, err := os.Open(f.original)
	f.must(err)
	defer source.Close()
	got, err := backup.Decode(source, fsm.Records{})
	f.must(err)
	f.addCopies(got.State, finished, waiting)

	name := filepath.Join(f.dir, "filled.backup")
	file, err := os.Create(name)
	f.must(err)
	defer os.Remove(name)
	got.Index = got.State.AppliedIndex()
	got.StateBytes, err = got.State.Snapshot().WriteTo(io.Discard)
	f.must(err)
	w := bufio.NewWriter(file)
	_, err = raft.WriteBackup(w, got.BackupHeader, got.State.Snapshot())
	f.must(err)
	_, err = io.Copy(w, source) // the proof and the circuit
	f.must(errors.Join(err, w.Flush(), file.Close()))
	jobs = digestOfJobs(got.State)
	return jobs, f.operate("cluster", "restore", name, "--yes")
}

// addCopies adds jobs until the state has the given numbers. The copies of the waiting job cannot be proved, so they get
// the lowest priority.
func (f *fullFleet) addCopies(s *fsm.State, finished, waiting int) {
	keys := map[fsm.NodeID]ed25519.PrivateKey{}
	for _, v := range f.voters {
		dir := identity.OpenDir(identity.OS, datadir.Dir(v.data).Identity())
		id, err := dir.ID()
		f.must(err)
		keys[fsm.NodeID(id)], err = dir.Key(rand.Reader)
		f.must(err)
	}
	apply := func(c fsm.Command) {
		c.CommandHeader().NowMS = s.NowMS()
		if err := fsm.Apply(s, s.AppliedIndex()+1, c).Err; err != nil {
			f.t.Fatalf("%T: %v", c, err)
		}
	}
	submitCopy := func(of *fsm.Job) fsm.JobID {
		statement := of.Statement
		statement.Spec = slices.Clone(of.Spec)
		binary.LittleEndian.PutUint64(statement.Spec[len(of.Spec)-16:], f.copies)
		f.copies++
		id := fsm.JobIDOf(statement.Spec)
		apply(&fsm.SubmitJob{Tenant: "acme", IdempotencyKey: id.String(), Statement: statement, Demand: of.Demand, Urgency: fsm.Urgency{Priority: -fsm.MaxPriority}})
		return id
	}
	proved, _ := s.Jobs(fsm.Filter{State: fsm.Released}, 0, 1)
	unproved, _ := s.Jobs(fsm.Filter{State: fsm.Accepted}, 0, 1)
	release := proved[0].Release
	for s.Counters().Finished < finished {
		c := &fsm.ReleaseJob{Job: submitCopy(proved[0]), ProofDigest: release.ProofDigest, ProofBytes: release.ProofBytes, Assembler: release.Assembler}
		claim := fsm.ReceiptClaim{Cluster: s.Cluster(), Job: c.Job, Spec: fsm.Digest(c.Job), Proof: c.ProofDigest, Fingerprint: proved[0].Fingerprint}
		for _, r := range release.Receipts {
			claim.Build = r.Build
			c.Receipts = append(c.Receipts, fsm.SignReceipt(keys[r.Voter], r.Voter, claim))
		}
		apply(c)
		apply(&fsm.NoteDownloads{Downloads: []fsm.Download{{Job: c.Job, Tenant: "acme"}}})
	}
	for s.Counters().Live < waiting {
		submitCopy(unproved[0])
	}
}

// digestOfJobs covers the ID, the state, the subscriptions and the release of every job.
func digestOfJobs(s *fsm.State) (sum fsm.Digest) {
	for j := range s.AllJobs() {
		line := fmt.Appendf(slices.Concat(sum[:], j.ID[:]), "%d %v", j.State, j.Subscriptions)
		if j.Release != nil {
			line = append(line, j.Release.ProofDigest[:]...)
			for _, r := range j.Release.Receipts {
				line = append(line, r.Signature[:]...)
			}
		}
		sum = fsm.DigestOf(line)
	}
	return sum
}

// restart stops the given voters with a signal, and starts them again. It returns when a leader has the whole queue.
func (f *fullFleet) restart(signal syscall.Signal, voters ...int) {
	waiting := f.await("a voter leads", func(*rppv1.StatusResponse) bool { return true }).Queue.GetWaiting()
	for _, i := range voters {
		f.voters[i].end(signal)
	}
	for _, i := range voters {
		v := f.voters[i]
		var err error
		f.voters[i], err = f.start(v.slot, v.data, exec.Command(f.bin, "start", "--data", v.data))
		f.must(err)
	}
	f.awaitVoters(int(waiting))
}

// awaitVoters waits until every voter is ready and votes, and the leader has so many waiting jobs. It returns the leader.
func (f *fullFleet) awaitVoters(waiting int) *instance {
	f.t.Helper()
	f.must(poll.Retry(f.ctx, 10*time.Minute, func() error {
		for _, v := range f.voters {
			select {
			case <-v.ended:
				f.t.Fatalf("%s has ended with %v: %s", v.name, v.cmd.ProcessState, v.lastWords())
			default:
			}
			if !v.ready() {
				time.Sleep(500 * time.Millisecond)
				return fmt.Errorf("%s is not ready: %s", v.name, v.lastWords())
			}
		}
		return nil
	}))
	status := f.await("every voter votes, and the queue is complete", func(s *rppv1.StatusResponse) bool {
		followers := having(s, func(m *rppv1.Member) bool { return m.RaftState == "follower" })
		return len(followers) == len(f.voters)-1 && int(s.Queue.GetWaiting()) == waiting
	})
	return f.voters[slices.IndexFunc(f.voters, func(v *instance) bool { return v.name == status.Leader })]
}

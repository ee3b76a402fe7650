package harness

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/config"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/simnet/internal/attack"
	"rpp-node/cmd/simnet/internal/quorum"
	"rpp-node/cmd/simnet/internal/scenario"
	"rpp-node/cmd/simnet/internal/summary"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/device"
)

// Run is one run of a scenario.
type Run struct {
	Scenario  *scenario.Scenario
	Artifacts string   // directory for all that is written
	Data      string   // identity in a running cluster; without one, a cluster is started
	API       []string // of nodes to call there
	Device    OpenDevice
	Revision  string
	Lacking   []string // what the machine lacks of what the scenario wants
	Say       func(string)
}

// Do runs the scenario, and returns where its summary lies.
func (r *Run) Do(ctx context.Context) (string, error) {
	if r.Scenario.Operation.Kind != "" {
		s, err := r.operation(ctx)
		if err != nil {
			return "", err
		}
		return r.path(s.SummaryPath), nil
	}
	s, err := r.consensus(ctx)
	if err != nil {
		return "", err
	}
	return r.path(s.SummaryPath), nil
}

// jobTimeout is how long a job may wait without any change, and how long a call may make no progress.
const jobTimeout = 2 * time.Minute

// failuresInRow is after how many runs without a proof, one after another, no other is tried.
const failuresInRow = 5

// load is what proves quorums and judges the proofs.
type load struct {
	*Run
	cluster  *cluster
	chain    *quorum.Chain
	attacker *attack.Attacker
}

// ready opens a cluster and derives the keys that its proofs are judged by.
func (r *Run) ready(ctx context.Context) (l *load, err error) {
	c := &r.Scenario.Consensus
	l = &load{Run: r}
	if l.cluster, err = r.open(ctx); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			l.close()
		}
	}()
	seed := c.Seed
	if l.cluster.local == nil {
		// It may have proved the quorums of this seed before, and would not do it again.
		seed += uint64(time.Now().UnixNano())
	}
	o := quorum.Options{
		Chain: l.cluster.member.ChainID, Validators: c.Validators, Commitments: c.WitnessCommitments, Seed: ^seed,
		Rotate: r.Scenario.Operation.Kind == scenario.ValidatorRotation,
	}
	if l.chain, err = quorum.New(o); err != nil {
		return nil, err
	}
	r.Say("deriving the keys of " + consensus.Family + "/" + l.chain.Variant())
	l.attacker, err = attack.New(l.chain.Variant(), l.cluster.member.ChainID, l.cluster.member.SecurityFloor, device.NewCPU(runtime.GOMAXPROCS(0)))
	if err != nil {
		return nil, err
	}
	// The first proof has the cluster derive its keys. It is of another chain's quorum, and
	// does not count.
	first, err := l.ask(0)
	if err != nil {
		return nil, err
	}
	if _, err = l.prove(ctx, first, nil); err != nil {
		return nil, err
	}
	o.Seed = seed
	l.chain, err = quorum.New(o)
	return l, err
}

func (l *load) close() error {
	if l.attacker != nil {
		l.attacker.Close()
	}
	return l.cluster.end()
}

// asked is a quorum to prove, in the forms in which it is needed.
type asked struct {
	*consensus.Witness
	run  int
	file []byte
	spec *spec.Spec
}

// ask has validators vote for a run's block.
func (l *load) ask(run int) (*asked, error) {
	w, err := l.chain.Witness(uint64(run))
	if err != nil {
		return nil, err
	}
	a := &asked{Witness: w, run: run, file: w.AppendBinary(nil)}
	in, err := family.Prepare(consensus.Family, a.file)
	if err != nil {
		return nil, err
	}
	a.spec, _, err = in.Spec(l.attacker.Keys.VK, l.cluster.member.ChainID)
	return a, err
}

// prove has the cluster prove a quorum, and verifies the proof. submitted, if set, is told of
// the job.
func (l *load) prove(ctx context.Context, a *asked, submitted func(client.ID)) (*summary.Run, error) {
	ctx = api.WithStallLimit(ctx, api.StallLimit{After: jobTimeout})
	began := time.Now()
	id, err := l.cluster.Submit(ctx, client.Request{Family: consensus.Family, Witness: a.file})
	if err != nil {
		return nil, api.FromError(err)
	}
	if id != client.ID(a.spec.ID()) {
		return nil, fmt.Errorf("the cluster assigned job ID %s, but %x was expected", id, a.spec.ID())
	}
	if submitted != nil {
		submitted(id)
	}
	job, err := awaitJob(ctx, l.cluster.Watch, id)
	if err != nil {
		return nil, err
	}
	released := time.Since(began)
	if job.State != rppv1.JobState_JOB_STATE_RELEASED {
		return nil, &client.Unproved{ID: id, Job: job}
	}
	got, err := l.cluster.API().Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id[:]})
	if err != nil {
		return nil, api.FromError(err)
	}
	began = time.Now()
	if err := l.attacker.Judge.Judge(l.attacker.Keys.VK, a.spec, got.ProofFile); err != nil {
		return nil, fmt.Errorf("job %s: %w", id, err)
	}
	r := &summary.Run{Run: a.run, VerifyMS: millis(time.Since(began)), ReleaseMS: millis(released), ProveMS: millis(released), ProofBytes: len(got.ProofFile)}
	if took, ok := l.cluster.clock.lap(id); ok {
		r.ProveMS = millis(took)
	}
	return r, nil
}

type watchFunc = func(context.Context, client.ID, func(*rppv1.Job) error) (*rppv1.Job, error)

var errJobStalled = fmt.Errorf("the job has not advanced within simnet's limit of %s", jobTimeout)

// awaitJob returns a job when it has ended. It gives up on a job that waits unchanged for jobTimeout. A running job
// first gets the whole time that the cluster allows for an attempt.
func awaitJob(ctx context.Context, watch watchFunc, id client.ID) (*rppv1.Job, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(jobTimeout, func() { cancel(errJobStalled) })
	defer timer.Stop()
	job, err := watch(ctx, id, func(j *rppv1.Job) error {
		if j.State == rppv1.JobState_JOB_STATE_RUNNING {
			timer.Reset(time.Duration(config.Default().Devices.TimeLimit) + jobTimeout)
		} else {
			timer.Reset(jobTimeout)
		}
		return nil
	})
	switch {
	case err == nil:
		return job, nil
	case errors.Is(context.Cause(ctx), errJobStalled):
		return nil, errJobStalled
	}
	return nil, api.FromError(err)
}

func millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// consensus proves the scenario's quorums one after another, and returns a summary that has
// been written.
func (r *Run) consensus(ctx context.Context) (*summary.Consensus, error) {
	c := &r.Scenario.Consensus
	began := time.Now()
	l, err := r.ready(ctx)
	if err != nil {
		return nil, &StartError{err}
	}
	s := r.blank(l, began)
	v := tampering{load: l, summary: s}
	var runs []summary.Run
	until := time.Now().Add(time.Duration(r.Scenario.DurationSecs) * time.Second)
	failed := 0
	for s.Runs = 0; failed < failuresInRow && (s.Runs < c.Runs || time.Now().Before(until)); s.Runs++ {
		if err := ctx.Err(); err != nil {
			l.close()
			return nil, err
		}
		note := fmt.Sprintf("run %d of %d: ", s.Runs+1, max(c.Runs, s.Runs+1))
		a, err := l.ask(s.Runs)
		if err != nil {
			l.close()
			return nil, err
		}
		if made, err := l.prove(ctx, a, nil); err != nil {
			s.Failures = append(s.Failures, fmt.Sprintf("run %d: %v", s.Runs, err))
			note += err.Error()
			failed++
		} else {
			failed = 0
			runs = append(runs, *made)
			note += fmt.Sprintf("proved in %.0f ms, verified in %.1f ms", made.ProveMS, made.VerifyMS)
		}
		if c.Tamper.At(s.Runs) {
			said, err := v.tamper(ctx, a)
			if err != nil {
				s.Failures = append(s.Failures, fmt.Sprintf("run %d: tampering: %v", s.Runs, err))
				said = err.Error()
			}
			note += "; " + said
		}
		r.Say(note)
	}
	if err := l.close(); err != nil {
		return nil, err
	}
	s.Fill(runs)
	s.ExpectedAttempts = c.Tamper.Attempts(s.Runs)
	s.Environment.Seconds = time.Since(began).Seconds()
	return s, r.write(s, s.SummaryPath, s.CSVPath, runs)
}

// StartError says that there was no cluster to run on.
type StartError struct{ error }

func (e *StartError) Unwrap() error { return e.error }

// blank is a summary that says what is run, and where.
func (r *Run) blank(l *load, began time.Time) *summary.Consensus {
	c := &r.Scenario.Consensus
	s := &summary.Consensus{
		Kind: summary.KindConsensus, Name: r.Scenario.Name, Validators: c.Validators, WitnessCommitments: c.WitnessCommitments,
		SecurityBits: c.SecurityBits, UseGPU: c.UseGPU, Seed: c.Seed, Failures: []string{},
		SummaryPath: r.summaryName(),
		CSVPath:     r.tableName(),
		Environment: r.environment(l, began),
	}
	if c.Tamper.VRF {
		s.TamperVRF = &summary.Tamper{}
	}
	if c.Tamper.QuorumRoots {
		s.TamperQuorum = &summary.Tamper{}
	}
	return s
}

func (r *Run) environment(l *load, began time.Time) summary.Environment {
	host, _ := os.Hostname()
	vk := l.attacker.Keys.VK
	e := summary.Environment{
		Started: began.UTC().Format(time.RFC3339), Host: host, Cores: runtime.GOMAXPROCS(0), Device: device.NewCPU(1).Name(), Revision: r.Revision,
		Cluster: "running: " + l.cluster.member.Cluster, Insufficient: r.Lacking,
		Parameters: summary.Parameters{
			Profile: vk.Profile.Name, Hash: vk.Hash.String(), ProvenBits: floor2(l.attacker.Bits.Proven().Bits()), ConjecturedBits: floor2(l.attacker.Bits.Conjectured.Bits()),
		},
	}
	if l.cluster.local != nil {
		size := r.Scenario.Cluster
		e.Cluster = fmt.Sprintf("in this process: %d voters, %d workers with %d threads", size.Voters, size.Workers, r.threads())
	}
	return e
}

// write puts summary and table where the scenario wants them.
func (r *Run) write(s any, path, table string, runs []summary.Run) error {
	b, err := summary.JSON(s)
	if err != nil {
		return err
	}
	if err := r.put(table, summary.CSV(runs)); err != nil {
		return err
	}
	return r.put(path, b)
}

const logName = "node.log"

func (r *Run) summaryName() string {
	return or(r.Scenario.Consensus.SummaryPath, filepath.Join("summaries", r.Scenario.Slug()+".json"))
}

func (r *Run) tableName() string {
	return or(r.Scenario.Consensus.CSVPath, filepath.Join("summaries", r.Scenario.Slug()+".csv"))
}

// Outputs lists the files that the run writes.
func (r *Run) Outputs() []overwrite.File {
	return []overwrite.File{
		{Role: "the log", Path: r.path(logName), Kind: overwrite.Beginning("time=")},
		{Role: "consensus.summary_path", Path: r.path(r.summaryName()), Kind: isSummary},
		{Role: "consensus.csv_path", Path: r.path(r.tableName()), Kind: overwrite.Beginning(summary.CSVHeader)},
	}
}

func isSummary(old *io.SectionReader) bool {
	head := overwrite.Head(old)
	return bytes.HasPrefix(head, []byte("{\n  \"kind\": ")) && bytes.Contains(head, []byte(`"summary_path": `))
}

// path is where a file of the run lies.
func (r *Run) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(r.Artifacts, name)
}

func (r *Run) put(name string, b []byte) error {
	name = r.path(name)
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, b, 0o644)
}

func or(s, otherwise string) string {
	if strings.TrimSpace(s) == "" {
		return otherwise
	}
	return s
}

func floor2(bits float64) float64 { return float64(int64(bits*100)) / 100 }

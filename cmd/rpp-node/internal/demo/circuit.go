package demo

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/usercircuit/custom"
)

// The user's circuit of the demo.
const (
	circuitName    = "fibonacci"
	circuitLogRows = 17
	circuitColumns = 128
	circuitCells   = circuitColumns << circuitLogRows
)

// proveCircuit writes the files of a user's circuit, and has the cluster prove it. The traces are attached, because the
// scheduler would answer the delay of a stored job with a second, whole attempt.
func (d *demo) proveCircuit(ctx context.Context, seed uint64) (*demoJob, error) {
	files := offline.CircuitFilesAt(filepath.Join(d.dir, fmt.Sprint(circuitName, "-", seed)))
	if err := files.WriteSample(circuitLogRows, circuitColumns, seed); err != nil {
		return nil, err
	}
	own, err := readOwnJob(files)
	if err != nil {
		return nil, err
	}
	r, free, err := files.Request()
	if err != nil {
		return nil, err
	}
	defer free()
	r.Name, r.Delivery = circuitName, caller.Attached
	job, err := d.as.NewCircuitJob(r)
	if err != nil {
		return nil, err
	}
	resp, err := job.Submit(ctx)
	if err != nil {
		return nil, err
	}
	j := &demoJob{family: spec.Registered, seed: seed, own: own, id: resp.Job.Id}
	j.job, err = job.Wait(ctx, func(now *rppv1.Job) error {
		j.device = cmp.Or(now.Device, j.device)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("job %s: %w", output.ShortHex(j.id), err)
	}
	return j, jobs.JobError(j.job)
}

// ownJob is the input of a job of a user's circuit.
type ownJob struct {
	circuit   custom.Circuit
	statement custom.Statement
	traces    string // the name of the file
}

func readOwnJob(files offline.CircuitFiles) (*ownJob, error) {
	s, _, err := offline.ReadCircuit(files.Circuit)
	if err != nil {
		return nil, err
	}
	st, err := offline.ReadStatement(files.Statement, s)
	return &ownJob{s, st, files.Traces}, err
}

// compare verifies the job's proof, makes the proof again, and records the results in o.
func (j *ownJob) compare(o *demoOutcome, fetched []byte, dev *device.CPU) error {
	file, err := container.Decode(fetched)
	if err != nil {
		return err
	}
	claim, err := j.statement.Claim(0)
	if err != nil {
		return err
	}
	began := time.Now()
	if _, err := claim.Verify(file.Proof, custom.ClaimOptions{Device: dev}); err != nil {
		o.Rejection = err.Error()
	}
	o.VerifyMS = output.MillisSince(began)

	began = time.Now()
	made, err := j.prove(dev)
	o.ProveMS, o.Equal = output.MillisSince(began), bytes.Equal(made, file.Proof)
	o.Variant, o.LogRows, o.Cells = circuitName, circuitLogRows, circuitCells
	return err
}

// prove makes the job's proof in this process.
func (j *ownJob) prove(dev *device.CPU) ([]byte, error) {
	key, err := j.circuit.NewKey(engine.KeyOrdinary, dev)
	if err != nil {
		return nil, err
	}
	defer key.Release()
	traces, err := fileio.ReadSized(j.traces, offline.TracesFormat(j.statement), func(f io.ReaderAt, size int64) (custom.Traces, error) {
		return j.statement.ReadTraces(custom.TraceFile{Data: f, Size: size}, dev)
	})
	if err != nil {
		return nil, err
	}
	return key.Prove(engine.ProvingPlan{}, traces, nil, engine.Options{Device: dev, Plan: shard.DefaultPlan()})
}

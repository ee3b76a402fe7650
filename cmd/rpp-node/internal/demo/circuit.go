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
	"rpp-node/cluster/caller"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/validator"
	"rpp-node/prover/container"
	"rpp-node/prover/custom"
	"rpp-node/prover/device"
	"rpp-node/prover/shard"
	"rpp-node/prover/spec"
)

// The user's circuit of the demo.
const (
	circuitName    = "fibonacci"
	circuitLogRows = 15
	// circuitCellsMin is the least work that the demo's cluster splits. The circuit has a little more.
	circuitCellsMin = 1 << 20
)

// proveCircuit writes the files of a user's circuit, and has the idle cluster prove it, which splits the proof.
// The traces are attached, because the scheduler would answer the delay of a stored job with a second, whole attempt.
func (d *demo) proveCircuit(ctx context.Context, seed uint64) (*demoJob, error) {
	files := offline.CircuitFilesAt(filepath.Join(d.dir, fmt.Sprint(circuitName, "-", seed)))
	if err := files.WriteSample(circuitLogRows, seed); err != nil {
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
	j := &demoJob{family: spec.Registered, seed: seed, own: &ownJob{files}, id: resp.Job.Id}
	j.job, err = job.Wait(ctx, func(now *rppv1.Job) error {
		j.device = cmp.Or(now.Device, j.device)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("job %s: %w", output.ShortHex(j.id), err)
	}
	return j, validator.JobError(j.job)
}

// ownJob is the input of a job of a user's circuit.
type ownJob struct{ offline.CircuitFiles }

// compare verifies the job's proof, makes the proof again, and records the results in o.
func (j *ownJob) compare(o *demoOutcome, fetched []byte, dev *device.CPU) error {
	s, _, err := offline.ReadCircuit(j.Circuit)
	if err != nil {
		return err
	}
	st, err := offline.ReadStatement(j.Statement, s)
	if err != nil {
		return err
	}
	file, err := container.Decode(fetched)
	if err != nil {
		return err
	}
	claim, err := st.Claim(0)
	if err != nil {
		return err
	}
	began := time.Now()
	if _, err := claim.Verify(file.Proof, custom.ClaimOptions{Device: dev}); err != nil {
		o.Rejection = err.Error()
	}
	o.VerifyMS = output.MillisSince(began)

	began = time.Now()
	key, err := s.NewKey(custom.NeverCompact, dev)
	if err != nil {
		return err
	}
	defer key.Release()
	traces, err := fileio.ReadSized(j.Traces, offline.TracesFormat(st), func(f io.ReaderAt, size int64) (custom.Traces, error) {
		return st.ReadTraces(custom.TraceFile{Data: f, Size: size}, dev)
	})
	if err != nil {
		return err
	}
	o.Variant, o.LogRows, o.Cells = circuitName, circuitLogRows, uint64(s.Tables()[0].Width)<<circuitLogRows
	made, err := key.Prove(traces, nil, custom.Options{Device: dev, Plan: shard.DefaultPlan()})
	o.ProveMS, o.Equal = output.MillisSince(began), bytes.Equal(made, file.Proof)
	return err
}

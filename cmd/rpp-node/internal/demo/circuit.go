package demo

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/container"
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/matrix"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
	"rpp-node/prover/verifier"
)

// The user's circuit of the demo.
const (
	circuitName    = "fibonacci"
	circuitLogRows = 14
)

// submitCircuit writes the files of a user's circuit, registers the circuit and submits its job.
func (d *demo) submitCircuit(ctx context.Context, seed uint64) error {
	files := offline.CircuitFilesAt(filepath.Join(d.dir, circuitName))
	if err := files.WriteSample(circuitLogRows, seed); err != nil {
		return err
	}
	r, free, err := files.Request()
	if err != nil {
		return err
	}
	defer free()
	d.say(fmt.Sprintf("registering a user's circuit from the file %s, and submitting a job", filepath.Base(files.Circuit)))
	if _, err := d.as.RegisterCircuit(ctx, r.Circuit, "", circuitName); err != nil {
		return err
	}
	resp, err := d.as.SubmitCircuit(ctx, r)
	if err != nil {
		return err
	}
	d.jobs = append(d.jobs, &demoJob{family: spec.Registered, seed: seed, own: &ownJob{files}, id: resp.Job.Id})
	return nil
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
	began := time.Now()
	if err := verifier.VerifyBytes(s, st, file.Proof, definition.MaxProofBytes); err != nil {
		o.Rejection = err.Error()
	}
	o.VerifyMS = output.MillisSince(began)

	began = time.Now()
	key, err := proving.NewCustom(s, dev)
	if err != nil {
		return err
	}
	defer key.Release()
	traces, err := fileio.ReadSized(j.Traces, offline.TracesFormat(s, st), func(f io.ReaderAt, size int64) ([]matrix.Matrix, error) {
		return definition.TraceFile{Data: f, Size: size}.Read(s, st.LogHeights, dev.For)
	})
	if err != nil {
		return err
	}
	o.Variant, o.LogRows, o.Cells = circuitName, circuitLogRows, uint64(len(traces[0].Values))
	made, err := key.Prove(st, traces, stark.Options{Device: dev, Plan: shard.DefaultPlan()})
	o.ProveMS, o.Equal = output.MillisSince(began), bytes.Equal(made, file.Proof)
	return err
}

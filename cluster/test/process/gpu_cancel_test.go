//go:build linux

package process

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit/shapetest"
)

// submitDesign submits a job of a tenant, and returns a function that waits for the proof file.
func (s *sharing) submitDesign(name string, d shapetest.Design) (id [32]byte, proof func() ([]byte, error)) {
	ctx, tenant := s.t.Context(), s.access(name)
	circuit, statement, traces := d.Files(s.t)
	c, err := caller.NewCircuit(circuit)
	s.must(err)
	j, err := tenant.NewCircuitJob(caller.CircuitRequest{Circuit: c, Statement: statement, Traces: traces})
	s.must(err)
	_, err = j.Submit(ctx)
	s.must(err)
	return j.ID(), func() ([]byte, error) {
		job, err := j.Wait(ctx, nil)
		if err != nil {
			return nil, err
		}
		return tenant.FetchCircuitProof(ctx, c, job.Id, job)
	}
}

// A worker with the CUDA stand-in gets a plain and a hiding job that take minutes. Each is cancelled while it has buffers on the GPU.
func TestCancelledJobsKeepTheGPUProcessGate(t *testing.T) {
	if os.Getenv("RPP_TEST_GPU") == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	s := &sharing{rig: newRig(t, seed(t), &tally{}, options{workers: 1, adapt: func(_ string, c *config.Config) {
		c.Advanced.Lease = config.Default().Advanced.Lease
	}})}
	s.validator("acme")
	s.validator("cpu")
	_, err := s.operator().Circuits.Configure(t.Context(), &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	s.must(err)
	quick := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Poseidon2, LogBlowup: 2, LogArity: 1,
		Tables: []shapetest.Table{{LogRows: 12, Free: 2, Derived: 2, Terms: 1, Degree: 2}},
	}
	prove := func(tenant string) []byte {
		_, proof := s.submitDesign(tenant, quick)
		file, err := proof()
		s.must(err)
		return file
	}
	onCPU := prove("cpu")

	worker, trace := s.workers()[0], filepath.Join(t.TempDir(), "trace")
	t.Setenv("LD_LIBRARY_PATH", testenv.CUDAStandIn(t))
	t.Setenv("TRACE", trace)
	t.Setenv("WIPED", "1")
	s.restartOnGPU(worker, "cuda:0")
	calls := func(name string) int {
		b, _ := os.ReadFile(trace)
		return bytes.Count(b, []byte(" "+name+" "))
	}
	processes, modules := worker.children(), calls("module")
	for _, hides := range []bool{false, true} {
		slow := quick
		slow.FoldGrinding, slow.Hides = challenger.MaxPoWBits, hides
		launches := calls("launch")
		id, proof := s.submitDesign("acme", slow)
		ended := make(chan error, 1)
		go func() { // A hiding job gets its traces only while its caller waits.
			_, err := proof()
			ended <- err
		}()
		s.must(s.await("work on the GPU", func() bool { return calls("launch") > launches && calls("alloc") > calls("free") }))
		_, err := s.access("acme").Jobs.Cancel(t.Context(), &rppv1.CancelRequest{Id: id[:]})
		s.must(err)
		if <-ended == nil {
			t.Fatal("a cancelled job has a proof")
		}
		s.must(s.await("a GPU without buffers", func() bool { return calls("alloc") == calls("free") }))
	}
	tasks := s.gpuOf(worker).Devices[0].Tasks
	if !bytes.Equal(prove("acme"), onCPU) {
		t.Error("the proof after the cancellations differs from the CPU's proof")
	}
	if d := s.gpuOf(worker).Devices[0]; d.Tasks == tasks || d.Fallbacks > 0 || d.SetAside != "" {
		t.Errorf("the GPU has not made the next proof: %+v", d)
	}
	if now := worker.children(); !slices.Equal(now, processes) {
		t.Errorf("the worker's processes were %v, and are now %v", processes, now)
	}
	if later := calls("module") - modules; modules == 0 || later > 0 {
		t.Errorf("the known-answer tests have loaded %d modules, and %d more were loaded later", modules, later)
	}
	fmt.Printf("gpu-cancel cancelled=2 processes=%d modules_at_start=%d modules_later=%d\n", len(processes), modules, calls("module")-modules)
}

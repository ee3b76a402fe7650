//go:build linux

package process

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"golang.org/x/sys/unix"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
)

// turnLogRows is the height of the smallest noise circuit whose proofs take turns on a GPU.
const turnLogRows = 15

// submitCircuit submits a job of a user's circuit, and returns a function that waits for the proof file. Each call
// needs its own tenant, so that it makes a new job.
func (s *sharing) submitCircuit(c *noiseCircuit, tenant string, delivery caller.Delivery) (proof func() []byte) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Minute)
	s.t.Cleanup(cancel)
	s.validator(tenant)
	_, err := s.operator().Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	s.must(err)
	r := caller.CircuitRequest{Statement: c.statement(0), Traces: make([]byte, c.size), Delivery: delivery}
	r.Circuit, err = caller.NewCircuit(c.definition)
	s.must(err)
	_, err = c.traces.ReadAt(r.Traces, 0)
	s.must(err)
	j, err := s.access(tenant).NewCircuitJob(r)
	s.must(err)
	_, err = j.Submit(ctx)
	s.must(err)
	return func() []byte {
		job, err := j.Wait(ctx, nil)
		s.must(err)
		file, err := s.access(tenant).FetchCircuitProof(ctx, r.Circuit, job.Id, job)
		s.must(err)
		return file
	}
}

// holdTurn takes the turn of a device process's GPU, as a slot that hangs would. It returns the file of the lock, and a
// function that counts the processes that have asked for the turn since.
func (s *sharing) holdTurn(device int) (turn *os.File, waiting func() int) {
	turn, err := os.OpenFile(fmt.Sprintf("/proc/%d/fd/4", device), os.O_RDWR, 0)
	s.must(err)
	s.must(unix.FcntlFlock(turn.Fd(), unix.F_SETLKW, &unix.Flock_t{Type: unix.F_WRLCK}))
	var file unix.Stat_t
	s.must(unix.Fstat(int(turn.Fd()), &file))
	blocked := regexp.MustCompile(fmt.Sprintf(`-> POSIX .* %02x:%02x:%d `, unix.Major(file.Dev), unix.Minor(file.Dev), file.Ino))
	return turn, func() int {
		locks, err := os.ReadFile("/proc/locks")
		s.must(err)
		return len(blocked.FindAll(locks, -1))
	}
}

// twoSlots restarts a worker with two slots on its GPU, and stops one job in the first slot while the second slot proves
// another job. Both slots must ask for the turn, and must make the CPU's proof although they never get the turn.
func (s *sharing) twoSlots(p *process, gpu string, c *noiseCircuit, want []byte) {
	usual := s.options.adapt
	s.options.adapt = func(name string, c *config.Config) {
		usual(name, c)
		c.Devices.GPUSlots, c.Devices.Memory = 2, 2<<30
	}
	s.must(s.configure(p))
	s.restartOnGPU(p, gpu)
	s.options.adapt = usual
	s.must(s.configure(p)) // for the next start
	s.only(1)

	before := s.gpuOf(p).Devices[0]
	turn, waiting := s.holdTurn(p.children()[0])
	defer turn.Close()
	pause := filepath.Join(s.notes, "pause")
	s.must(os.WriteFile(pause, nil, 0o600))
	stored := s.submitCircuit(c, "stored", caller.Stored)
	s.must(s.await("a paused proof", func() bool { _, err := os.Stat(pause); return err != nil }))
	attached := s.submitCircuit(c, "attached", caller.Attached)()
	s.must(os.Remove(filepath.Join(s.notes, "paused")))
	if !bytes.Equal(stored(), want) || !bytes.Equal(attached, want) {
		s.t.Error("a slot's proof of a user's circuit differs from the CPU's")
	}
	if d := s.gpuOf(p).Devices[0]; len(d.Slots) != 2 || waiting() != 2 || d.Tasks <= before.Tasks || d.Fallbacks > 0 {
		s.t.Errorf("two slots: %d have asked for the turn; %+v", waiting(), d)
	}
}

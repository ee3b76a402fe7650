//go:build linux

package splitmemory

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// Job is a job of a user's circuit.
type Job struct {
	registered.Job
	t   *testing.T
	dir string // has the files body, values, spec and witness
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// NewJob prepares the job of three input files.
func NewJob(t *testing.T, circuit, statement, traces []byte) *Job {
	c, err := usercircuit.File(circuit)
	must(t, err)
	if c.LacksCommitment() {
		must(t, c.CommitValues(new(custom.CPU), 0))
	}
	pieces, err := c.WitnessPieces(statement, traces, (*custom.Seed)([]byte("a fixed seed that workers accept")))
	must(t, err)
	sp, job, err := c.PrepareAttached("acme", statement, registered.Digest(pieces))
	must(t, err)
	j := &Job{Job: job, t: t, dir: t.TempDir()}
	write := func(name string, data []byte) error { return os.WriteFile(filepath.Join(j.dir, name), data, 0o600) }
	values := circuit[int64(len(circuit))-c.ValuesBytes():]
	must(t, errors.Join(write("body", c.Body()), write("values", values), write("spec", sp.Encode()), write("witness", slices.Concat(pieces...))))
	return j
}

// Peaks proves the job with one shard for each participant, whose number must be a power of two. It returns their peak
// memory in bytes, the coordinator's first. The test program must have a test named TestParticipant that calls Participate.
func (j *Job) Peaks(participants int) []int64 {
	commands := make([]*exec.Cmd, participants)
	for i := range commands {
		encoded, err := json.Marshal(order{Participants: participants, Dir: j.dir, Place: i})
		must(j.t, err)
		commands[i] = exec.CommandContext(j.t.Context(), "/proc/self/exe", "-test.short", "-test.run", "^TestParticipant$")
		commands[i].Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=20", fmt.Sprintf("%s=%s", orderEnv, encoded))
		commands[i].Stdout = new(bytes.Buffer)
		commands[i].Stderr = os.Stderr
	}
	for _, helper := range commands[1:] {
		ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
		must(j.t, err)
		commands[0].ExtraFiles = append(commands[0].ExtraFiles, os.NewFile(uintptr(ends[0]), "link"))
		helper.ExtraFiles = []*os.File{os.NewFile(uintptr(ends[1]), "link")}
	}
	for _, c := range commands {
		must(j.t, c.Start())
		for _, f := range c.ExtraFiles {
			must(j.t, f.Close())
		}
	}
	peaks := make([]int64, len(commands))
	for i, c := range commands {
		err := c.Wait()
		out := c.Stdout.(*bytes.Buffer).Bytes()
		if err = cmp.Or(err, json.NewDecoder(bytes.NewReader(out)).Decode(&peaks[i])); err != nil {
			j.t.Fatalf("participant %d of %d: %v\n%s", i, participants, err, out)
		}
	}
	return peaks
}

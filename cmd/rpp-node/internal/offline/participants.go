package offline

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/split"
)

// maxParticipants bounds the processes of one proof. Each expands the whole witness.
const maxParticipants = 16

// ThreadsPerParticipant is the device of each of so many participants: 0 threads shares the cores out.
func ThreadsPerParticipant(n, participants int) (*device.CPU, error) {
	if participants < 1 || participants > maxParticipants {
		return nil, exit.UsageError(fmt.Errorf("--participants: %d, but it must be from 1 to %d", participants, maxParticipants))
	}
	if n == 0 {
		n = max(1, runtime.GOMAXPROCS(0)/participants)
	}
	return cli.CPU(n)
}

// ParticipantCmd is the process of a helper. 'prove --participants' starts it.
type ParticipantCmd struct {
	Family, Variant, Profile, Hash string
	Circuit                        uint32 // its version
	ChainID                        uint64 `name:"chain-id"`
}

// pipes are the two directions of a stream.
type pipes struct {
	io.ReadCloser
	io.WriteCloser
}

func (p pipes) Close() error { return errors.Join(p.WriteCloser.Close(), p.ReadCloser.Close()) }

func (c *ParticipantCmd) Run(*cli.Env) error {
	profile, hash, err := cli.ProfileAndHash(c.Profile, c.Hash)
	if err != nil {
		return err
	}
	v, err := circuit.Find(c.Family, c.Variant, c.Circuit)
	if err != nil {
		return err
	}
	dev := device.NewCPU(runtime.GOMAXPROCS(0))
	vk, pk, err := keycmd.ProvingKey(v, profile, hash, c.ChainID, "", dev)
	if err != nil {
		return err
	}
	return family.Serve(pipes{os.Stdin, os.Stdout}, &family.Keys{VK: vk, PK: pk}, c.ChainID, dev)
}

// Participants are the other processes of this one's proofs.
type Participants struct {
	All       []*split.Peer
	processes []*exec.Cmd
}

// Start starts so many, with devices like dev. They derive their keys while the caller does.
func (h *Participants) Start(count int, v *circuit.Variant, profile, hash string, chainID uint64, dev *device.CPU) error {
	for range count {
		self, err := os.Executable()
		if err != nil {
			return err
		}
		c := exec.Command(self, "--device", dev.Name(), "participant", "--family", v.Family, "--variant", v.Name,
			"--circuit", fmt.Sprint(v.Version), "--profile", profile, "--hash", hash, "--chain-id", fmt.Sprint(chainID))
		c.Env, c.Stderr = append(os.Environ(), fmt.Sprint("GOMAXPROCS=", dev.Workers())), os.Stderr
		var p pipes
		if p.WriteCloser, err = c.StdinPipe(); err != nil {
			return err
		}
		if p.ReadCloser, err = c.StdoutPipe(); err != nil {
			return err
		}
		if err := c.Start(); err != nil {
			return fmt.Errorf("starting a participant: %w", err)
		}
		h.All, h.processes = append(h.All, &split.Peer{Stream: p}), append(h.processes, c)
	}
	return nil
}

// Stop ends the processes. They hold nothing that is worth waiting for.
func (h *Participants) Stop() {
	for _, c := range h.processes {
		_ = c.Process.Kill() // it may be gone
		_ = c.Wait()
	}
}

// ParticipantStats say what became of a helper.
type ParticipantStats struct {
	Sent     int64  `json:"sent_bytes"`
	Received int64  `json:"received_bytes"`
	Lost     string `json:"lost,omitempty"`
}

// Report warns of the helpers that were lost, and returns the figures of all.
func (h *Participants) Report(warnings io.Writer) (list []ParticipantStats) {
	for i, helper := range h.All {
		f := ParticipantStats{Sent: helper.Sent, Received: helper.Received}
		if err := helper.Err; err != nil {
			f.Lost = err.Error()
			fmt.Fprintf(warnings, "warning: participant %d was lost (%v); the other participants computed its shards\n", i+2, err)
		}
		list = append(list, f)
	}
	return list
}

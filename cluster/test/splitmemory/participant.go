//go:build linux

package splitmemory

import (
	"encoding/json"
	"fmt"
	"io"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

const orderEnv = "RPP_TEST_PARTICIPANT"

// order tells a process its part.
type order struct {
	Participants int
	Dir          string
	Place        int
}

type participant struct {
	order
	t       *testing.T
	key     custom.JobKey
	spec    *spec.Spec
	witness []byte
	links   []io.ReadWriteCloser
}

// Participate is the process that Job.Peaks starts. It does nothing in any other process.
func Participate(t *testing.T) {
	if os.Getenv(orderEnv) == "" {
		return
	}
	memory.UseClock(time.Now)
	memory.Pages() // A device tries huge pages before its first job.
	p := &participant{t: t}
	must(t, json.Unmarshal([]byte(os.Getenv(orderEnv)), &p.order))
	p.load()
	p.prove()
	must(t, json.NewEncoder(os.Stdout).Encode(p.peakBytes()))
}

func (p *participant) load() {
	var err error
	p.key, err = usercircuit.JobKey(p.mapFile("body"), engine.KeyValues{Bytes: p.mapFile("values")}, 0, device.NewCPU(1), func(int64) error { return nil }, nil)
	must(p.t, err)
	p.spec, err = spec.Decode(p.mapFile("spec"))
	must(p.t, err)
	p.witness = p.mapFile("witness")
	const firstLink = 3
	links := p.Participants - 1
	if p.Place > 0 {
		links = 1
	}
	for i := range links {
		must(p.t, syscall.SetNonblock(firstLink+i, true))
		p.links = append(p.links, os.NewFile(uintptr(firstLink+i), "link"))
	}
}

func (p *participant) mapFile(name string) []byte {
	f, err := os.Open(filepath.Join(p.Dir, name))
	must(p.t, err)
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	must(p.t, err)
	if size == 0 {
		return nil
	}
	data, err := syscall.Mmap(int(f.Fd()), 0, int(size), syscall.PROT_READ, syscall.MAP_PRIVATE)
	must(p.t, err)
	return data
}

func (p *participant) prove() {
	g := &engine.Group{State: new(engine.StateHolder), Shares: slices.Repeat([]int{1}, p.Participants), Clock: &split.Clock{Now: time.Now}}
	defer g.State.Release()
	o := engine.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan(), KeepMemory: true, Group: g}
	o.Plan.LogShards = bits.Len(uint(p.Participants)) - 1
	o.Plan.Even = true
	witness := registered.Witness{Bytes: p.witness, Checked: true}
	if p.Place > 0 {
		must(p.t, p.key.Help(p.links[0], p.spec, witness, o))
		return
	}
	for _, link := range p.links {
		g.Helpers = append(g.Helpers, &split.Peer{Stream: link})
	}
	g.Listener = new(split.Listener)
	_, err := p.key.Make(p.spec, witness, o)
	must(p.t, err)
}

// peakBytes does not use getrusage, which would count the parent's memory.
func (p *participant) peakBytes() int64 {
	status, err := os.ReadFile("/proc/self/status")
	must(p.t, err)
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	var kib int64
	_, err = fmt.Sscan(line, &kib)
	must(p.t, err)
	return kib << 10
}

//go:build linux

package servers

import (
	"encoding/json"
	"fmt"
	"io"
	"math/bits"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

const orderEnv = "RPP_SERVERSTEST_ORDER"

// order tells a process its part.
type order struct {
	Group
	Dir   string
	Place int
}

// Measurement is what one participant has measured. All times but CPU are modelled.
type Measurement struct {
	CPU       time.Duration
	PeakBytes int64
	Journal   []split.Entry
	// Stages has the time of a whole proof, or the coordinator's time outside the steps.
	Stages map[stark.Stage]time.Duration
	Proof  [32]byte
}

// stageLoad precedes the stages of a proof.
const stageLoad stark.Stage = "load"

type participant struct {
	order
	t       *testing.T
	key     custom.JobKey
	spec    *spec.Spec
	witness []byte
	links   []io.ReadWriteCloser
}

// Participate is the process that Job.Run starts. It does nothing in any other process.
func Participate(t *testing.T) {
	if os.Getenv(orderEnv) == "" {
		return
	}
	runtime.LockOSThread()
	memory.UseClock(time.Now)
	memory.Pages() // A device tries huge pages before its first job.
	p := &participant{t: t}
	must(t, json.Unmarshal([]byte(os.Getenv(orderEnv)), &p.order))
	p.load()
	if p.Warm {
		p.prove()
	}
	must(t, json.NewEncoder(os.Stdout).Encode(p.prove()))
}

func (p *participant) load() {
	var err error
	p.key, err = usercircuit.JobKey(p.mapFile("body"), engine.KeyValues{Bytes: p.mapFile("values")}, 0, device.NewCPU(1), func(int64) error { return nil }, nil)
	must(p.t, err)
	p.spec, err = spec.Decode(p.mapFile("spec"))
	must(p.t, err)
	p.witness = p.mapFile("witness")
	const firstLink = 3
	links := len(p.Shares) - 1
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

// since returns a clock that begins now.
func since(clock func() time.Duration) func() time.Duration {
	began := clock()
	return func() time.Duration { return clock() - began }
}

func (p *participant) prove() Measurement {
	const serverBytes = 64 << 30
	model := &cores{count: p.Cores, mainThread: syscall.Gettid()}
	m, cpu := Measurement{Stages: map[stark.Stage]time.Duration{}}, since(processCPU)
	o := engine.Options{Device: device.NewRecorded(p.Cores, model), Plan: shard.DefaultPlan(), KeepMemory: true}
	witness := registered.Witness{Bytes: p.witness, Checked: true}
	if p.Cores > 1 {
		o.MemoryLimit = serverBytes
	}
	stage, stageTime := stageLoad, since(model.mainTime)
	o.Begin = func(next stark.Stage) {
		m.Stages[stage] = stageTime()
		stage = next
		stageTime = since(model.mainTime)
		model.inOrder = next == stark.StageTrace && p.Cores > 2
	}
	g := &engine.Group{State: new(engine.StateHolder), Shares: p.Shares, Clock: &split.Clock{Now: time.Now, CPU: since(model.processTime)}}
	defer g.State.Release()
	if p.Shares != nil {
		o.Group = g
		o.Plan.LogShards = p.logShards()
		o.Plan.Even = true
	}
	if p.Place > 0 {
		g.Clock.CPU = since(model.mainTime)
		must(p.t, p.key.Help(p.links[0], p.spec, witness, o))
	} else {
		for _, link := range p.links {
			g.Helpers = append(g.Helpers, &split.Peer{Stream: link})
		}
		g.Listener = new(split.Listener)
		made, err := p.key.Make(p.spec, witness, o)
		must(p.t, err)
		o.Begin("")
		m.Proof = registered.Digest([][]byte{made.File.Proof})
	}
	m.CPU = cpu()
	m.PeakBytes = p.peakBytes()
	m.Journal, _ = g.State.Progress()
	return m
}

func (g Group) logShards() int {
	shards := 0
	for _, share := range g.Shares {
		shards += share
	}
	return bits.Len(uint(shards)) - 1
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

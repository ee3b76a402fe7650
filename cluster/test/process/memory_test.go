//go:build linux

package process

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/shapetest"
)

// memoryCase is a job whose workers are compared with 'prove --frugal'.
type memoryCase struct {
	name    string
	workers int // 1 for a worker that has only the memory for frugal mode
	files   func(testing.TB) (circuit, statement, traces []byte)
}

func wideDesign(logRows, lookups int) shapetest.Design {
	return shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 1, Grinding: 16,
		Tables: []shapetest.Table{{LogRows: logRows, Free: 50, Derived: 150, Terms: 1, Degree: 3, Lookups: lookups}},
	}
}

var wideGoldilocks = shapetest.Goldilocks{
	LogRows: 18, Width: 100, Degree: 2, Hash: merkle.Keccak, FRI: fri.Params{LogBlowup: 2, MaxLogArity: 1, NumQueries: 43, QueryPoWBits: 16},
}

var memoryCases = []memoryCase{
	{"wide", 4, wideDesign(18, 0).Files},
	{"frugal", 1, wideDesign(18, 0).Files},
	{"lookups", 4, wideDesign(18, 4).Files},
	{"goldilocks", 4, wideGoldilocks.Files},
	{"stored", 4, shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 3, LogArity: 1, Grinding: 16,
		Tables: []shapetest.Table{{LogRows: 18, Free: 20, Derived: 40, Terms: 1, Degree: 3}},
	}.Files},
	{"a16", 16, shapetest.A.Files},
}

// TestSplitMemory compares the peak memory of each worker, with its device, with that of 'prove --frugal' and
// with the memory that the scheduler reserves.
func TestSplitMemory(t *testing.T) {
	testenv.Gate(t, "gate-heavy")
	bin := program(t)
	var worst, reserved float64
	for _, c := range memoryCases {
		t.Run(c.name, func(t *testing.T) {
			m := c.measure(t, bin)
			ofFrugal, ofPeak := float64(m.most)/float64(m.frugal), float64(m.reserved)/float64(m.least)
			worst, reserved = max(worst, ofFrugal), max(reserved, ofPeak)
			fmt.Printf("split-memory %s workers=%d frugal_mib=%d peak_mib=%d..%d device_mib=%d reserved_mib=%d\n",
				c.name, c.workers, m.frugal>>20, m.least>>20, m.most>>20, m.device>>20, m.reserved>>20)
			if ofFrugal > 1.3 || ofPeak > 1.25 {
				t.Errorf("the peak is %.2f of frugal mode's, and the reservation is %.2f of the peak; want at most 1.3 and 1.25", ofFrugal, ofPeak)
			}
			if m.device > m.reserved {
				t.Errorf("a device has used %d MiB, but %d MiB are reserved", m.device>>20, m.reserved>>20)
			}
		})
	}
	fmt.Printf("split-memory memory=%.2f reserved=%.2f\n", worst, reserved)
}

// memoryFigures are in bytes.
type memoryFigures struct {
	frugal      int64 // the peak of 'prove --frugal'
	reserved    int64 // for each device
	least, most int64 // of the workers' peaks
	device      int64 // the highest peak of a device alone
}

func (c memoryCase) measure(t *testing.T, bin string) (m memoryFigures) {
	h := newHeavyFleet(t, bin, splitAlways)
	circuit, statement, traces := c.files(t)
	stem := h.useFiles(circuit, statement, traces)
	m.frugal, m.reserved = h.frugalPeak(stem), c.reservation(t, circuit, statement)
	// With more memory, a participant may hold further blocks in order to steal shards.
	h.addWorkers(c.workers, config.Bytes(m.reserved+1<<20))
	sampled := h.sampleWorkers()
	r := h.prove(nil)
	peaks := sampled()
	if len(r.leases) != c.workers {
		t.Fatalf("%d participants: %v", len(r.leases), r.leases)
	}
	m.least = 1 << 62
	for _, l := range r.leases {
		peak := peaks[h.workerOf(l)]
		m.least, m.most, m.device = min(m.least, peak), max(m.most, peak), max(m.device, int64(l.PeakBytes))
	}
	return m
}

// reservation is the memory that the job needs on each of the case's devices, which have one thread.
func (c memoryCase) reservation(t *testing.T, circuit, statement []byte) int64 {
	opened, err := usercircuit.File(circuit)
	if err == nil && opened.LacksCommitment() {
		err = opened.CommitValues(new(custom.CPU), 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	sp, job, err := opened.PrepareAttached("acme", statement, [32]byte{1})
	if err != nil {
		t.Fatal(err)
	}
	plans := opened.ClusterPlans(sp.LogHeights, job.Record())
	if c.workers == 1 {
		return engine.LeastBytes(plans, 1)
	}
	blocks := int64((job.Split.Blocks + c.workers - 1) / c.workers)
	least := job.Split.SeatBytes + blocks*job.Split.BlockBytes
	for _, p := range plans {
		if p.Mode == (engine.Mode{Split: true}) {
			least = min(least, p.BytesWith(1)+blocks*p.BlockBytes)
		}
	}
	return least
}

// frugalPeak proves the job in the files with 'prove --frugal' on one thread, and returns the peak memory.
func (h *heavyFleet) frugalPeak(stem string) int64 {
	// The peak that wait4 reports would include the memory of this process at the time of the fork.
	cmd := exec.Command(h.bin, "prove", "--frugal", "--threads", "1", "--circuit", stem+".circuit", "--statement", stem+".statement",
		"--traces", stem+".traces", "-o", stem+".frugal")
	p, err := h.start(slot{name: "prove"}, stem+"-frugal", cmd)
	h.must(err)
	for peak := int64(0); ; {
		kib, _ := procFigure(p.proc("status"), "VmHWM") // the process may have ended
		peak = max(peak, kib<<10)
		select {
		case <-p.ended:
			if !cmd.ProcessState.Success() {
				h.t.Fatalf("prove --frugal has failed: %s", p.lastWords())
			}
			return peak
		case <-time.After(samplePause):
		}
	}
}

const samplePause = 10 * time.Millisecond

// sampleWorkers returns a function that reports the most memory that each worker has held at once since this call.
func (h *heavyFleet) sampleWorkers() func() map[*instance]int64 {
	stop, result := make(chan struct{}), make(chan map[*instance]int64, 1)
	go func() {
		peaks := map[*instance]int64{}
		for {
			for _, w := range h.workers {
				peaks[w] = max(peaks[w], w.heldBytes())
			}
			select {
			case <-time.After(samplePause * time.Duration(len(h.workers))):
				continue
			case <-stop:
			case <-h.ctx.Done():
			}
			result <- peaks
			return
		}
	}()
	return func() map[*instance]int64 {
		close(stop)
		return <-result
	}
}

// heldBytes is the resident memory of a worker and its devices. A memory file counts once, whether or not it is mapped.
func (p *instance) heldBytes() (sum int64) {
	dirs := []string{p.proc("")}
	lists, _ := filepath.Glob(p.proc("task/*/children"))
	for _, list := range lists {
		pids, _ := os.ReadFile(list)
		for pid := range strings.FieldsSeq(string(pids)) {
			dirs = append(dirs, "/proc/"+pid)
		}
	}
	for _, dir := range dirs {
		for _, name := range []string{"RssAnon", "RssFile"} {
			kib, _ := procFigure(filepath.Join(dir, "status"), name) // the process may have ended
			sum += kib << 10
		}
	}
	// The files are read last, so that pages which a device moves out of a file meanwhile do not count twice.
	files := map[uint64]bool{}
	for _, dir := range dirs {
		descriptors, _ := filepath.Glob(filepath.Join(dir, "fd/*"))
		for _, d := range descriptors {
			var stat syscall.Stat_t
			if target, _ := os.Readlink(d); strings.HasPrefix(target, "/memfd:") && syscall.Stat(d, &stat) == nil && !files[stat.Ino] {
				files[stat.Ino] = true
				sum += 512 * stat.Blocks
			}
		}
	}
	return sum
}

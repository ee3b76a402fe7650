package gpu

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/steps"
)

// The sizes of the timed work.
const (
	timedLogRowsMin = 8
	timedCopyWords  = 8 << 20
	timedCopies     = 8
	// A proof grows no further once its kernels take this long. Such launches fill any GPU, and an emulation ends in seconds.
	timedEnough = 250 * time.Millisecond
)

// Times are the speeds of a GPU. All of them come from the driver's timed events, except where StartUp says otherwise.
type Times struct {
	StartUp  StartUp      `json:"start_up"`
	Upload   float64      `json:"upload_bytes_per_second"` // from pinned memory
	Download float64      `json:"download_bytes_per_second"`
	Proofs   []ProofTime  `json:"proofs"`
	Kernels  []KernelTime `json:"kernels"`
}

// StartUp is the time that a new process needs before its first proof. Only KernelsMS comes from events, because the
// rest is the host's work.
type StartUp struct {
	TotalMS   float64 `json:"total_ms"`
	OpenMS    float64 `json:"open_ms"`    // loading the driver and creating a context
	CompileMS float64 `json:"compile_ms"` // compiling the kernels, or reading them from the driver's cache
	CheckMS   float64 `json:"check_ms"`   // the rest of the known-answer tests
	KernelsMS float64 `json:"kernels_ms"` // the GPU's part of CheckMS
}

// ProofTime is the largest of the proofs of one kind that have driven the kernels.
type ProofTime struct {
	Name      string  `json:"name"`
	LogRows   int     `json:"log_rows"`
	Columns   int     `json:"columns"`
	KernelsMS float64 `json:"kernels_ms"`
}

// KernelTime is the speed of a kernel. Threads, LaunchMS and Rate describe its largest launches.
type KernelTime struct {
	Program  string  `json:"program"`
	Kernel   string  `json:"kernel"`
	Launches int     `json:"launches"`
	TotalMS  float64 `json:"total_ms"`
	Threads  int64   `json:"threads"`
	LaunchMS float64 `json:"launch_ms"`
	Rate     float64 `json:"rate_per_second"`
	Unit     string  `json:"unit"`
}

// Timing measures a Device from its first use on.
type Timing struct {
	device *Device
	watch  *stopwatch
	began  time.Time // before the device was opened
	opened time.Time
}

// StartTiming has the driver time all later work. It must directly follow Open, which was called at the time began.
func (d *Device) StartTiming(began time.Time, now func() time.Time) (*Timing, error) {
	watch := &stopwatch{now: now, programs: map[driver.Program]string{}, kernels: map[driver.Kernel]*kernelTally{}}
	err := d.hardware.StartTiming(func(timer driver.Timer) driver.Driver {
		watch.Timer = timer
		return watch
	})
	if err != nil {
		return nil, err
	}
	return &Timing{d, watch, began, now()}, nil
}

// Measure times the copies, and the kernels in proofs of growing size. It must directly follow the known-answer tests,
// which count as the start-up. It calls progress before each kind of proof. If only some proofs fail, it returns the
// other times together with the error.
func (t *Timing) Measure(host device.Device, progress func(name string)) (*Times, error) {
	defer func(before Usage) { t.device.hardware.Counts = before }(t.device.Usage())
	times := &Times{StartUp: t.startUp()}
	if err := t.copies(times); err != nil {
		return nil, err
	}
	free, err := t.freeBytes()
	if err != nil {
		return nil, err
	}
	var failures error
	for _, kind := range t.device.timedProofs() {
		progress(kind.Name)
		proof, err := t.grow(kind, host.Workers(), free)
		if err != nil {
			failures = cmp.Or(failures, fmt.Errorf("timing %s at 2^%d rows: %w", proof.Name, proof.LogRows, err))
			continue
		}
		times.Proofs = append(times.Proofs, proof)
	}
	times.Kernels = t.kernels()
	return times, failures
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// perSecond returns 0 for a time below the resolution of the driver's clock.
func perSecond(work int64, d time.Duration) float64 {
	if d <= 0 {
		return 0
	}
	return float64(work) / d.Seconds()
}

func (t *Timing) startUp() StartUp {
	now := t.watch.now()
	return StartUp{
		TotalMS:   milliseconds(now.Sub(t.began)),
		OpenMS:    milliseconds(t.opened.Sub(t.began)),
		CompileMS: milliseconds(t.watch.compiling),
		CheckMS:   milliseconds(now.Sub(t.opened) - t.watch.compiling),
		KernelsMS: milliseconds(t.watch.computed),
	}
}

// copies measures the rates of copies between pinned memory and the GPU.
func (t *Timing) copies(times *Times) (err error) {
	d := t.device.hardware.Driver
	pinned, err := d.Pin(timedCopyWords)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, d.Unpin(pinned)) }()
	clear(pinned) // The buffer is then freed with zeros in it, like a buffer that was wiped.
	b, err := d.Alloc(timedCopyWords)
	if err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, d.Free(b)) }()

	if times.Upload, err = t.copyRate(func() error { return d.Upload(b, 0, pinned, false) }); err != nil {
		return err
	}
	times.Download, err = t.copyRate(func() error { return d.Download(pinned, b, 0) })
	return err
}

// copyRate leaves out the first copy, during which a driver may allocate the buffer or wake the link.
func (t *Timing) copyRate(queueCopy func() error) (float64, error) {
	err := cmp.Or(queueCopy(), t.device.hardware.Driver.Wait())
	before := t.watch.copied
	for range timedCopies {
		err = cmp.Or(err, queueCopy())
	}
	err = cmp.Or(err, t.device.hardware.Driver.Wait())
	return perSecond(4*timedCopyWords*timedCopies, t.watch.copied-before), err
}

// freeBytes bounds the footprint of the proofs that fit the memory of both the GPU and the host.
func (t *Timing) freeBytes() (int64, error) {
	c := t.device.hardware
	free, err := c.Usable()
	free = min(free, cmp.Or(c.BufferBytes, free))
	if c.HostAvailable != nil {
		free = min(free, cmp.Or(2*c.HostAvailable(), free)) // The host keeps no extensions.
	}
	return free, err
}

// timedProofs lists the kinds of proofs of all fields.
func (d *Device) timedProofs() []steps.TimedProof {
	all := d.narrow.TimedProofs()
	for _, p := range d.goldilocks.TimedProofs() {
		all = append(all, steps.TimedProof(p))
	}
	return all
}

// grow makes a kind of proof with ever more rows, within so many bytes. The smaller proofs also raise the GPU's clock.
func (t *Timing) grow(kind steps.TimedProof, workers int, freeBytes int64) (ProofTime, error) {
	logRowsMax := steps.TimedLogRowsMax
	for logRowsMax > timedLogRowsMin && kind.RowBytes<<logRowsMax > freeBytes {
		logRowsMax--
	}
	proof := ProofTime{Name: kind.Name, LogRows: timedLogRowsMin, Columns: steps.TimedColumns}
	for {
		before := t.watch.computed
		if err := kind.Prove(proof.LogRows, workers); err != nil {
			return proof, err
		}
		took := t.watch.computed - before
		proof.KernelsMS = milliseconds(took)
		if took >= timedEnough || proof.LogRows == logRowsMax {
			return proof, kind.Finish(proof.LogRows)
		}
		proof.LogRows = min(proof.LogRows+2, logRowsMax)
	}
}

func (t *Timing) kernels() (list []KernelTime) {
	for _, k := range t.watch.kernels {
		if k.launches == 0 {
			continue
		}
		list = append(list, KernelTime{
			Program: k.program, Kernel: k.name, Launches: k.launches, TotalMS: milliseconds(k.total),
			Threads: k.largest.threads, LaunchMS: milliseconds(k.largestTotal) / float64(k.largestCount),
			Rate: perSecond(k.largest.work*int64(k.largestCount), k.largestTotal), Unit: unitOf(k.name),
		})
	}
	slices.SortFunc(list, func(a, b KernelTime) int {
		return cmp.Or(cmp.Compare(a.Program, b.Program), cmp.Compare(a.Kernel, b.Kernel))
	})
	return list
}

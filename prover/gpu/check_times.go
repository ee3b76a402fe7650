package gpu

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
)

// The sizes of the timed work.
const (
	timedLogRowsMin, timedLogRowsMax = 8, 20
	timedColumns                     = 32
	timedRowBytes                    = 12 << 10 // bounds the GPU's memory for a row of the hiding proof, which is the largest
	timedCopyWords                   = 8 << 20
	timedCopies                      = 8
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
	d.guard.mu.Lock()
	defer d.guard.mu.Unlock()
	timer, ok := d.guard.driver.(driver.Timer)
	if !ok || len(d.programs) > 0 {
		return nil, fmt.Errorf("%s cannot be timed, because it has been used or its driver has no timed events", d.Name)
	}
	if err := timer.StartTiming(); err != nil {
		return nil, err
	}
	watch := &stopwatch{Timer: timer, now: now, programs: map[driver.Program]string{}, kernels: map[driver.Kernel]*kernelTally{}}
	d.guard.driver = watch
	return &Timing{d, watch, began, now()}, nil
}

// Measure times the copies, and the kernels in proofs of growing size. It must directly follow the known-answer tests,
// which count as the start-up. It calls progress before each kind of proof. If only some proofs fail, it returns the
// other times together with the error.
func (t *Timing) Measure(host device.Device, progress func(name string)) (*Times, error) {
	defer func(before Usage) { t.device.usage = before }(t.device.Usage())
	times := &Times{StartUp: t.startUp()}
	if err := t.copies(times); err != nil {
		return nil, err
	}
	logRowsMax, err := t.logRowsMax()
	if err != nil {
		return nil, err
	}
	exams, err := timedExams()
	if err != nil {
		return nil, err
	}
	var failures error
	for _, e := range exams {
		progress(e.name())
		proof, err := t.grow(e, host, logRowsMax)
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
	d := t.device.driver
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
	err := cmp.Or(queueCopy(), t.device.driver.Wait())
	before := t.watch.copied
	for range timedCopies {
		err = cmp.Or(err, queueCopy())
	}
	err = cmp.Or(err, t.device.driver.Wait())
	return perSecond(4*timedCopyWords*timedCopies, t.watch.copied-before), err
}

// logRowsMax returns the height of the largest proofs that fit the memory of both the GPU and the host.
func (t *Timing) logRowsMax() (int, error) {
	d := t.device
	free, err := d.Usable()
	free = min(free, cmp.Or(d.BufferBytes, free))
	if d.HostAvailable != nil {
		free = min(free, cmp.Or(2*d.HostAvailable(), free)) // The host keeps no extensions.
	}
	logRows := timedLogRowsMax
	for logRows > timedLogRowsMin && int64(timedRowBytes)<<logRows > free {
		logRows--
	}
	return logRows, err
}

// timedExams returns the kinds of proofs of the known-answer tests, which together need every program.
func timedExams() (exams []*exam, err error) {
	for _, x := range source.Extensions() {
		exams = append(exams, standardExam(x, merkle.Poseidon2), standardExam(x, merkle.Keccak))
	}
	for _, f := range []*field.Field{field.KoalaBear, field.BabyBear} {
		users, err := usersExams(f)
		if err != nil {
			return nil, err
		}
		exams = append(exams, users...)
	}
	return exams, nil
}

func (e *exam) name() string {
	name := fmt.Sprintf("%s, degree %d, %s", e.x.Base.Name(), e.x.D, e.hash)
	if e.protocol != nil && e.protocol.Hiding.RandomCodewords > 0 {
		name += ", hiding"
	}
	return name
}

// grow proves an exam with ever more rows. The smaller proofs also raise the GPU's clock.
func (t *Timing) grow(e *exam, host device.Device, logRowsMax int) (ProofTime, error) {
	proof := ProofTime{Name: e.name(), LogRows: timedLogRowsMin, Columns: timedColumns}
	for {
		before := t.watch.computed
		if err := t.prove(e, host, proof.LogRows); err != nil {
			return proof, err
		}
		took := t.watch.computed - before
		proof.KernelsMS = milliseconds(took)
		if took >= timedEnough || proof.LogRows == logRowsMax {
			return proof, t.permutations(e, proof.LogRows)
		}
		proof.LogRows = min(proof.LogRows+2, logRowsMax)
	}
}

// setTall is set for a tall table. That table comes second, because the first has preprocessed columns, which the CPU commits to.
func (e *exam) setTall(logRows int) (*stark.Key, *stark.Witness, error) {
	e.logs, e.widths = []int{6, logRows}, []int{3, timedColumns}
	return e.set()
}

// prove makes a proof on the GPU.
func (t *Timing) prove(e *exam, host device.Device, logRows int) error {
	k, w, err := e.setTall(logRows)
	if err != nil {
		return err
	}
	defer k.Release()
	_, err = stark.Prove(k, w, stark.Options{Device: host, Plan: e.plan, Accelerator: t.device, Force: true})
	u := t.device.Usage()
	if err != nil {
		return err
	}
	if reason := cmp.Or(u.Failure, u.Declined); reason != "" {
		return errors.New(reason)
	}
	return t.grind(k, 4<<logRows)
}

// grind tries so many nonces. The puzzle is so hard that the search does not end early.
func (t *Timing) grind(k *stark.Key, nonces uint32) error {
	const bits = 30
	_, suite := transcriptHasher(k.Sys)
	_, err := t.device.Solve(challenger.New(suite, k.Sys.Ext).Puzzle(), k.Sys, bits, 0, nonces)
	t.device.err = nil // No job ends here, which would clear the error.
	return err
}

// permutations fills a Poseidon2 table, which no exam has. The table has fewer rows, because they are wide.
func (t *Timing) permutations(e *exam, logRows int) error {
	if e.hash != merkle.Poseidon2 || e.protocol != nil {
		return nil
	}
	return t.device.checkPermutations(e.x, logRows-2, 1, 0)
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

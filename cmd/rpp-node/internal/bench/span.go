package bench

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"time"

	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/span"
	"rpp-node/prover/platform/span/threadclock"
)

// modelledCores are the numbers of cores for which a speed-up is predicted. The span is that of the largest.
// The JSON output has this order, and programs may rely on its positions, so a new number goes at the end.
var modelledCores = []int{2, 8, 32, 128, 16}

const spanModel = "The speed-ups are a model of the CPU prover in a warm process. They come from the CPU time of each task, " +
	"and ignore memory bandwidth, shared caches and lower clock rates, so a real machine achieves less."

// The stages that a recording has beside those of stark.Prove.
const (
	stageWitness = "witness"
	stageTraces  = "trace-generation"
	stageEncode  = "encode"
)

// SpanFigures say how well a proof can use many cores.
type SpanFigures struct {
	WorkMS      float64     `json:"work_ms"` // on one thread
	SpanMS      float64     `json:"span_ms"` // with the tasks of the most cores in SpeedUps
	Parallelism float64     `json:"parallelism"`
	Stages      []stageSpan `json:"stages"`
	SpeedUps    []speedUp   `json:"speed_ups"`
	Model       string      `json:"model"`
}

type stageSpan struct {
	Stage  string  `json:"stage"`
	WorkMS float64 `json:"work_ms"`
	SpanMS float64 `json:"span_ms"`
}

// speedUp is what the model predicts for a number of cores.
type speedUp struct {
	Cores   int     `json:"cores"`
	MS      float64 `json:"ms"`
	SpeedUp float64 `json:"speed_up"`
}

// predictSpeedUp compares a recording for so many cores with the work on one thread. One thread could run
// the recorded tasks too, so the lesser work counts, and noise cannot give a speed-up above the cores.
func predictSpeedUp(workMS float64, tasks span.Task, cores int) speedUp {
	ms := millis(tasks.Time(cores))
	return speedUp{cores, ms, min(workMS, millis(tasks.Work())) / ms}
}

// wholeProof makes one proof on a device, from its inputs to its bytes, and says when each stage begins.
// Every call makes the same proof.
type wholeProof func(dev *device.CPU, begin func(stage string)) error

// proverStages passes the stages of stark.Prove on. What follows them is the encoding.
func proverStages(begin func(string)) func(stark.Stage) {
	return func(s stark.Stage) {
		if s == stark.StageDone {
			s = stageEncode
		}
		begin(string(s))
	}
}

// run makes the proof without recording it.
func (p wholeProof) run(dev *device.CPU) error { return p(dev, func(string) {}) }

// record makes the proof with the tasks of so many workers.
func (p wholeProof) record(workers int) (rec *span.Recording, err error) {
	// Code that sizes its own goroutines by the processors then starts none, and counts as serial.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	rec = span.Record(threadclock.Now, func(r *span.Recorder) { err = p(device.NewRecorded(workers, r), r.Stage) })
	return rec, err
}

// measure records the proof for one worker and for each of modelledCores. A first proof on dev warms the process.
func (p wholeProof) measure(dev *device.CPU) (*SpanFigures, error) {
	if err := p.run(dev); err != nil {
		return nil, err
	}
	one, err := p.record(1)
	if err != nil {
		return nil, err
	}
	f := &SpanFigures{WorkMS: millis(one.Whole().Work()), Model: spanModel}
	var many *span.Recording
	for _, cores := range modelledCores {
		recording, err := p.record(cores)
		if err != nil {
			return nil, err
		}
		f.SpeedUps = append(f.SpeedUps, predictSpeedUp(f.WorkMS, recording.Whole(), cores))
		if cores == slices.Max(modelledCores) {
			many = recording
		}
	}
	f.SpanMS = millis(many.Whole().Span())
	f.Parallelism = f.WorkMS / f.SpanMS
	for _, s := range one.Stages {
		at := slices.IndexFunc(many.Stages, func(o span.Stage) bool { return o.Name == s.Name })
		f.Stages = append(f.Stages, stageSpan{s.Name, millis(s.Task.Work()), millis(many.Stages[at].Task.Span())})
	}
	return f, nil
}

func millis(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e6 }

// print writes the figures of the named proof.
func (f *SpanFigures) print(w io.Writer, name string) error {
	fmt.Fprintf(w, "\n%s: work on one thread, and span with the tasks of %d threads; CPU times in ms\n", name, slices.Max(modelledCores))
	t := output.NewTable(w, "STAGE", "WORK", "SPAN")
	for _, s := range append(slices.Clip(f.Stages), stageSpan{"all", f.WorkMS, f.SpanMS}) {
		t.Row(s.Stage, fmt.Sprintf("%.2f", s.WorkMS), fmt.Sprintf("%.2f", s.SpanMS))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(w, "work/span %.1f; expected speed-up:", f.Parallelism)
	byCores := func(a, b speedUp) int { return a.Cores - b.Cores }
	for i, s := range slices.SortedFunc(slices.Values(f.SpeedUps), byCores) {
		if i > 0 {
			fmt.Fprint(w, ",")
		}
		fmt.Fprintf(w, " %.1f on %d cores", s.SpeedUp, s.Cores)
	}
	_, err := fmt.Fprintf(w, "\n%s\n", f.Model)
	return err
}

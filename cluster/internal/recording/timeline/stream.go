package timeline

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
)

const (
	// StreamWindow is how long a Stream keeps the work of a job that has ended.
	StreamWindow = 15 * time.Minute
	// streamItemsMax bounds the runs, steps, marks and transfers in a Stream. They take about 16 MiB.
	streamItemsMax = 200_000
	// shortStepUs is the length below which a Stream leaves a step out. The step's run still covers its time.
	shortStepUs = 20_000
	// smallTransferBytes is the size below which a Stream leaves a request's transfer out.
	smallTransferBytes = 64 << 10
)

// The kinds of marks.
const (
	markStolen = "stolen"
	markMoved  = "moved"
	markLost   = "lost"
)

// Work is what the devices have recently done for one job. It does not change.
type Work struct {
	Job       [32]byte
	atUs      int64 // when it was taken
	runs      []run
	steps     []interval
	marks     []interval // without a length
	transfers []transfer
	// heard has the steps that the leases of a live job have from heartbeats. They are in none of the other lists.
	heard []iter.Seq[piece]
}

// interval is a named time of a device.
type interval struct {
	name, device   string
	startUs, endUs int64
}

// run is a lease. Its name is its role, and it starts when its device begins to compute.
type run struct {
	interval
	grantedUs int64
}

// transfer is the download of a job's inputs, or the start of a request with its bytes.
type transfer struct {
	interval
	bytes uint64
}

func (w *Work) items() int { return len(w.runs) + len(w.steps) + len(w.marks) + len(w.transfers) }

// Work returns the job's work during the last StreamWindow. It keeps none of the recorder's memory.
func (r *Recorder) Work(job [32]byte, now time.Time) *Work {
	w := r.LiveWork(job, now)
	since := now.Add(-StreamWindow).UnixMicro()
	for _, steps := range w.heard {
		for p := range steps {
			w.addPiece(p, since)
		}
	}
	w.heard = nil
	return w
}

// LiveWork is like Work, but does not copy the steps from heartbeats. It is cheap however many there are.
func (r *Recorder) LiveWork(job [32]byte, now time.Time) *Work {
	w := &Work{Job: job, atUs: now.UnixMicro()}
	since := now.Add(-StreamWindow).UnixMicro()
	for _, s := range r.line.Spans {
		switch s.Kind {
		case Step:
			w.addPiece(piece{
				name: s.Name, device: s.Device, moved: s.Reason, startUs: s.StartUs, endUs: s.StartUs + s.DurationUs,
				sent: s.SentBytes, received: s.ReceivedBytes,
			}, since)
		case Lease:
			state := r.leases[s]
			if endUs(s, now) < since {
				continue
			}
			w.addLease(s, state, now)
			if state.live != nil {
				w.heard = append(w.heard, state.live.snapshot(s, now))
			}
		}
	}
	return w
}

func (w *Work) mark(kind, device string, atUs int64) {
	w.addMark(interval{kind, device, atUs, atUs})
}

func (w *Work) addStep(s interval)     { w.steps = append(w.steps, s) }
func (w *Work) addMark(m interval)     { w.marks = append(w.marks, m) }
func (w *Work) addTransfer(t transfer) { w.transfers = append(w.transfers, t) }

func (w *Work) addPiece(p piece, sinceUs int64) {
	if p.endUs >= sinceUs {
		p.draw(w)
	}
}

// drawing takes what the lanes show.
type drawing interface {
	addStep(interval)
	addMark(interval)
	addTransfer(transfer)
}

// draw passes on what a lane shows of a step: its time unless it is short, its transfer, and a mark if its shards have moved.
func (p piece) draw(to drawing) {
	whole := interval{p.name, p.device, p.startUs, p.endUs}
	long := p.endUs-p.startUs >= shortStepUs
	if p.name == Fetch && long {
		to.addTransfer(transfer{interval: whole})
	}
	if isWait(p.name) {
		return
	}
	if size := p.sent + p.received; size >= smallTransferBytes {
		to.addTransfer(transfer{interval{p.name, p.device, p.startUs, p.startUs}, size})
	}
	if p.moved == markStolen {
		to.addMark(interval{markStolen, p.device, p.startUs, p.startUs})
	} else if p.moved != "" {
		to.addMark(interval{markMoved, p.device, p.startUs, p.startUs})
	}
	if long {
		to.addStep(whole)
	}
}

func (w *Work) addLease(lease *rppv1.Span, state *leaseState, now time.Time) {
	end, began := endUs(lease, now), cmp.Or(state.beganUs, state.live.beganUs())
	if began == 0 && lease.Outcome == jobplan.HandedBack {
		return
	}
	began = min(max(cmp.Or(began, end), lease.StartUs), end)
	w.runs = append(w.runs, run{interval{lease.Name, lease.Device, began, end}, lease.StartUs})
	if strings.HasPrefix(lease.Reason, markStolen) {
		w.mark(markStolen, lease.Device, began)
	}
	if jobplan.IsLoss(lease.Outcome) {
		w.mark(markLost, lease.Device, end)
	}
}

// Stream keeps the work of the jobs that have ended during the last StreamWindow, or less in a very busy cluster.
type Stream struct {
	ended   []*Work // oldest first; elements are only appended and dropped, so that Recent need not copy them
	items   int
	sinceUs int64
}

// NewStream returns a stream that knows nothing before now.
func NewStream(now time.Time) *Stream { return &Stream{sinceUs: now.UnixMicro()} }

// Add takes the work of a job that has just ended.
func (s *Stream) Add(w *Work) {
	s.ended = append(s.ended, w)
	s.items += w.items() + 1
	for oldest := s.ended[0]; s.items > streamItemsMax || oldest.atUs < w.atUs-StreamWindow.Microseconds(); oldest = s.ended[0] {
		s.items -= oldest.items() + 1
		s.sinceUs = max(s.sinceUs, oldest.atUs)
		s.ended = s.ended[1:]
	}
}

// Recent is the work of all jobs at one moment. Any goroutine may read it.
type Recent struct {
	Now         time.Time
	ended, live []*Work
	sinceUs     int64
}

// Recent adds the work of the live jobs to the stream's. It claims to know at most the last StreamWindow, because an
// earlier time would be the end of a forgotten job, which may be another tenant's.
func (s *Stream) Recent(now time.Time, live []*Work) Recent {
	return Recent{Now: now, ended: s.ended, live: live, sinceUs: max(s.sinceUs, now.Add(-StreamWindow).UnixMicro())}
}

// Only leaves out the jobs for which keep is false.
func (r Recent) Only(keep func(job [32]byte) bool) Recent {
	r.live = slices.DeleteFunc(slices.Concat(r.ended, r.live), func(w *Work) bool { return !keep(w.Job) })
	r.ended = nil
	return r
}

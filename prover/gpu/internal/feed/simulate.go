package feed

import (
	"slices"
	"sort"
	"time"
)

// The simulation measures over so many proofs of each process, after so many others.
const measuredRounds, earlierRounds = 16, 4

// Result is what a simulation finds once it has settled.
type Result struct {
	Busy     float64       // the share of the time in which a kernel runs
	Kernels  time.Duration // of one proof
	Interval time.Duration // from one proof to the next
	TurnWait time.Duration // the longest wait for the turn
}

// instance is an activity of a process.
type instance struct {
	process, activity int
	ready, end        time.Duration
}

type simulation struct {
	graph
	gpu     GPUModel
	now     time.Duration
	waits   [][]int // by process and activity
	free    [resourceCount]int
	ready   [resourceCount][]instance // the oldest is the first
	running []instance                // the one that ends next is the last
	owner   int                       // the process whose kernel ran last
}

// Simulate has several processes make the same proof over and over, on so many cores and one GPU.
//
// Every resource serves the activity that has waited longest. The exception is that the GPU stays with
// one process for as long as that process has a kernel ready. Kernels never overlap each other.
// The processes share one turn, for which they wait without a limit.
func Simulate(p Proof, gpu GPUModel, cores, processes int) (r Result) {
	s := &simulation{graph: p.graph(gpu), gpu: gpu, waits: make([][]int, processes)}
	s.free = [...]int{delay: processes * len(s.graph), core: cores, kernels: 1, uploads: 1, downloads: 1, turn: 1}
	for i := range processes {
		s.begin(i)
	}
	var from, busy time.Duration
	for proofs := 0; proofs < (earlierRounds+measuredRounds)*processes; {
		ended := s.step()
		if a := s.graph[ended.activity]; a.resource == kernels && proofs >= earlierRounds*processes {
			busy += min(a.time, s.now-from)
		}
		if s.graph[ended.activity].resource == turn && proofs >= earlierRounds*processes {
			r.TurnWait = max(r.TurnWait, s.now-ended.ready)
		}
		if ended.activity == len(s.graph)-1 {
			if proofs++; proofs == earlierRounds*processes {
				from = s.now
			}
			s.begin(ended.process)
		}
	}
	for _, in := range s.running {
		if a := s.graph[in.activity]; a.resource == kernels {
			busy += max(a.time-(in.end-s.now), 0)
		}
	}
	for _, a := range s.graph {
		if a.resource == kernels {
			r.Kernels += a.time
		}
	}
	r.Busy, r.Interval = float64(busy)/float64(s.now-from), (s.now-from)/time.Duration(measuredRounds*processes)
	return r
}

// begin starts a proof.
func (s *simulation) begin(process int) {
	s.waits[process] = make([]int, len(s.graph))
	for i, a := range s.graph {
		s.waits[process][i] = a.waits
	}
	s.ready[delay] = append(s.ready[delay], instance{process: process})
}

// step starts what can start, and advances to the end of the next activity, which it returns.
func (s *simulation) step() instance {
	for r := range resourceCount {
		for ; s.free[r] > 0 && len(s.ready[r]) > 0; s.free[r]-- {
			s.start(r)
		}
	}
	ended := s.running[len(s.running)-1]
	s.running, s.now = s.running[:len(s.running)-1], ended.end
	if a := s.graph[ended.activity]; a.resource != turn {
		s.free[a.resource]++
	}
	if s.graph[ended.activity].gives {
		s.free[turn]++
	}
	for _, next := range s.graph[ended.activity].next {
		if s.waits[ended.process][next]--; s.waits[ended.process][next] == 0 {
			r := s.graph[next].resource
			s.ready[r] = append(s.ready[r], instance{process: ended.process, activity: next, ready: s.now})
		}
	}
	return ended
}

func (s *simulation) start(r resource) {
	queue, at := s.ready[r], 0
	if r == kernels {
		at = max(slices.IndexFunc(queue, func(in instance) bool { return in.process == s.owner }), 0)
	}
	in := queue[at]
	copy(queue[1:], queue[:at])
	s.ready[r], in.end = queue[1:], s.now+s.graph[in.activity].time
	if r == kernels && in.process != s.owner {
		s.owner, in.end = in.process, in.end+s.gpu.Switch
	}
	s.running = slices.Insert(s.running, sort.Search(len(s.running), func(i int) bool { return s.running[i].end <= in.end }), in)
}
